using System.Text;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Metadata;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Services;

/// <summary>
/// Tests that metadata that is malformed, does not fit the network or belongs to another blob is rejected and not stored.
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class MetadataGuardTests(NodeFixture fixture)
{
    private static readonly Dictionary<string, Func<NodeFixture, BlobMetadata, byte[]>> Bodies = new()
    {
        ["nothing"] = static (_, _) => [],
        ["one byte too few"] = static (_, good) => BcsFormat.ToBytes(good)[..^1],
        ["one byte too many"] = static (_, good) => [.. BcsFormat.ToBytes(good), 0],
        ["text"] = static (_, _) => Encoding.UTF8.GetBytes("""{"unencodedLength":5000}"""),
        ["an encoding of the future"] = static (_, good) => [0, 2, .. BcsFormat.ToBytes(good)[2..]],
        ["another blob's"] = static (fixture, _) => fixture.NewBlob().MetadataBytes,
        ["another root"] = static (_, good) =>
            BcsFormat.ToBytes(good).Select((value, index) => index == 100 ? (byte)~value : value).ToArray(),
        ["another length"] = static (_, good) =>
            BcsFormat.ToBytes(new BlobMetadata(good.EncodingType, good.UnencodedLength + 1, good.Pairs)),
        ["a pair too few"] = static (_, good) =>
            BcsFormat.ToBytes(new BlobMetadata(good.EncodingType, good.UnencodedLength, good.Pairs[1..])),
        ["a blob too large for the network"] = static (_, good) =>
            BcsFormat.ToBytes(new BlobMetadata(good.EncodingType, ulong.MaxValue, good.Pairs)),
    };

    [Theory]
    [InlineData("nothing", "INVALID_CONTENT_TYPE")]
    [InlineData("one byte too few", "INVALID_CONTENT_TYPE")]
    [InlineData("one byte too many", "INVALID_CONTENT_TYPE")]
    [InlineData("text", "INVALID_CONTENT_TYPE")]
    [InlineData("an encoding of the future", "UNSUPPORTED_ENCODING_TYPE")]
    [InlineData("another blob's", "INVALID_METADATA")]
    [InlineData("another root", "INVALID_METADATA")]
    [InlineData("another length", "INVALID_METADATA")]
    [InlineData("a pair too few", "INVALID_METADATA")]
    [InlineData("a blob too large for the network", "INVALID_METADATA")]
    public async Task Invalid_metadata_is_rejected_and_not_stored(string what, string reason)
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(NodeApi.Metadata(blob.Id), Bodies[what](fixture, blob.Metadata.Metadata))).AssertRefused(400, reason);
        Assert.Equal("\"nonexistent\"", (await api.GetAsync($"{NodeApi.Metadata(blob.Id)}/status")).Data);
        Assert.Equal(201, (await api.PutAsync(NodeApi.Metadata(blob.Id), blob.MetadataBytes)).Code);
    }

    [Fact]
    public async Task An_oversized_body_is_rejected_before_it_is_read()
    {
        TestBlob blob = fixture.NewBlob();
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(NodeApi.Metadata(blob.Id), new byte[StorageNodeLimits.OtherBody + 1])).AssertPlainText(
            413, $"the request body exceeds the limit of {StorageNodeLimits.OtherBody} bytes");
    }
}
