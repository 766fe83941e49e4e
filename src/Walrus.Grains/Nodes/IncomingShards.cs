using Walrus.Core.Identifiers;

namespace Walrus.Grains.Nodes.Shards;

/// <summary>Shards that a node has gained, and is still copying from their former owners.</summary>
public sealed class IncomingShards
{
    internal ShardTable? Table { get; init; }

    /// <summary>Whether the shard is on its way.</summary>
    public bool Contains(ShardIndex shard) => Table?.Repair.Incoming.Contains(shard) ?? false;
}
