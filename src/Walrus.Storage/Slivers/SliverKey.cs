using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>Identifies a stored sliver by blob, shard and axis. Keys sort in that order.</summary>
internal readonly record struct SliverKey(BlobId Blob, ShardIndex Shard, Axis Axis) : IComparable<SliverKey>
{
    /// <inheritdoc/>
    public int CompareTo(SliverKey other)
    {
        int order = Blob.CompareTo(other.Blob);
        if (order == 0)
            order = Shard.CompareTo(other.Shard);
        return order != 0 ? order : Axis.CompareTo(other.Axis);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Blob}/{Shard}/{Axis}";

    /// <summary>Returns whether <paramref name="left"/> sorts before the other key.</summary>
    public static bool operator <(SliverKey left, SliverKey right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether <paramref name="left"/> sorts after the other key.</summary>
    public static bool operator >(SliverKey left, SliverKey right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether <paramref name="left"/> sorts before the other key or equals it.</summary>
    public static bool operator <=(SliverKey left, SliverKey right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether <paramref name="left"/> sorts after the other key or equals it.</summary>
    public static bool operator >=(SliverKey left, SliverKey right) => left.CompareTo(right) >= 0;
}
