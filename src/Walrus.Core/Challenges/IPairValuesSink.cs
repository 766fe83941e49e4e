using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>Receives the values that a shard has in common with each shard, incrementally as they are computed.</summary>
internal interface IPairValuesSink
{
    /// <summary>Receives the next values shared with <paramref name="other"/>. The span is valid only during the call.</summary>
    /// <param name="offset">The offset of these bytes within all values for this pair of shards.</param>
    void Write(ShardIndex other, int offset, ReadOnlySpan<byte> values);
}
