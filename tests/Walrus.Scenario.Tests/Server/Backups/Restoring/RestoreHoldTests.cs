using Microsoft.Extensions.DependencyInjection;
using Walrus.Ledger.Challenges;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Tests what stands still while a restore brings blobs back.</summary>
public sealed class RestoreHoldTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;

    private RestoreHold Hold => _network.Services(0).GetRequiredService<RestoreHold>();

    private ChallengeRound? Round => _network.Ledger.Read(static machine => machine.Challenge.FindRound(0));

    public async ValueTask InitializeAsync() =>
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, LikeProduction = true, Epoch = TimeSpan.FromDays(14) });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Lifecycle_rules_wait_for_the_restore()
    {
        const string Rule = "<Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>";
        TestBucket bucket = await TestBucket.CreateAsync(_network);
        await bucket.SetAsync("?lifecycle", "LifecycleConfiguration", Rule);
        await bucket.PutAsync("file", TestBucket.Bytes(100));

        Hold.Begin();
        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(3));
        Assert.Equal(["file"], await bucket.ListAsync());

        Hold.End([]);
        await bucket.WaitAsync(minutes: 5);
        Assert.Empty(await bucket.ListAsync());
    }

    [Fact]
    public async Task No_round_of_a_challenge_opens_during_the_restore()
    {
        await _network.Client.StoreAsync(new byte[1000], epochs: 5);
        ChallengeSchedule schedule = _network.Ledger.Read(static machine => machine.ChallengeSchedule)!;
        await _network.Clock.AdvanceAsync(DateTimeOffset.FromUnixTimeMilliseconds((long)schedule.PauseMs(0)) - _network.Clock.Read().Now);

        Hold.Begin();
        await _network.Clock.AdvanceAsync(TimeSpan.FromSeconds(4));
        Assert.Null(Round?.Opening);

        Hold.End([]);
        await _network.Clock.AdvanceAsync(TimeSpan.FromSeconds(2));
        await Until("the round has opened", () => Round?.Opening is not null);
    }
}
