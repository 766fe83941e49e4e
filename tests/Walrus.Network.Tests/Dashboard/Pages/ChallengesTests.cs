using Bunit;
using Walrus.Client.Auditing;
using Walrus.Dashboard.Pages;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class ChallengesTests(LiveNetwork live) : PageContext(live)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_completed_challenge_can_be_verified()
    {
        IRenderedComponent<Challenges> page = await ShowAsync<Challenges>(until: ".round");
        Assert.Equal(10, page.FindAll(".proofs tbody tr").Count);
        Assert.All(page.FindAll(".proofs tbody td:nth-child(2)"), static cell => Assert.Equal("1 of 1", cell.TextContent.Trim()));
        await page.Find(".actions button").ClickAsync(new());
        await page.WaitForElementAsync(".verdict", Limit);
        Assert.StartsWith(
            "Verified. The seed, samples, answers and disputes match: 10 of 10 shards proven in ",
            page.Find(".verdict").TextContent.Trim(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_challenge_that_ran_while_the_development_clock_was_advanced_can_be_verified()
    {
        CancellationToken stop = Xunit.TestContext.Current.CancellationToken;
        await using Stream json = await Live.Network.Gateway.GetStreamAsync("/v1/challenges/1", stop);
        Assert.Equal(10, ChallengeAudit.Verify(ChallengeTranscript.Read(json)).Shards.Count(static shard => shard.IsPaid));
    }

    [Fact]
    public async Task A_future_epoch_has_no_challenge() =>
        Assert.Contains(
            "has not started",
            (await ShowAsync<Challenges>(parameters => parameters.Add(static page => page.Number, 999))).Find("header").TextContent,
            StringComparison.Ordinal);
}
