using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Walrus.Network.Support.S3;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>Tests how sessions end as the clock advances.</summary>
public sealed class SessionLifetimeTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;
    private TestBucket _root = null!;

    private DateTimeOffset Now => _network.Clock.Read().Now;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Epoch = TimeSpan.FromDays(90), LikeProduction = true });
        _root = await TestBucket.CreateAsync(_network);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_session_ends_after_its_duration_or_with_its_parent_even_if_that_is_root()
    {
        TestBucket parent = await _root.WithKeyAsync(new(Expires: Now.AddHours(2)));
        AssumeRoleRequest longest = Sessions.Order();
        longest.DurationSeconds = 12 * 3600;
        Credentials[] issued =
            [await _root.AssumeAsync(Sessions.Order()), await parent.AssumeAsync(longest), await _root.AssumeAsync(longest)];
        int[] hours = [1, 2, 12];
        Assert.Equal(hours, issued.Select(session => (int)Math.Round((session.Expiration!.Value - Now.UtcDateTime).TotalHours)));

        DateTimeOffset start = Now;
        foreach ((TestBucket session, int end) in issued.Select(_root.With).Zip(hours))
        {
            await _network.Clock.AdvanceAsync(start.AddHours(end).AddSeconds(-2) - Now);
            await session.PutAsync("save", [1]);
            await _network.Clock.AdvanceAsync(TimeSpan.FromSeconds(2));
            (await session.SendAsync("GET save")).Is("400 ExpiredToken");
            (await session.PostFormAsync(new() { ["key"] = "save" }, [1])).Is("400 ExpiredToken");
        }

        Exception refusal = await Assert.ThrowsAsync<AmazonSecurityTokenServiceException>(() => parent.WithSessionAsync());
        Assert.Contains("expired at", refusal.Message, StringComparison.Ordinal);
    }
}
