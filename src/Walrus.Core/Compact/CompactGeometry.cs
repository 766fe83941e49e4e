using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Core.Compact;

/// <summary>The rows, columns and sizes of a column blob. The ledger charges by these sizes, so they must never change.</summary>
internal readonly record struct CompactGeometry
{
    /// <summary>The axis on which columns are sent and stored. Column c is the only sliver of pair c, and has the index c.</summary>
    public const Axis ColumnAxis = Axis.Primary;

    /// <summary>The largest even size that, with the prefix of a Merkle leaf, fits in eight blocks of the hash function.</summary>
    public const int MaxSymbolSize = 1022;

    private const int MaxChargedMetadataCopies = 16;

    // The version, the encoding type and the blob's length.
    private const int MetadataHeaderLength = 2 + sizeof(ulong);

    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    public CompactGeometry(RedStuffParameters parameters, long blobSize, EncodingType type)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(blobSize);
        if (blobSize > parameters.MaxBlobSize)
            throw new BlobTooLargeException(blobSize, parameters.MaxBlobSize, parameters.Shards);
        Type = type;
        BlobSize = blobSize;
        Columns = parameters.Shards;
        SourceColumns = parameters.ShardsToRead(type);
        long length = Math.Max(blobSize, 1);
        Rows = DivideRoundingUp(length, SourceColumns * MaxSymbolSize);
        SymbolSize = 2 * DivideRoundingUp(length, 2 * Rows * SourceColumns);
    }

    /// <summary>The encoding, which is compact or balanced. The two differ only in <see cref="SourceColumns"/>.</summary>
    public EncodingType Type { get; }

    public long BlobSize { get; }

    /// <summary>The number of columns, n, which is the number of shards.</summary>
    public int Columns { get; }

    /// <summary>The number of columns that hold the blob's own bytes, k. Any k columns are enough to decode it.</summary>
    public int SourceColumns { get; }

    public int Rows { get; }

    public int SymbolSize { get; }

    /// <summary>The number of the blob's bytes in a row. The last row is padded with zeros.</summary>
    public int RowLength => SourceColumns * SymbolSize;

    public int ColumnLength => Rows * SymbolSize;

    /// <summary>The length of the BCS-encoded metadata, without the blob id.</summary>
    public int MetadataLength => MetadataHeaderLength + HashVectorLength(Columns) + HashVectorLength(Rows);

    /// <summary>The size on which the price is based: all columns, and up to 16 copies of the hashes and the blob id.</summary>
    public long EncodedLength =>
        (long)Columns * ColumnLength + Math.Min(Columns, MaxChargedMetadataCopies) * (Columns + Rows + 1L) * Bytes32.Length;

    /// <summary>The code that extends a row.</summary>
    public CodeShape Code => new(SourceColumns, Columns - SourceColumns);

    public int SliverLength(Axis axis) => axis == ColumnAxis ? ColumnLength : 0;

    /// <summary>Returns the rows that hold a range of the blob.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range lies outside the blob.</exception>
    public (int First, int Count) RowsCovering(long offset, long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, BlobSize - length);
        int first = (int)(offset / RowLength);
        return (first, length == 0 ? 0 : DivideRoundingUp(offset + length, RowLength) - first);
    }

    private static int HashVectorLength(int count) => Sliver.DataOffset(count) + count * Bytes32.Length;

    private static int DivideRoundingUp(long dividend, int divisor) => (int)((dividend + divisor - 1) / divisor);
}
