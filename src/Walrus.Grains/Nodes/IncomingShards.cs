using Walrus.Core.Identifiers;

namespace Walrus.Grains.Nodes.Shards;

/// <summary>
/// Shards of a node that are on their way from their previous owners. Recovery leaves their older blobs alone until they are here, or it
/// is known that they do not come.
/// </summary>
public sealed class IncomingShards
{
    internal ShardTable? Table { get; init; }

    /// <summary>Whether the shard is on its way.</summary>
    public bool Contains(ShardIndex shard) => Table?.Find(shard)?.Phase == ShardPhase.InTransfer;
}
