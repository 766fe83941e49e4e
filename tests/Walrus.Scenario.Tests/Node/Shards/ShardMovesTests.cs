using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Ledger.Committees;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Shards;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Node.Healing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Shards;

/// <summary>Tests that shards move to their new owners regardless of how the previous owners behave (control plane 5).</summary>
public sealed class ShardMovesTests
{
    private const int Newcomer = 10;

    // This is slightly more than the stake of two genesis nodes.
    private const ulong Share = 400_000_000_000_000_000;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_node_receives_all_its_slivers_by_transfer()
    {
        await using WalrusNetwork network = await StartAsync(seed: 91);
        IReadOnlyList<StoredBlob> blobs = await NodeMonitor.StoreAsync(network, 1, 900, 60_000, 300_000);
        Assert.Equal("Standby", (await network.Nodes[Newcomer].ReportAsync()).Status);
        RecoveryTally tally = network.Services(0).GetRequiredService<RecoveryTally>();
        long recoveredBefore = tally.Slivers;
        await JoinAsync(network);
        await NodeMonitor.EventuallyAllAttestAsync(network);

        int owed = 2 * network.Nodes[Newcomer].Weight * blobs.Count;
        Tell(tally);
        Assert.Equal(recoveredBefore, tally.Slivers);
        Assert.InRange(tally.TransferSlivers, owed, owed + 2 * 31 * blobs.Count);
        // Each transfer consists of the sliver's data and a few bytes that identify it.
        Assert.InRange(tally.TransferBytesRead, tally.TransferSliverBytes, tally.TransferSliverBytes + 48 * tally.TransferSlivers);
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.AssertServesAsync(network, Newcomer, blob.BlobId);
        NodeReport report = await network.Nodes[Newcomer].ReportAsync();
        Assert.Equal(("Active", 0), (report.Status, report.Backlog));
        Assert.All(report.Shards, static shard => Assert.Equal(Walrus.Runtime.Contracts.ShardStatus.Ready, shard.Status));
    }

    [Fact]
    public async Task A_former_owner_serves_a_shard_until_the_epoch_after_its_transfer()
    {
        await using WalrusNetwork network = await StartAsync(seed: 92);
        StoredBlob blob = Assert.Single(await NodeMonitor.StoreAsync(network, 40_000));
        await JoinAsync(network);
        await NodeMonitor.EventuallyAllAttestAsync(network);
        ShardIndex[][] locked =
            [.. (await Task.WhenAll(network.Nodes.Select(static node => node.ReportAsync()))).Select(static report => report.ReadOnly)];
        Assert.NotEmpty(locked.SelectMany(static shards => shards));
        for (int node = 0; node < locked.Length; node++)
            await AssertSaysReadOnlyAsync(network, node, locked[node]);
        for (int node = 0; node < locked.Length; node++)
            Assert.All(locked[node], shard => Assert.True(network.Nodes[node].Store.HoldsPair(blob.BlobId, shard)));

        // A node deletes its old shards before it attests.
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await NodeMonitor.EventuallyAllAttestAsync(network);
        for (int node = 0; node < locked.Length; node++)
            Assert.All(locked[node], shard => Assert.False(network.Nodes[node].Store.HoldsPair(blob.BlobId, shard)));
        Assert.All(
            await Task.WhenAll(network.Nodes.Select(static node => node.ReportAsync())), static report => Assert.Empty(report.ReadOnly));
    }

    [Fact]
    public async Task A_slow_newcomer_does_not_block_the_epoch_and_is_active_once_it_attests()
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Newcomers = 1, Shards = 20, CreateStore = GatedStore.CreateStore });
        await NodeMonitor.StoreAsync(network, 100);
        WalrusTestNode newcomer = network.Nodes[^1];
        TaskCompletionSource disk = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ((GatedStore)newcomer.Store).Gate = _ => disk.Task;
        try
        {
            await newcomer.RegisterAsync(new NodeVotes(100, 2000, 0, 1UL << 36));
            await network.Holder.StakeAsync(newcomer, Share);
            await network.Clock.AdvanceEpochsAsync(1, Test);
            await Until("the newcomer is receiving its shards", async () => (await newcomer.ReportAsync()).Status == "RecoverMetadata");
        }
        finally
        {
            disk.SetResult();
        }

        await NodeMonitor.EventuallyAllAttestAsync(network);
        Assert.Equal("Active", (await newcomer.ReportAsync()).Status);
    }

    [Fact]
    public async Task Wrong_slivers_from_previous_owners_are_discarded_and_recovered_from_other_nodes()
    {
        await using WalrusNetwork network = await StartAsync(seed: 93);
        IReadOnlyList<StoredBlob> blobs = await NodeMonitor.StoreAsync(network, 80_000, 80_001, 80_002);
        foreach (int liar in (int[])[1, 4, 8])
            await network.Nodes[liar].InjectAsync(new NodeFault(NodeFaultKind.Lie, Rate: 1, Seed: liar));
        await JoinAsync(network);
        foreach (StoredBlob blob in blobs)
        {
            await NodeMonitor.EventuallyHoldsAsync(network, Newcomer, blob.BlobId);
            await NodeMonitor.AssertServesAsync(network, Newcomer, blob.BlobId);
        }

        RecoveryTally tally = network.Services(0).GetRequiredService<RecoveryTally>();
        Tell(tally);
        PeerObservations observed = network.Services(0).GetRequiredService<PeerObservations>();
        int[] sources = [.. NodeMonitor.SourcesOf(network, Newcomer)];
        Assert.True(tally.TransferSlivers > 0 && tally.Slivers > 0);
        Assert.All(sources.Intersect([1, 4, 8]), liar => Assert.True(observed.Count($"node-{liar}", NodeObservationKind.Wrong) > 0));
        Assert.NotEmpty(sources.Intersect([1, 4, 8]));
        Assert.All(Enumerable.Range(0, 10).Except([1, 4, 8]), honest =>
            Assert.Equal(0, observed.Count($"node-{honest}", NodeObservationKind.Wrong)));
    }

    [Fact]
    public async Task Shards_of_offline_previous_owners_are_recovered_from_other_nodes()
    {
        await using WalrusNetwork network = await StartAsync(seed: 94);
        IReadOnlyList<StoredBlob> blobs = await NodeMonitor.StoreAsync(network, 80_000, 20);
        foreach (int away in (int[])[1, 4, 8])
            await network.Nodes[away].StopAsync();
        await JoinAsync(network);
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.EventuallyHoldsAsync(network, Newcomer, blob.BlobId);
        Tell(network.Services(0).GetRequiredService<RecoveryTally>());
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.AssertServesAsync(network, Newcomer, blob.BlobId);
    }

    [Fact]
    public async Task A_node_that_was_down_for_several_epochs_recovers_without_a_shard_transfer()
    {
        await using WalrusNetwork network = await StartAsync(seed: 95);
        await NodeMonitor.EventuallyAllAttestAsync(network);
        await network.Nodes[2].StopAsync();
        IReadOnlyList<StoredBlob> blobs = await NodeMonitor.StoreAtQuorumAsync(network, 30_000, 30_001);
        await network.Clock.AdvanceEpochsAsync(2, Test);
        await network.Nodes[2].StartAsync();
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.EventuallyHoldsAsync(network, 2, blob.BlobId);
        Assert.Equal(0, network.Services(0).GetRequiredService<RecoveryTally>().TransferSlivers);
        await Until(
            "it is active",
            async () => (await network.Nodes[2].ReportAsync()) is { Status: "Active", Backlog: 0, Epoch.Value: 3 });
    }

    private static async Task AssertSaysReadOnlyAsync(WalrusNetwork network, int index, ShardIndex[] locked)
    {
        NodeHealth health = await NodeMonitor.Client(network, index).GetHealthAsync(detailed: true, Test);
        Assert.Equal(("Active", locked.Length), (health.NodeStatus, health.ShardSummary.ReadOnly));
        Assert.Equal(locked.Select(static shard => new ShardHealth(shard, ShardHealthStatus.ReadOnly)), health.ShardDetail!.Other);
    }

    private static Task<WalrusNetwork> StartAsync(ulong seed) =>
        WalrusNetwork.StartAsync(new() { Nodes = 10, Newcomers = 1, Shards = 31, Silos = 1, Seed = seed });

    /// <summary>Registers and stakes the newcomer. Afterwards it is in the committee, and a quorum of nodes have their shards.</summary>
    private static async Task JoinAsync(WalrusNetwork network)
    {
        await network.Nodes[Newcomer].RegisterAsync();
        await network.Holder.StakeAsync(network.Nodes[Newcomer], Share);
        await network.Clock.AdvanceEpochsAsync(1, Test);
        Assert.True(network.Nodes[Newcomer].Weight >= 5);
    }

    private static void Tell(RecoveryTally tally) => TestContext.Current.TestOutputHelper?.WriteLine(FormattableString.Invariant(
        $"transferred {tally.TransferSlivers} slivers, {tally.TransferBytesRead} bytes read for {tally.TransferSliverBytes}: {(double)tally.TransferBytesRead / Math.Max(1, tally.TransferSliverBytes):0.000}; recovered {tally.Slivers} slivers, {tally.BytesRead} bytes read, theory {tally.TheoryBytes}: {(double)tally.BytesRead / Math.Max(1, tally.TheoryBytes):0.000}"));
}
