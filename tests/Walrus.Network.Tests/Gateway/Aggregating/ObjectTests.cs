using System.Net;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Aggregating;

/// <summary>Tests reading blobs by object id, which returns the object's attributes as headers (HTTP API 4.4).</summary>
[Collection(GatewayCollection.Name)]
public sealed class ObjectTests(GatewayFixture fixture)
{
    private static readonly byte[] Blob = GatewayFixture.Bytes(40, 5_000);

    [Fact]
    public async Task Attributes_that_are_allowed_and_valid_become_headers()
    {
        ObjectId id = await StoreAsync(
            ("Content-Type", "text/markdown"), ("content-disposition", "attachment; filename=\"größe.md\""),
            ("content-language", "en\r\nX-Evil: 1"),
            ("x-colour", "blue"), ("content-length", "1"), ("link", "</next>; rel=next"));
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/by-object-id/{id}");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal("text/markdown", answer.Content.Headers.NonValidated["Content-Type"].ToString());
        Assert.Equal("attachment; filename=\"größe.md\"", answer.Content.Headers.NonValidated["Content-Disposition"].ToString());
        Assert.Equal("</next>; rel=next", answer.Headers.NonValidated["Link"].ToString());
        Assert.False(answer.Content.Headers.NonValidated.Contains("Content-Language"));
        Assert.False(answer.Headers.NonValidated.Contains("x-colour"));
        Assert.False(answer.Headers.NonValidated.Contains("X-Evil"));
        Assert.Equal(Blob, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("inline; filename=a.png", "true", "attachment; filename=a.png")]
    [InlineData("inline", "true", "attachment")]
    [InlineData("inline; filename=a.png", "false", "inline; filename=a.png")]
    public async Task A_download_is_an_attachment_with_the_same_name(string stored, string download, string sent)
    {
        ObjectId id = await StoreAsync(("content-disposition", stored));
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/by-object-id/{id}?download={download}");
        Assert.Equal(sent, answer.Content.Headers.NonValidated["Content-Disposition"].ToString());
    }

    [Fact]
    public async Task Ranges_and_conditional_requests_work_by_object_id()
    {
        ObjectId id = await StoreAsync(("content-type", "text/markdown"), ("content-disposition", "attachment"));
        string blob = fixture.Network.Ledger.Read(machine => machine.FindBlobObject(id)!.BlobId.ToString());
        using HttpResponseMessage part =
            await GetAsync($"/v1/blobs/by-object-id/{id}?strict_consistency_check=true", ("Range", "bytes=10-19"), ("Accept", "image/png"));
        Assert.Equal(HttpStatusCode.PartialContent, part.StatusCode);
        Assert.Equal(blob, part.Headers.NonValidated["ETag"].ToString());
        Assert.Equal("image/png", part.Content.Headers.NonValidated["Content-Type"].ToString());
        Assert.Equal("attachment", part.Content.Headers.NonValidated["Content-Disposition"].ToString());
        Assert.Equal(Blob[10..20], await part.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
        using HttpResponseMessage unchanged = await GetAsync($"/v1/blobs/by-object-id/{id}", ("If-None-Match", blob));
        Assert.Equal(HttpStatusCode.NotModified, unchanged.StatusCode);
    }

    [Fact]
    public async Task A_shared_blob_can_be_read_by_its_object_id()
    {
        using HttpResponseMessage stored = await fixture.Http.PutAsync(
            new Uri("/v1/blobs?share=true", UriKind.Relative), new ByteArrayContent(Blob), TestContext.Current.CancellationToken);
        string body = await stored.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        using System.Text.Json.JsonDocument json = System.Text.Json.JsonDocument.Parse(body);
        string shared = json.RootElement.GetProperty("newlyCreated").GetProperty("sharedBlobObject").GetString()!;
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/by-object-id/{shared}");
        Assert.Equal(Blob, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task An_unknown_object_returns_404_and_a_malformed_id_returns_400()
    {
        using HttpResponseMessage unknown = await GetAsync("/v1/blobs/by-object-id/0x1234");
        await GatewayCalls.AssertErrorAsync(unknown, HttpStatusCode.NotFound, "BLOB_NOT_FOUND");
        using HttpResponseMessage malformed = await GetAsync("/v1/blobs/by-object-id/blob");
        Assert.Equal((HttpStatusCode.BadRequest, "text/plain"), (malformed.StatusCode, malformed.Content.Headers.ContentType?.MediaType));
    }

    private async Task<ObjectId> StoreAsync(params (string Name, string Value)[] attributes)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        Walrus.Network.Support.Gateway.Publishing.TestPublisher owner = new(fixture.Network);
        foreach ((string name, string value) in attributes)
            await owner.SubmitAsync(new SetAttribute(stored.Object!.Value, name, value));
        return stored.Object!.Value;
    }

    private async Task<HttpResponseMessage> GetAsync(string path, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, path);
        foreach ((string name, string value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        return await fixture.Socket.Http.SendAsync(request, TestContext.Current.CancellationToken);
    }
}
