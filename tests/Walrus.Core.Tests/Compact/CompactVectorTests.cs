using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Compact;

public sealed class CompactVectorTests
{
    [Theory]
    [InlineData(EncodingType.Compact)]
    [InlineData(EncodingType.Balanced)]
    public void Sizes_match_the_test_vectors(EncodingType type) => Assert.All(Load(type).Sizes.Concat(Load(type).Blobs), known =>
    {
        CompactGeometry geometry = new(new RedStuffParameters(known.NShards), known.Size, type);
        Assert.Equal((known.Rows, known.SymbolSize, known.EncodedSize), (geometry.Rows, geometry.SymbolSize, geometry.EncodedLength));
    });

    [Theory]
    [InlineData(EncodingType.Compact)]
    [InlineData(EncodingType.Balanced)]
    public void Columns_metadata_and_ids_match_the_test_vectors(EncodingType type) => Assert.All(Load(type).Blobs, known =>
    {
        CompactBlob blob = CompactBlob.Of(known.NShards, (int)known.Size, type);
        Assert.Equal(known.ColumnsSha256, Sha256([.. blob.Columns.SelectMany(static column => column.Data.ToArray())]));
        Assert.Equal(known.MetadataSha256, Sha256(BcsFormat.ToBytes(blob.Metadata.Metadata)));
        Assert.Equal(known.BlobId, blob.Metadata.BlobId.ToString());
    });

    private static CompactFile Load(EncodingType type) => VectorFile.Load<CompactFile>($"{type.ToName()}.json");

    private static string Sha256(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private sealed record CompactFile(CompactCase[] Sizes, CompactCase[] Blobs);

    private sealed record CompactCase(
        int NShards, long Size, int Rows, int SymbolSize, long EncodedSize,
        string? BlobId = null, string? MetadataSha256 = null, string? ColumnsSha256 = null);
}
