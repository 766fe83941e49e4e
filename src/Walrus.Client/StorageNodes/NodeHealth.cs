using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>A storage node's report on its own health.</summary>
/// <param name="Uptime">The time since the node started.</param>
/// <param name="Epoch">The node's current epoch.</param>
/// <param name="PublicKey">The node's 48-byte BLS public key.</param>
/// <param name="NodeStatus">One of the status strings in HTTP API 7.7, such as <c>Active</c>.</param>
/// <param name="EventProgress">The node's progress in processing ledger events.</param>
/// <param name="ShardSummary">The number of shards in each status.</param>
/// <param name="ShardDetail">The status of each shard, if it was requested.</param>
/// <param name="LatestCheckpointSequenceNumber">The latest ledger checkpoint that the node has seen.</param>
internal sealed record NodeHealth(
    TimeSpan Uptime,
    Epoch Epoch,
    ReadOnlyMemory<byte> PublicKey,
    string NodeStatus,
    EventProgress EventProgress,
    ShardStatusSummary ShardSummary,
    ShardStatusDetail? ShardDetail,
    ulong? LatestCheckpointSequenceNumber)
{
    /// <summary>The node's current problems, as named in <see cref="NodeHandicaps"/>.</summary>
    internal string[] Problems { get; init; } = [];

    /// <summary>The last block that the node helped to decide, or null if the committee does not order the ledger.</summary>
    internal ulong? VotedHeight { get; init; }

    /// <summary>Whether the node is rebuilding its data because it lost its store or missed epochs.</summary>
    internal bool IsRecovering => NodeStatus.StartsWith("Recovery", StringComparison.Ordinal);

    /// <summary>Counts the shards that lack data. A shard in transfer is not counted, because its previous owner still serves it.</summary>
    /// <param name="assigned">The number of shards that the ledger assigns to the node.</param>
    internal int CountIncomplete(int assigned) =>
        IsRecovering || Problems.Any(NodeHandicaps.StopsReads) ? assigned : Math.Min(assigned, ShardSummary.InRecovery);
}

/// <summary>A node's progress in processing ledger events.</summary>
/// <param name="Persisted">The number of events whose effects are durable.</param>
/// <param name="Pending">The number of events that were received but are not fully processed.</param>
/// <param name="HighestFinishedEventIndex">The index of the last processed event, or null if there is none.</param>
internal sealed record EventProgress(ulong Persisted, ulong Pending, ulong? HighestFinishedEventIndex);

/// <summary>The number of a node's shards in each status.</summary>
/// <param name="Owned">The shards that the committee assigns to the node.</param>
/// <param name="Unknown">Owned shards of unknown status.</param>
/// <param name="Ready">Owned shards that are ready to serve requests.</param>
/// <param name="InTransfer">Owned shards that are being fetched from their previous owners.</param>
/// <param name="InRecovery">Owned shards that are being rebuilt from other shards.</param>
/// <param name="ReadOnly">Shards that the node still serves although other nodes now own them.</param>
internal sealed record ShardStatusSummary(int Owned, int Unknown, int Ready, int InTransfer, int InRecovery, int ReadOnly);

/// <summary>The status of each of a node's shards.</summary>
/// <param name="Owned">The shards that the committee assigns to the node.</param>
/// <param name="Other">The shards that the node still stores but no longer owns.</param>
internal sealed record ShardStatusDetail(ImmutableArray<ShardHealth> Owned, ImmutableArray<ShardHealth> Other);

/// <summary>One shard and its status.</summary>
/// <param name="Shard">The index of the shard.</param>
/// <param name="Status">The status of the shard on this node.</param>
internal readonly record struct ShardHealth(ShardIndex Shard, ShardHealthStatus Status);

/// <summary>The status of a shard on a node. It is serialized to JSON in camelCase.</summary>
internal enum ShardHealthStatus
{
    /// <summary>The status is unknown.</summary>
    Unknown,

    /// <summary>The node serves the shard.</summary>
    Ready,

    /// <summary>The node is fetching the shard from its previous owner.</summary>
    InTransfer,

    /// <summary>The node is rebuilding the shard from other shards.</summary>
    InRecovery,

    /// <summary>The node serves only reads, because another node now owns the shard.</summary>
    ReadOnly,
}
