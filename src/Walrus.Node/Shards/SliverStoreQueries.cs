using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Nodes;

/// <summary>Queries about the sliver pairs and shards that a node holds.</summary>
public static class SliverStoreQueries
{
    /// <summary>Whether both slivers of the blob's pair on this shard are held.</summary>
    public static bool HoldsPair(this ISliverStore store, BlobId blob, ShardIndex shard) =>
        store.ContainsSliver(new SliverKey(blob, shard, Axis.Primary)) && store.ContainsSliver(new SliverKey(blob, shard, Axis.Secondary));

    /// <summary>Those of the shards that lack a sliver of the blob, found with one lookup.</summary>
    internal static ShardIndex[] WithoutPair(this ISliverStore store, BlobId blob, ImmutableArray<ShardIndex> shards)
    {
        Dictionary<ShardIndex, int> held = new(shards.Length);
        foreach (SliverKey key in store.ListSlivers(blob))
            held[key.Shard] = held.GetValueOrDefault(key.Shard) + 1;
        return [.. shards.Where(shard => held.GetValueOrDefault(shard) < 2)];
    }

    /// <summary>Whether any sliver of the shard is held.</summary>
    internal static bool HoldsAnyOf(this ISliverStore store, ShardIndex shard) =>
        store.ListSlivers(shard, Axis.Primary, null, 1).Count > 0 || store.ListSlivers(shard, Axis.Secondary, null, 1).Count > 0;

    /// <summary>The state of a shard, read from the table.</summary>
    internal static ShardReport ReportOf(this LocalNode node, ShardIndex shard)
    {
        // A write can bring a missing sliver, and writes do not call the grain.
        int missing = node.Shards.Find(shard)?.ListMissing().Count(blob => !node.Store.HoldsPair(blob, shard)) ?? 0;
        ShardStatus status = node.Incoming.Contains(shard) ? ShardStatus.InTransfer
            : missing == 0 ? ShardStatus.Ready : ShardStatus.InRecovery;
        return new ShardReport(shard, status, missing);
    }
}
