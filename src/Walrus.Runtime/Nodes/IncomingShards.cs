using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Nodes;

/// <summary>The shards that a node has gained and is still copying from their former owners.</summary>
internal sealed class IncomingShards
{
    internal ShardTable? Table { get; init; }

    /// <summary>Returns whether the shard is still being transferred.</summary>
    public bool Contains(ShardIndex shard) => Table?.Repair.Incoming.Contains(shard) ?? false;
}
