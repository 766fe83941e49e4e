using Walrus.Core.Identifiers;

namespace Walrus.Core.Parameters;

/// <summary>
/// The encoding parameters that depend only on the number of shards. This type is immutable, so one instance can be shared for a whole
/// network.
/// </summary>
public sealed class RedStuffParameters
{
    /// <summary>The minimum number of shards. With fewer shards, the code would have no redundant symbols.</summary>
    public const int MinShards = 4;

    /// <summary>The maximum number of shards that this implementation supports. Public networks use 1000.</summary>
    public const int MaxShards = 1000;

    /// <summary>The maximum symbol size in bytes, which is the largest even 16-bit number.</summary>
    public const int MaxSymbolSize = 65534;

    /// <summary>The size in bytes of the unit in which storage is sold.</summary>
    public const long StorageUnit = 1 << 20;

    /// <summary>Creates the parameters for <paramref name="shards"/> shards.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There are fewer than 4 or more than 1000 shards.</exception>
    public RedStuffParameters(int shards)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(shards, MinShards);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(shards, MaxShards);
        Shards = shards;
        MaxFaulty = ShardWeights.MaxFaulty(shards);
        PrimarySymbols = shards - 2 * MaxFaulty;
        SecondarySymbols = shards - MaxFaulty;
    }

    /// <summary>The number of shards, n. This is also the number of sliver pairs, and of rows and columns in the expanded matrix.</summary>
    public int Shards { get; }

    /// <summary>The maximum number of faulty shards, f.</summary>
    public int MaxFaulty { get; }

    /// <summary>The number of rows in the message matrix, k1 = n - 2f. This is also the number of symbols in a secondary sliver.</summary>
    public int PrimarySymbols { get; }

    /// <summary>The number of columns in the message matrix, k2 = n - f. This is also the number of symbols in a primary sliver.</summary>
    public int SecondarySymbols { get; }

    /// <summary>The number of source symbols in a blob, k1 · k2.</summary>
    public int SourceSymbols => PrimarySymbols * SecondarySymbols;

    /// <summary>The maximum unencoded size of a blob in bytes.</summary>
    public long MaxBlobSize => (long)SourceSymbols * MaxSymbolSize;

    /// <summary>Returns the number of symbols in a sliver: k2 for a primary sliver, and k1 for a secondary sliver.</summary>
    public int SymbolsPerSliver(Axis axis) => axis == Axis.Primary ? SecondarySymbols : PrimarySymbols;

    /// <summary>
    /// Returns the symbol size in bytes for a blob of <paramref name="blobSize"/> unencoded bytes. The result is even and at least 2.
    /// </summary>
    /// <exception cref="BlobTooLargeException">The blob exceeds <see cref="MaxBlobSize"/>.</exception>
    public int SymbolSize(long blobSize)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(blobSize);
        if (blobSize > MaxBlobSize)
            throw new BlobTooLargeException(blobSize, MaxBlobSize, Shards);
        long size = (Math.Max(blobSize, 1) + SourceSymbols - 1) / SourceSymbols;
        return (int)(size + (size & 1));
    }

    /// <summary>Returns the length in bytes of a sliver's data on this axis, for a blob of <paramref name="blobSize"/> bytes.</summary>
    public int SliverLength(Axis axis, long blobSize) => SymbolsPerSliver(axis) * SymbolSize(blobSize);

    /// <summary>
    /// Returns the encoded size in bytes, on which the price is based. It includes the slivers, plus all hashes and the blob id for each
    /// shard.
    /// </summary>
    public long EncodedLength(long blobSize) =>
        Shards * ((long)(PrimarySymbols + SecondarySymbols) * SymbolSize(blobSize) + 64L * Shards + 32);

    /// <summary>Converts <paramref name="bytes"/> to storage units of 1 MiB, rounding up.</summary>
    public static long StorageUnits(long bytes) => (bytes + StorageUnit - 1) / StorageUnit;

    /// <summary>Returns the shard that holds sliver pair <paramref name="pair"/> of a blob.</summary>
    public ShardIndex ShardOf(SliverPairIndex pair, BlobId blob) => new((pair.Value + blob.RotationOffset(Shards)) % Shards);

    /// <summary>Returns the sliver pair of a blob that <paramref name="shard"/> holds.</summary>
    public SliverPairIndex PairOf(ShardIndex shard, BlobId blob) => new((Shards + shard.Value - blob.RotationOffset(Shards)) % Shards);

    /// <summary>
    /// Returns the index of the sliver on <paramref name="axis"/> in <paramref name="pair"/> p: p if primary, and n - 1 - p if secondary.
    /// </summary>
    public SliverIndex SliverOf(SliverPairIndex pair, Axis axis) => new(axis == Axis.Primary ? pair.Value : Shards - 1 - pair.Value);

    /// <summary>Returns the pair that contains the sliver at <paramref name="index"/> on <paramref name="axis"/>.</summary>
    public SliverPairIndex PairOf(SliverIndex index, Axis axis) => new(axis == Axis.Primary ? index.Value : Shards - 1 - index.Value);
}
