using System.Net;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway;
using Walrus.Gateway.Authentication;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway;

/// <summary>Tests the options that an operator can change.</summary>
[Collection(GatewayCollection.Name)]
public sealed class GatewaySettingsTests(GatewayFixture fixture)
{
    private static readonly byte[] Contents = GatewayFixture.Bytes(90, 100);

    [Fact]
    public async Task Reading_a_blob_over_the_size_limit_is_rejected()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Contents);
        await using SocketGateway gateway = await StartAsync(new ReadingOptions { MaxBlobSize = Contents.Length - 1 });
        using HttpResponseMessage answer = await GetAsync(gateway, $"/v1/blobs/{stored.BlobId}");
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.Forbidden, "BLOB_TOO_LARGE");
    }

    [Fact]
    public async Task Extra_tags_can_become_headers_but_cannot_change_the_response_framing()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(
            fixture.Http, [("a", Contents)], """[{"identifier":"a","tags":{"X-Colour":"grün","content-type":"text/css","transfer-encoding":"chunked","content-length":"7"}}]""");
        foreach ((ReadingOptions options, string type) in ((ReadingOptions, string)[])
            [(new() { SendsAllQuiltTags = true }, "text/css"), (new() { AllowedHeaders = ["x-colour"] }, "application/octet-stream")])
        {
            await using SocketGateway gateway = await StartAsync(options);
            using HttpResponseMessage answer = await GetAsync(gateway, $"/v1/blobs/by-quilt-id/{quilt.Id}/a");
            Assert.Equal("grün", answer.Headers.NonValidated["X-Colour"].ToString());
            Assert.Equal(type, answer.Content.Headers.NonValidated["Content-Type"].ToString());
            Assert.Equal(Contents, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
        }
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("a key", false)]
    public async Task Burn_after_store_destroys_the_blob_object_unless_an_idempotency_key_was_sent(string? key, bool isBurned)
    {
        await using SocketGateway gateway =
            await SocketGateway.StartAsync(fixture.Network, static options => options with { BurnsAfterStore = true });
        using HttpRequestMessage request =
            new(HttpMethod.Put, "/v1/blobs?epochs=5") { Content = new ByteArrayContent(GatewayFixture.Bytes(isBurned ? 94 : 95, 100)) };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using HttpResponseMessage answer = await gateway.Http.SendAsync(request, TestContext.Current.CancellationToken);
        using JsonDocument json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        JsonElement blob = json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject");
        ObjectId id = ObjectId.Parse(blob.GetProperty("id").GetString()!);
        Assert.Equal(isBurned, fixture.Network.Ledger.Read(machine => machine.FindBlobObject(id)) is null);
        Assert.Equal(100, (await fixture.Network.Client.ReadAsync(BlobId.Parse(blob.GetProperty("blobId").GetString()!))).Length);
    }

    [Theory]
    [InlineData("/v1/blobs")]
    [InlineData("/v1/quilts")]
    public async Task A_publisher_that_requires_tokens_rejects_uploads_without_one(string path)
    {
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network, static options => options with { Tokens = new TokenOptions { ExpiringSeconds = 1 } });
        using HttpContent form = StoredQuilt.Form([("a", Contents)]);
        using HttpResponseMessage answer =
            await gateway.Http.PutAsync(new Uri(path, UriKind.Relative), form, TestContext.Current.CancellationToken);
        Assert.Equal((HttpStatusCode.BadRequest, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
    }

    private Task<SocketGateway> StartAsync(ReadingOptions reading) =>
        SocketGateway.StartAsync(fixture.Network, options => options with { Reading = reading });

    private static Task<HttpResponseMessage> GetAsync(SocketGateway gateway, string path) =>
        gateway.Http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
}
