using Walrus.Core.Buffers;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Caches recently used erasure patterns. Slivers of many blobs are often recovered from the same nodes in succession, and preparing a
/// pattern costs more than decoding a short sliver.
/// </summary>
internal static class ErasurePatternCache
{
    /// <summary>The maximum number of cached patterns. Each pattern uses up to 300 KB.</summary>
    public const int Capacity = 16;

    private static readonly LruCache<Key, ErasurePattern> Recent = new(Capacity);

    /// <summary>Returns the pattern for exactly k distinct code indices, which can be in any order.</summary>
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
