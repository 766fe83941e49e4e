using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Core.Compact;

/// <summary>
/// Decodes and verifies consecutive rows of a column blob. A piece is a <see cref="Sliver"/> that has a column's index, and only that
/// column's symbols of these rows. Rows are always whole, so the last one includes its padding.
/// </summary>
internal static class CompactRows
{
    /// <summary>Decodes rows from the pieces of any k columns, without verifying them. Source columns are preferred.</summary>
    /// <exception cref="NotEnoughSliversException">There are fewer than k distinct columns.</exception>
    /// <exception cref="ArgumentException">A piece does not have one symbol for each row.</exception>
    public static void Decode(CompactGeometry geometry, IEnumerable<Sliver> pieces, Memory<byte> rows, EncodingOptions? options = null)
    {
        int count = CountRows(geometry, rows.Length);
        ColumnSet columns = new(geometry, pieces, count);
        ParallelWork.Run(count, options ?? EncodingOptions.Default, () => new Worker(columns, rows));
    }

    /// <summary>Decodes rows, and returns whether all of them match their hashes. If they do not, the bytes must not be used.</summary>
    /// <inheritdoc cref="Decode"/>
    public static bool TryDecode(
        VerifiedBlobMetadata metadata, int firstRow, IEnumerable<Sliver> pieces, Memory<byte> rows, EncodingOptions? options = null)
    {
        int count = CountRows(metadata.Geometry, rows.Length);
        ColumnSet columns = new(metadata.Geometry, pieces, count);
        ReadOnlySpan<Bytes32> expected = metadata.Metadata.RowHashes.AsSpan(firstRow, count);
        Bytes32[] hashes = new Bytes32[count];
        ParallelWork.Run(count, options ?? EncodingOptions.Default, () => new Worker(columns, rows, hashes));
        return expected.SequenceEqual(hashes);
    }

    /// <summary>Returns whether rows that are already assembled match their hashes.</summary>
    public static bool Matches(VerifiedBlobMetadata metadata, int firstRow, ReadOnlySpan<byte> rows)
    {
        CompactGeometry geometry = metadata.Geometry;
        int count = CountRows(geometry, rows.Length);
        for (int i = 0; i < count; i++)
        {
            if (Hash(geometry, rows.Slice(i * geometry.RowLength, geometry.RowLength)) != metadata.Metadata.RowHashes[firstRow + i])
                return false;
        }

        return true;
    }

    /// <summary>Decodes a whole blob from whole columns, and verifies each row before it is written.</summary>
    /// <exception cref="InconsistentBlobException">A row does not match its hash.</exception>
    public static void DecodeBlob(VerifiedBlobMetadata metadata, IEnumerable<Sliver> columns, IBlobTarget target, EncodingOptions options)
    {
        CompactGeometry geometry = metadata.Geometry;
        ColumnSet chosen = new(geometry, columns, geometry.Rows);
        ProgressMeter? progress = ProgressMeter.For(options, geometry.BlobSize, geometry.Rows);
        ParallelWork.Run(geometry.Rows, options, () => new BlobWorker(metadata, chosen, target), progress);
    }

    private static Bytes32 Hash(CompactGeometry geometry, ReadOnlySpan<byte> row)
    {
        Span<byte> leaves = stackalloc byte[geometry.SourceColumns * Bytes32.Length];
        MerkleHasher.HashLeaves(row, geometry.SymbolSize, geometry.SymbolSize, geometry.SourceColumns, leaves);
        Span<byte> hash = stackalloc byte[Bytes32.Length];
        MerkleHasher.HashLeaves(leaves, leaves.Length, leaves.Length, count: 1, hash);
        return new Bytes32(hash);
    }

    private static int CountRows(CompactGeometry geometry, int length) => length % geometry.RowLength == 0
        ? length / geometry.RowLength
        : throw new ArgumentException($"{length} bytes are not a whole number of rows of {geometry.RowLength} bytes.", nameof(length));

    private sealed class Worker(ColumnSet columns, Memory<byte> rows, Bytes32[]? hashes = null) : IUnitWorker, IDisposable
    {
        private readonly CompactGeometry _geometry = columns.Geometry;
        private readonly RowDecoder _decoder = new(columns);

        public void Process(int unit)
        {
            Span<byte> row = rows.Span.Slice(unit * _geometry.RowLength, _geometry.RowLength);
            _decoder.Decode(unit, row);
            if (hashes is not null)
                hashes[unit] = Hash(_geometry, row);
        }

        public void Dispose() => _decoder.Dispose();
    }

    private sealed class BlobWorker(VerifiedBlobMetadata metadata, ColumnSet columns, IBlobTarget target) : IUnitWorker, IDisposable
    {
        private readonly RowDecoder _decoder = new(columns);
        private readonly NativeMemoryBlock _row = NativePool.Rent(columns.Geometry.RowLength);

        public void Process(int unit)
        {
            Span<byte> row = _row.Span(0, metadata.Geometry.RowLength);
            _decoder.Decode(unit, row);
            if (!Matches(metadata, unit, row))
                throw new InconsistentBlobException(metadata.BlobId);
            long start = (long)unit * row.Length;
            target.Write(start, row[..(int)Math.Min(row.Length, target.Length - start)]);
        }

        public void Dispose()
        {
            _decoder.Dispose();
            _row.Dispose();
        }
    }
}
