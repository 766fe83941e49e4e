using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;

namespace Walrus.Scenario.Tests.Cli.S3;

public sealed class UndoChangeTests
{
    private static readonly string[] Set = ["bucket", "set", "photos", "--undo"];

    [Fact]
    public async Task A_shorter_period_says_how_many_versions_will_go_and_asks_at_a_terminal()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        for (byte content = 0; content < 4; content++)
            await site.PutAsync("key", content);
        await site.PassAsync(TimeSpan.FromMinutes(5));
        await site.PutAsync("key", 4);

        CliRun declined = await site.AnswerAsync("n", [.. Set, "1m", "--quota", "1GiB"]);

        Assert.NotEqual(0, declined.ExitCode);
        Assert.Contains("from 7 d to 1 min. Of the bucket's 4 old versions, 3 will go at once", declined.Error);
        Assert.True(await site.Bucket.DescribeAsync() is { Undo.Seconds: 604_800, QuotaBytes: null });

        Assert.Equal((0, ""), await RunAsync("n", "1mo"));
        Assert.Contains("4 old versions will go after that time", (await site.AnswerAsync("y", [.. Set, "2h"])).Error);
        Assert.Equal(0, (await RunAsync("n", "1h", "--yes")).ExitCode);
        Assert.Contains("3 will go at once", (await site.RunAsync([.. Set, "1m"])).Error);
        await site.PassAsync(TimeSpan.FromSeconds(30));
        await Until("the counted versions have gone", async () => (await site.ListVersionsAsync()).Length == 2);

        async Task<(int ExitCode, string Error)> RunAsync(string answer, params string[] more)
        {
            CliRun run = await site.AnswerAsync(answer, [.. Set, .. more]);
            return (run.ExitCode, run.Error);
        }
    }

    [Fact]
    public async Task The_first_period_of_a_bucket_with_old_versions_is_confirmed_too()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        await site.RunAsync([.. Set, "off"]);
        await site.PutAsync("key", 1);
        await site.PutAsync("key", 2);

        Assert.Contains("already has 1 old version", (await site.AnswerAsync("n", [.. Set, "1m"])).Error);

        Assert.Null((await site.Bucket.DescribeAsync()).Undo);
    }
}
