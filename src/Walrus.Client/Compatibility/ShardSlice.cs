using Walrus.Core.Identifiers;

namespace Walrus.Client.Transfer;

/// <summary>A batch of a shard's slivers to fetch in one request.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Axis">Whether to fetch primary or secondary slivers.</param>
/// <param name="From">The first blob, inclusive.</param>
/// <param name="Count">The maximum number of slivers, up to <see cref="StorageNodes.ShardSyncFormat.MaxSlivers"/>.</param>
public readonly record struct ShardSlice(ShardIndex Shard, Axis Axis, BlobId From, int Count);
