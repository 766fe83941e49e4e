using Walrus.Core.Buffers;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// The erasure patterns used last. Slivers of many blobs are recovered from the same nodes one after another, and preparing a pattern
/// costs more than decoding a short sliver.
/// </summary>
internal static class ErasurePatternCache
{
    /// <summary>How many patterns are kept; one takes up to 300 KB.</summary>
    public const int Capacity = 16;

    private static readonly LruCache<Key, ErasurePattern> Recent = new(Capacity);

    /// <summary>The pattern of exactly k distinct code indices, in any order.</summary>
    public static ErasurePattern Get(CodeShape shape, int[] received)
    {
        int[] sorted = [.. received];
        Array.Sort(sorted);
        Key key = new(shape.Sources, shape.Recoveries, sorted);
        return Recent.Find(key) ?? Recent.GetOrAdd(key, new ErasurePattern(shape, sorted, TransformEngine.Best));
    }

    private readonly record struct Key(int Sources, int Recoveries, int[] Received)
    {
        public bool Equals(Key other) =>
            Sources == other.Sources && Recoveries == other.Recoveries && Received.AsSpan().SequenceEqual(other.Received);

        public override int GetHashCode() => HashCode.Combine(Sources, Recoveries, Received.Sum());
    }
}
