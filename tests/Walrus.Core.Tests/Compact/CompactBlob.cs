using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Support.Blobs;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Compact;

/// <summary>An encoded compact or balanced blob, with the content that the test vectors use for its size.</summary>
internal sealed record CompactBlob(byte[] Bytes, VerifiedBlobMetadata Metadata, Sliver[] Columns)
{
    public CompactGeometry Geometry => Metadata.Geometry;

    public static CompactBlob Of(int shards, int size, EncodingType type = EncodingType.Compact)
    {
        byte[] bytes = new Content("xorshift32", Seed: (uint)size + 1).Bytes(size);
        BlobEncoder encoder = EncoderFor(shards, type);
        MemorySliverSink sink = new(encoder.Parameters, size, type, pairs: null);
        VerifiedBlobMetadata metadata = encoder.Encode(new MemoryBlobSource(bytes), sink);
        return new(bytes, metadata, [.. Enumerable.Range(0, shards).Select(pair => sink[new SliverPairIndex(pair), Axis.Primary])]);
    }

    public static BlobEncoder EncoderFor(int shards, EncodingType type) => new(new RedStuffParameters(shards)) { EncodingType = type };

    public static Sliver Damage(Sliver column, Random random)
    {
        byte[] data = column.Data.ToArray();
        data[random.Next(data.Length)] ^= 1;
        return new Sliver(column.Axis, column.Index, column.SymbolSize, data);
    }

    /// <summary>Returns exactly as many columns as decoding needs, in random order.</summary>
    public Sliver[] Choose(Random random) => [.. Columns.OrderBy(_ => random.Next()).Take(Geometry.SourceColumns)];

    public Sliver ColumnOf(ShardIndex shard) => Columns[Metadata.Parameters.PairOf(shard, Metadata.BlobId).Value];

    /// <summary>Returns the blob as a dishonest writer would store it under other metadata.</summary>
    public CompactBlob With(BlobMetadata metadata) =>
        this with { Metadata = VerifiedBlobMetadata.Verify(metadata.ComputeBlobId(), metadata, Metadata.Parameters) };

    /// <summary>Changes one column and its root, so that every column is valid, but the blob is inconsistent.</summary>
    public CompactBlob WithWrongColumn(Random random)
    {
        int index = random.Next(Columns.Length);
        Sliver[] columns = [.. Columns];
        columns[index] = Damage(columns[index], random);
        BlobMetadata honest = Metadata.Metadata;
        Bytes32 root = CompactColumns.TreeOf(columns[index]).Root;
        BlobMetadata wrong = new(honest.EncodingType, honest.UnencodedLength, honest.ColumnRoots.SetItem(index, root), honest.RowHashes);
        return With(wrong) with { Columns = columns };
    }
}
