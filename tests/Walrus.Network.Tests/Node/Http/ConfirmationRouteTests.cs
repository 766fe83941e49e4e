using System.Buffers.Binary;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Http;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests the exact format of confirmations, because clients compare them with a string that they build (HTTP API 7.3).</summary>
[Collection(NodeCollection.Name)]
public sealed class ConfirmationRouteTests(NodeFixture fixture)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_confirmation_encodes_the_epoch_blob_and_persistence_in_padded_base64(bool isDeletable)
    {
        TestBlob blob = fixture.NewBlob();
        ObjectId registered = await fixture.RegisterAsync(blob, isDeletable);
        await fixture.UploadAsync(blob, fixture.Member);
        byte[] epoch = new byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(epoch, fixture.Committee.Epoch.Value);
        byte[] message = [1, 0, 3, .. epoch, .. blob.Id.Bytes.ToArray(), .. isDeletable ? [1, .. registered.Bytes.ToArray()] : (byte[])[0]];

        using NodeApi api = fixture.Api(fixture.Member);
        string text =
            (await api.GetAsync($"/v1/blobs/{blob.Id}/confirmation/{(isDeletable ? $"deletable/{registered}" : "permanent")}")).Text;
        string start =
            $$$"""{"success":{"code":200,"data":{"signed":{"serializedMessage":"{{{Convert.ToBase64String(message)}}}","signature":""";
        Assert.StartsWith(start, text, StringComparison.Ordinal);
        Assert.Matches("^\"[A-Za-z0-9+/]{128}\"}}}}$", text[start.Length..]);
    }

    [Fact]
    public async Task The_number_of_requests_waiting_for_a_registration_is_limited()
    {
        await using ServedNode node = await ServedNode.StartAsync(
            fixture.NodeOf(fixture.Member), new StorageNodeApiOptions { ConfirmationWaiters = 1 }, new FakeTimeProvider());
        TestBlob blob = fixture.NewBlob();
        string path = $"/v1/blobs/{blob.Id}/confirmation/permanent?wait_for_registration=true&wait_millis=4000";
        Task<NodeAnswer> one = node.Api.GetAsync(path), other = node.Api.GetAsync(path);
        // The clock is frozen, so the request that completes cannot have waited.
        Task<NodeAnswer> first = await Task.WhenAny(one, other);
        (await first).AssertRefused(400, "NOT_REGISTERED");
        await fixture.RegisterAsync(blob);
        (await (first == one ? other : one)).AssertRefused(400, "MISSING_SLIVERS");
    }
}
