using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Shards;

/// <summary>Queries about the sliver pairs and shards that a node holds.</summary>
internal static class SliverStoreQueries
{
    /// <summary>Returns whether the store holds both of the blob's slivers for this shard.</summary>
    public static bool HoldsPair(this ISliverStore store, BlobId blob, ShardIndex shard) =>
        store.ContainsSliver(new SliverKey(blob, shard, Axis.Primary)) && store.ContainsSliver(new SliverKey(blob, shard, Axis.Secondary));

    /// <summary>Returns the shards that lack a sliver of the blob. Each needs two of a full blob, or one of a column blob.</summary>
    internal static ShardIndex[] ListIncompleteShards(
        this ISliverStore store, LedgerReplica replica, BlobId blob, IReadOnlyCollection<ShardIndex> shards)
    {
        Dictionary<ShardIndex, int> held = new(shards.Count);
        foreach (SliverKey key in store.ListSlivers(blob))
            held[key.Shard] = held.GetValueOrDefault(key.Shard) + 1;
        int needed = held.ContainsValue(1) && replica.Read(machine => machine.HasColumns(blob)) ? 1 : 2;
        return [.. shards.Where(shard => held.GetValueOrDefault(shard) < needed)];
    }

    /// <summary>Returns whether the store holds the blob's metadata and all its slivers for the given shards.</summary>
    internal static bool HoldsAll(this ISliverStore store, LedgerReplica replica, BlobId blob, IReadOnlyCollection<ShardIndex> shards) =>
        shards.Count == 0 || (store.ContainsMetadata(blob) && store.ListIncompleteShards(replica, blob, shards).Length == 0);

    /// <summary>Returns whether a power failure could still take a part of the blob from a local disk.</summary>
    internal static bool HasUnsynced(this ISliverStore store, BlobId blob) =>
        store.ListParts().OfType<ILocalStore>().Any(part => part.HasUnsynced(blob));

    /// <summary>Returns whether the store holds any sliver of the shard.</summary>
    internal static bool HoldsAnyOf(this ISliverStore store, ShardIndex shard) =>
        store.ListSlivers(shard, Axis.Primary, null, 1).Count > 0 || store.ListSlivers(shard, Axis.Secondary, null, 1).Count > 0;

    /// <summary>Returns the state of a shard, based on the counters in the shard table.</summary>
    internal static ShardReport ReportOf(this LocalNode node, ShardIndex shard)
    {
        ShardRepair repair = node.Shards.Repair;
        int queued = node.Shards.Find(shard)?.MissingCount ?? 0;
        int missing = int.CreateSaturating(Math.Max(queued, repair.BlobsLeft));
        if (repair.Lacking.Contains(shard))
            return new ShardReport(shard, ShardStatus.InRecovery, missing);
        if (repair.Incoming.Contains(shard))
            return new ShardReport(shard, ShardStatus.InTransfer, missing);
        return new ShardReport(shard, queued == 0 ? ShardStatus.Ready : ShardStatus.InRecovery, queued);
    }
}
