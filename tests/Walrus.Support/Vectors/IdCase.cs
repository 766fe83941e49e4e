namespace Walrus.Support.Vectors;

/// <summary>The contents of ids.json.</summary>
internal sealed record IdFile(IdCase[] Cases);

/// <summary>One blob id in each of its representations.</summary>
internal sealed record IdCase(string BlobId, string BlobIdHex, string BlobIdU256, RotationCase[] Rotations);

/// <summary>The assignment of the blob's sliver pairs to shards, for one shard count.</summary>
internal sealed record RotationCase(int NShards, int RotationOffset, int[]? ShardOfPair);
