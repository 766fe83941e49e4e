using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Gateway.Development;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>Tests that nodes recover lost slivers from other nodes with little traffic, and then serve them again.</summary>
public sealed class RecoveryTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_wiped_node_heals_automatically_and_serves_all_its_slivers()
    {
        await using WalrusNetwork network = await StartAsync(seed: 41);
        StoredBlob[] blobs = [.. await NodeMonitor.StoreAsync(network, 1, 900, 60_000, 300_000, 300_001)];
        Guid before = network.Nodes[3].Store.StoreId;
        await network.Nodes[3].InjectAsync(new NodeFault(NodeFaultKind.Wipe));
        Assert.NotEqual(before, network.Nodes[3].Store.StoreId);

        foreach (StoredBlob blob in blobs)
            await NodeMonitor.EventuallyHoldsAsync(network, 3, blob.BlobId);
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.AssertServesAsync(network, 3, blob.BlobId);

        RecoveryTally tally = network.Services(0).GetRequiredService<RecoveryTally>();
        // The node has three or four shards, and three of the blobs are large enough for recovery from symbols to be cheaper.
        Assert.InRange(tally.Slivers, 3 * 2 * 3, 3 * 2 * 4);
        Assert.InRange(tally.BytesRead, 1, (long)(1.2 * tally.TheoryBytes));
        Tell(tally);
    }

    [Fact]
    [Suite(Suite.Epochs)]
    public async Task Recovery_traffic_for_20_MB_blobs_is_close_to_the_theoretical_minimum()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 100, Silos = 1, Seed = 45 });
        IReadOnlyList<StoredBlob> blobs = await NodeMonitor.StoreAsync(network, 20_000_000, 20_000_001, 1_000_000);
        await network.Nodes[3].InjectAsync(new NodeFault(NodeFaultKind.Wipe));
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.EventuallyHoldsAsync(network, 3, blob.BlobId);
        RecoveryTally tally = network.Services(0).GetRequiredService<RecoveryTally>();
        Tell(tally);
        Assert.Equal(2 * 10 * blobs.Count, tally.Slivers);
        Assert.InRange(tally.BytesRead, 1, (long)(1.2 * tally.TheoryBytes));
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.AssertServesAsync(network, 3, blob.BlobId);
    }

    [Theory]
    [InlineData(NodeFaultKind.Lie)]
    [InlineData(NodeFaultKind.Slow)]
    internal async Task Dishonest_or_slow_nodes_do_not_prevent_healing(NodeFaultKind kind)
    {
        await using WalrusNetwork network = await StartAsync(seed: 42);
        StoredBlob[] blobs = [.. await NodeMonitor.StoreAsync(network, 150_000, 150_001)];
        foreach (int faulty in (int[])[0, 4, 8])
            await network.Nodes[faulty].InjectAsync(new NodeFault(kind, Rate: 1, Seed: faulty));
        await network.Nodes[5].InjectAsync(new NodeFault(NodeFaultKind.Wipe));

        foreach (StoredBlob blob in blobs)
            await NodeMonitor.EventuallyHoldsAsync(network, 5, blob.BlobId);
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.AssertServesAsync(network, 5, blob.BlobId);
        PeerObservations observed = network.Services(0).GetRequiredService<PeerObservations>();
        long wrong = new[] { 0, 4, 8 }.Sum(faulty => observed.Count($"node-{faulty}", NodeObservationKind.Wrong));
        Assert.Equal(kind == NodeFaultKind.Lie, wrong > 0);
        Assert.Equal(0, new[] { 1, 2, 3, 6, 7, 9 }.Sum(honest => observed.Count($"node-{honest}", NodeObservationKind.Wrong)));
    }

    [Fact]
    public async Task Corrupted_slivers_are_detected_on_read_and_recovered()
    {
        await using WalrusNetwork network = await StartAsync(seed: 43);
        StoredBlob blob = Assert.Single(await NodeMonitor.StoreAsync(network, 200_000));
        await network.Nodes[6].InjectAsync(new NodeFault(NodeFaultKind.BitRot, Rate: 1, Seed: 5));
        int refused = 0;
        foreach (SliverKey key in network.Nodes[6].Store.ListSlivers(blob.BlobId))
            refused += await IsRefusedAsync(network, key) ? 1 : 0;
        Assert.True(refused > 0);
        await NodeMonitor.EventuallyHoldsAsync(network, 6, blob.BlobId);
        await NodeMonitor.AssertServesAsync(network, 6, blob.BlobId);
    }

    /// <summary>
    /// Returns whether reading a sliver detects damage. The repair starts immediately, and may finish before the next read.
    /// </summary>
    private static async Task<bool> IsRefusedAsync(WalrusNetwork network, SliverKey key)
    {
        try
        {
            using PooledBytes repaired = await NodeMonitor.GetAsync(network, key);
            return false;
        }
        catch (StorageNodeRefusedException exception)
        {
            Assert.Equal(StorageNodeReason.SliverNotFound, exception.Reason);
            return true;
        }
    }

    [Fact]
    public async Task A_node_that_rejects_writes_still_serves_reads_and_recovers_missed_blobs_later()
    {
        await using WalrusNetwork network = await StartAsync(seed: 44);
        StoredBlob old = Assert.Single(await NodeMonitor.StoreAsync(network, 20_000));
        await network.Nodes[2].InjectAsync(new NodeFault(NodeFaultKind.RefuseWrites));
        StoredBlob fresh = Assert.Single(await NodeMonitor.StoreAtQuorumAsync(network, 20_001));
        Assert.Equal(Content.Of(20_001, 20_001), await network.Client.ReadAsync(fresh.BlobId));
        await NodeMonitor.AssertServesAsync(network, 2, old.BlobId);
        await network.Nodes[2].InjectAsync(new NodeFault(NodeFaultKind.None));
        await NodeMonitor.EventuallyHoldsAsync(network, 2, fresh.BlobId);
        await NodeMonitor.AssertServesAsync(network, 2, fresh.BlobId);
    }

    private static void Tell(RecoveryTally tally) => TestContext.Current.TestOutputHelper?.WriteLine(FormattableString.Invariant(
        $"read {tally.BytesRead}, theory {tally.TheoryBytes}: {(double)tally.BytesRead / tally.TheoryBytes:0.000}; per sliver byte {(double)tally.BytesRead / tally.SliverBytes:0.000}"));

    private static Task<WalrusNetwork> StartAsync(ulong seed) =>
        WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 31, Silos = 1, Seed = seed });
}
