using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Publishing;

[Collection(GatewayCollection.Name)]
public sealed class PublisherTests(GatewayFixture fixture)
{
    [Fact]
    public async Task Storing_a_new_blob_returns_the_documented_response()
    {
        byte[] bytes = GatewayFixture.Bytes(10, 20_000);
        BlobId expected = new BlobEncoder(new RedStuffParameters(10)).ComputeMetadata(new MemoryBlobSource(bytes)).BlobId;
        JsonElement created = (await PutAsync("/v1/blobs?epochs=3", bytes)).GetProperty("newlyCreated");
        JsonElement blob = created.GetProperty("blobObject");
        Assert.Equal(expected.ToString(), blob.GetProperty("blobId").GetString());
        Assert.Equal(20_000, blob.GetProperty("size").GetInt64());
        Assert.Equal("RS2", blob.GetProperty("encodingType").GetString());
        Assert.True(blob.GetProperty("deletable").GetBoolean());
        Assert.Equal(blob.GetProperty("registeredEpoch").GetUInt32(), blob.GetProperty("certifiedEpoch").GetUInt32());
        Assert.Matches("^0x[0-9a-f]{64}$", blob.GetProperty("id").GetString());
        JsonElement storage = blob.GetProperty("storage");
        Assert.Equal(storage.GetProperty("startEpoch").GetUInt32() + 3, storage.GetProperty("endEpoch").GetUInt32());
        long encoded = new RedStuffParameters(10).EncodedLength(20_000);
        Assert.Equal(encoded, storage.GetProperty("storageSize").GetInt64());
        JsonElement operation = created.GetProperty("resourceOperation").GetProperty("registerFromScratch");
        Assert.Equal(encoded, operation.GetProperty("encodedLength").GetInt64());
        Assert.Equal(3, operation.GetProperty("epochsAhead").GetInt64());
        long units = RedStuffParameters.StorageUnits(encoded);
        Assert.Equal(units * (3 * 100 + 2000), created.GetProperty("cost").GetInt64());
        Assert.False(created.TryGetProperty("sharedBlobObject", out _));
    }

    [Fact]
    public async Task A_store_without_epochs_lasts_as_long_as_one_by_the_client()
    {
        WalrusBlob usual = await fixture.Network.Walrus.StoreAsync(GatewayFixture.Bytes(14, 400));
        JsonElement created = (await PutAsync("/v1/blobs", GatewayFixture.Bytes(15, 400))).GetProperty("newlyCreated");
        JsonElement blob = created.GetProperty("blobObject");
        Assert.Equal(usual.EndEpoch.Value, blob.GetProperty("storage").GetProperty("endEpoch").GetUInt32());
    }

    [Fact]
    public async Task A_sufficient_permanent_copy_is_reported_as_already_certified_unless_forced()
    {
        byte[] bytes = GatewayFixture.Bytes(11, 3_000);
        await PutAsync("/v1/blobs?epochs=5&permanent=true", bytes);
        JsonElement existing = (await PutAsync("/v1/blobs?epochs=2&permanent=true", bytes)).GetProperty("alreadyCertified");
        Assert.Equal(32, DecodedLength(existing.GetProperty("event").GetProperty("txDigest").GetString()!));
        Assert.Equal(JsonValueKind.String, existing.GetProperty("event").GetProperty("eventSeq").ValueKind);
        Assert.True((await PutAsync("/v1/blobs?epochs=2&permanent=true&force=true", bytes)).TryGetProperty("newlyCreated", out _));
        Assert.True((await PutAsync("/v1/blobs?epochs=6&permanent=true", bytes)).TryGetProperty("newlyCreated", out _));
    }

    [Fact]
    public async Task Storing_a_shared_blob_returns_the_shared_object_id()
    {
        JsonElement created = (await PutAsync("/v1/blobs?share=true", GatewayFixture.Bytes(12, 500))).GetProperty("newlyCreated");
        Assert.Matches("^0x[0-9a-f]{64}$", created.GetProperty("sharedBlobObject").GetString());
    }

    [Fact]
    public async Task The_object_can_be_sent_to_another_account()
    {
        Address receiver = Address.Parse(Recipients.One);
        JsonElement created =
            (await PutAsync($"/v1/blobs?send_object_to={Recipients.One}", GatewayFixture.Bytes(13, 500))).GetProperty("newlyCreated");
        ObjectId id = ObjectId.Parse(created.GetProperty("blobObject").GetProperty("id").GetString()!);
        Assert.Equal(receiver, fixture.Network.Ledger.Read(machine => machine.FindObject(id)!.Owner));
    }

    [Fact]
    public async Task The_object_cannot_be_sent_to_the_id_of_a_node()
    {
        using HttpResponseMessage answer = await fixture.Http.PutAsync(
            new Uri($"/v1/blobs?send_object_to={fixture.Network.Nodes[0].Id}", UriKind.Relative), new ByteArrayContent([1]),
            TestContext.Current.CancellationToken);
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, "INVALID_RECIPIENT");
    }

    [Theory]
    [InlineData("application/x-www-form-urlencoded")]
    [InlineData("multipart/form-data; boundary=x")]
    [InlineData(null)]
    public async Task The_body_is_stored_unchanged_regardless_of_its_content_type(string? type)
    {
        byte[] bytes = Encoding.UTF8.GetBytes("a=1&b=%20+");
        using ByteArrayContent body = new(bytes);
        if (type is not null)
            body.Headers.TryAddWithoutValidation("Content-Type", type);
        using HttpResponseMessage answer =
            await fixture.Socket.Http.PutAsync(new Uri("/v1/blobs", UriKind.Relative), body, TestContext.Current.CancellationToken);
        using JsonDocument json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        BlobId stored =
            BlobId.Parse(json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!);
        Assert.Equal(bytes, await fixture.Network.Client.ReadAsync(stored));
    }

    [Theory]
    [InlineData("")]
    [InlineData($"?deletable=true&permanent=false&share=false&send_object_to={Recipients.One}"
        + "&encoding_type=RS2&quilt_version=V9&force=false&reuse_resources=false")]
    public async Task An_empty_body_can_be_stored_with_or_without_parameters(string query)
    {
        JsonElement blob = (await PutAsync($"/v1/blobs{query}", [])).GetProperty("newlyCreated").GetProperty("blobObject");
        Assert.Equal((0, true), (blob.GetProperty("size").GetInt32(), blob.GetProperty("deletable").GetBoolean()));
        Assert.Empty(await fixture.Network.Client.ReadAsync(BlobId.Parse(blob.GetProperty("blobId").GetString()!)));
    }

    [Fact]
    public async Task A_token_is_ignored_if_none_is_required()
    {
        using HttpRequestMessage request =
            new(HttpMethod.Put, "/v1/blobs") { Content = new ByteArrayContent([1]), Headers = { { "Authorization", "Bearer nonsense" } } };
        using HttpResponseMessage answer = await fixture.Socket.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    [Theory]
    [InlineData("epochs=0", "INVALID_EPOCHS")]
    [InlineData("epochs=54", "INVALID_EPOCHS")]
    [InlineData("permanent=true&deletable=true", "INVALID_BLOB_PERSISTENCE")]
    public async Task Invalid_epochs_or_persistence_return_400_with_a_reason(string query, string reason)
    {
        using HttpResponseMessage answer = await fixture.Http.PutAsync(
            new Uri($"/v1/blobs?{query}", UriKind.Relative), new ByteArrayContent([1]), TestContext.Current.CancellationToken);
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, reason);
    }

    [Theory]
    [InlineData("epochs=many")]
    [InlineData("epochs=1&epochs=2")]
    [InlineData("permanent=yes")]
    [InlineData("colour=blue")]
    [InlineData("encoding_type=RedStuff")]
    [InlineData("send_object_to=me")]
    [InlineData("send_object_to=0x1234567890123456789012345678901234567890")]
    [InlineData("send_object_to=0x123456789012345678901234567890123456789012345678901234567890123")]
    [InlineData($"share=true&send_object_to={Recipients.One}")]
    public async Task A_malformed_query_returns_400_in_plain_text(string query)
    {
        using HttpResponseMessage answer = await fixture.Http.PutAsync(
            new Uri($"/v1/blobs?{query}", UriKind.Relative), new ByteArrayContent([1]), TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Equal("text/plain", answer.Content.Headers.ContentType?.MediaType);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_body_over_the_limit_returns_413(bool announced)
    {
        using PatternContent body = new(new RedStuffParameters(10).MaxBlobSize + 1, announced);
        using HttpResponseMessage answer =
            await fixture.Http.PutAsync(new Uri("/v1/blobs", UriKind.Relative), body, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
        string said = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Contains($"{new RedStuffParameters(10).MaxBlobSize}", said, StringComparison.Ordinal);
        if (announced)
            Assert.Contains("100 shards", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unsupported_methods_return_405_and_options_succeeds_on_any_path()
    {
        using HttpResponseMessage deleted =
            await fixture.Http.DeleteAsync(new Uri("/v1/blobs", UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, deleted.StatusCode);
        using HttpRequestMessage options = new(HttpMethod.Options, "/anything/at/all");
        using HttpResponseMessage preflight = await fixture.Http.SendAsync(options, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, preflight.StatusCode);
    }

    private async Task<JsonElement> PutAsync(string path, byte[] bytes)
    {
        using HttpResponseMessage answer = await fixture.Http.PutAsync(
            new Uri(path, UriKind.Relative), new ByteArrayContent(bytes), TestContext.Current.CancellationToken);
        string body = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, body);
        return JsonElement.Parse(body);
    }

    private static int DecodedLength(string base58)
    {
        System.Numerics.BigInteger value = base58.Aggregate(
            System.Numerics.BigInteger.Zero,
            static (sum, c) =>
                sum * 58 + "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz".IndexOf(c, StringComparison.Ordinal));
        return Math.Max(value.GetByteCount(isUnsigned: true) + base58.TakeWhile(static c => c == '1').Count(), 32);
    }

    /// <summary>A body that is generated while it is sent, with or without a declared length.</summary>
    private sealed class PatternContent(long length, bool announced) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            byte[] chunk = new byte[64 << 10];
            for (long left = length; left > 0; left -= chunk.Length)
                await stream.WriteAsync(chunk.AsMemory(0, (int)Math.Min(left, chunk.Length)));
        }

        protected override bool TryComputeLength(out long computed)
        {
            computed = length;
            return announced;
        }
    }
}
