using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Events;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

/// <summary>Tests a network whose shard transfers take too long (control plane 4.4).</summary>
public sealed class OverdueSyncTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Overdue_sync_is_forced_to_end_once_a_correct_node_has_attested()
    {
        await using WalrusNetwork network = await StartSyncAsync(silent: 5, seed: 66);
        Assert.Equal(new EpochReport(EpochStage.Syncing, network.Clock.Read().Now + Hour), await WakeAsync(network));
        await PassAsync(network, Hour);
        await SyncEndsAsync(network);

        // The stopped nodes are still down, so the next sync must also be forced.
        await network.Clock.AdvanceAsync(Hour);
        Assert.Equal(new Epoch(3), Status(network).Epoch);
        await AttestedAsync(network, 5);
        await PassAsync(network, Hour);
        await SyncEndsAsync(network);
        Assert.Equal(
            [new EpochSyncOverdue(new Epoch(2), 5, Forced: true), new EpochSyncOverdue(new Epoch(3), 5, Forced: true)],
            await AlarmsAsync(network));
    }

    [Fact]
    public async Task Overdue_sync_alarm_is_raised_hourly_until_enough_nodes_attest()
    {
        await using WalrusNetwork network = await StartSyncAsync(silent: 8, seed: 67);
        for (int alarms = 1; alarms <= 2; alarms++)
        {
            await PassAsync(network, Hour);
            await Until($"alarm {alarms} is raised", async () => (await AlarmsAsync(network)).Count == alarms);
        }

        Assert.Equal(EpochPhaseKind.ChangeSync, Status(network).Phase.Kind);
        await network.Nodes[0].StartAsync();
        await network.Nodes[1].StartAsync();
        await SyncEndsAsync(network);
        List<EpochSyncOverdue> raised = await AlarmsAsync(network);
        Assert.All(raised[..2], static alarm => Assert.Equal(new EpochSyncOverdue(new Epoch(2), 2, Forced: false), alarm));
        Assert.Equal(new EpochSyncOverdue(new Epoch(2), 4, Forced: true), raised[^1]);
        Assert.InRange(raised.Count, 3, 4);
    }

    /// <summary>Starts a network of ten nodes in the sync phase of epoch 2. Some nodes are stopped, and the others have attested.</summary>
    private static async Task<WalrusNetwork> StartSyncAsync(int silent, ulong seed)
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Epoch = Hour, Seed = seed });
        for (int index = 0; index < silent; index++)
            await network.Nodes[index].StopAsync();
        await network.Clock.AdvanceAsync(Hour);
        Assert.Equal(new Epoch(2), Status(network).Epoch);
        await AttestedAsync(network, 10 - silent);
        return network;
    }

    private static Task AttestedAsync(WalrusNetwork network, int weight) =>
        Until($"{weight} nodes have attested", () => Status(network).Phase.SyncedWeight == weight, () => $"{Status(network)}");

    private static Task SyncEndsAsync(WalrusNetwork network) =>
        Until("the sync has ended", () => Status(network).Phase.Kind == EpochPhaseKind.ChangeDone);

    /// <summary>Advances the clock without waiting for the epoch's steps.</summary>
    private static async Task PassAsync(WalrusNetwork network, TimeSpan time)
    {
        // Wake the grain first. If it activated after the jump, it would add a grace minute that never elapses on this clock.
        await WakeAsync(network);
        await network.Ledger.WaitForPositionAsync(await network.Services(0).GetRequiredService<ILedgerOrderer>().AdvanceClockAsync(time));
    }

    private static Task<EpochReport> WakeAsync(WalrusNetwork network) =>
        network.Cluster.Client.GetGrain<IEpochGrain>(Status(network).Epoch.Value).WakeAsync();

    private static EpochStatus Status(WalrusNetwork network) => network.Ledger.Read(static machine => machine.EpochStatus);

    private static async Task<List<EpochSyncOverdue>> AlarmsAsync(WalrusNetwork network) =>
        [.. (await JournalEvents.ReadAsync(network)).OfType<EpochSyncOverdue>()];
}
