using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Core.Compact;
using Walrus.Core.Parameters;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Compact;

public sealed class CompactVectorTests
{
    private static readonly CompactFile Known = VectorFile.Load<CompactFile>("compact.json");

    [Fact]
    public void Sizes_match_the_test_vectors() => Assert.All(Known.Sizes.Concat(Known.Blobs), static known =>
    {
        CompactGeometry geometry = new(new RedStuffParameters(known.NShards), known.Size);
        Assert.Equal((known.Rows, known.SymbolSize, known.EncodedSize), (geometry.Rows, geometry.SymbolSize, geometry.EncodedLength));
    });

    [Fact]
    public void Columns_metadata_and_ids_match_the_test_vectors() => Assert.All(Known.Blobs, static known =>
    {
        CompactBlob blob = CompactBlob.Of(known.NShards, (int)known.Size);
        Assert.Equal(known.ColumnsSha256, Sha256([.. blob.Columns.SelectMany(static column => column.Data.ToArray())]));
        Assert.Equal(known.MetadataSha256, Sha256(BcsFormat.ToBytes(blob.Metadata.Metadata)));
        Assert.Equal(known.BlobId, blob.Metadata.BlobId.ToString());
    });

    private static string Sha256(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private sealed record CompactFile(CompactCase[] Sizes, CompactCase[] Blobs);

    private sealed record CompactCase(
        int NShards, long Size, int Rows, int SymbolSize, long EncodedSize,
        string? BlobId = null, string? MetadataSha256 = null, string? ColumnsSha256 = null);
}
