using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Tests what stands still while a restore brings blobs back.</summary>
public sealed class RestoreHoldTests(Networks networks)
{
    [Fact]
    public async Task Lifecycle_rules_wait_for_the_restore()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, epoch: TimeSpan.FromDays(14));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        const string Rule = "<Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>";
        await bucket.SetAsync("?lifecycle", "LifecycleConfiguration", Rule);
        await bucket.PutAsync("file", TestBucket.Bytes(100));
        RestoreHold hold = bucket.Service<RestoreHold>();

        hold.Begin();
        await network.Clock.AdvanceAsync(TimeSpan.FromDays(3));
        Assert.Equal(["file"], await bucket.ListAsync());

        hold.End([]);
        await bucket.WaitAsync(minutes: 5);
        Assert.Empty(await bucket.ListAsync());
    }

    [Fact]
    public async Task No_round_of_a_challenge_opens_during_the_restore()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, epoch: TimeSpan.FromDays(10));
        await network.Client.StoreAsync(new byte[1000], epochs: 5);
        await network.Clock.AdvanceAsync(TimeSpan.FromDays(6));
        RestoreHold hold = network.Services(0).GetRequiredService<RestoreHold>();

        hold.Begin();
        await network.Clock.AdvanceAsync(TimeSpan.FromDays(1.7));
        Assert.False(network.Ledger.Read(HasOpenedRound));

        hold.End([]);
        await network.Clock.AdvanceAsync(TimeSpan.FromDays(1));
        Assert.True(network.Ledger.Read(HasOpenedRound));

        static bool HasOpenedRound(LedgerMachine machine) => machine.Challenge.Rounds.Any(static round => round.Opening is not null);
    }
}
