using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Core.Compact;

/// <summary>Decodes a column blob from whole columns and encodes it again, one row at a time.</summary>
internal static class CompactRepair
{
    /// <summary>
    /// Writes the wanted columns to a sink without verifying them. The caller must check them against their Merkle roots.
    /// </summary>
    /// <exception cref="NotEnoughSliversException">There are fewer than k distinct columns.</exception>
    public static void DecodeColumns(
        VerifiedBlobMetadata metadata, IEnumerable<Sliver> columns, IEnumerable<SliverPairIndex> wanted, ISliverSink sink,
        EncodingOptions options)
    {
        CompactGeometry geometry = metadata.Geometry;
        DecodedRows source = new(new ColumnSet(geometry, columns, geometry.Rows));
        SliverOutput output = SliverOutput.OfColumns(metadata.Parameters, geometry.ColumnLength, wanted, sink);
        CompactEncoding.Run(geometry, source, output, hashes: null, options);
    }

    /// <summary>
    /// Writes the wanted columns to a sink. Returns false if the blob is inconsistent, in which case the output must not be used. The input
    /// columns must have passed <see cref="SliverVerifier"/>, because a damaged column would make a correct blob look inconsistent.
    /// </summary>
    /// <exception cref="NotEnoughSliversException">There are fewer than k distinct columns.</exception>
    public static bool TryRebuild(
        VerifiedBlobMetadata metadata, IEnumerable<Sliver> columns, IEnumerable<SliverPairIndex> wanted, ISliverSink? sink,
        EncodingOptions? options = null)
    {
        DecodedRows source = new(new ColumnSet(metadata.Geometry, columns, metadata.Geometry.Rows));
        BlobEncoder encoder = new(metadata.Parameters) { EncodingType = metadata.EncodingType };
        return encoder.EncodeColumns(source, wanted, sink, options).BlobId == metadata.BlobId;
    }

    /// <summary>Decodes each row when the encoder reads it. The encoder reads one row at a time, from its start.</summary>
    private sealed class DecodedRows(ColumnSet columns) : IBlobSource
    {
        public long Length => columns.Geometry.BlobSize;

        public void Read(long offset, Span<byte> destination)
        {
            int rowLength = columns.Geometry.RowLength;
            int row = (int)(offset / rowLength);
            using RowDecoder decoder = new(columns);
            if (destination.Length == rowLength)
            {
                decoder.Decode(row, destination);
                return;
            }

            using NativeMemoryBlock padded = NativePool.Rent(rowLength);
            decoder.Decode(row, padded.Span(0, rowLength));
            padded.Span(0, destination.Length).CopyTo(destination);
        }
    }
}
