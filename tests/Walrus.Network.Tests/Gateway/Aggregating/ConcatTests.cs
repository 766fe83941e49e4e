using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Aggregating;

/// <summary>Tests concatenating several blobs in one response (HTTP API 4.5).</summary>
[Collection(GatewayCollection.Name)]
public sealed class ConcatTests(GatewayFixture fixture)
{
    private const string Unknown = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    private static readonly byte[] First = GatewayFixture.Bytes(42, 7_000);
    private static readonly byte[] Second = GatewayFixture.Bytes(43, 300);

    [Fact]
    public async Task Blobs_and_objects_are_returned_in_query_order()
    {
        StoredBlob first = await fixture.Network.Client.StoreAsync(First), second = await fixture.Network.Client.StoreAsync(Second);
        await new TestPublisher(fixture.Network).SubmitAsync(new SetAttribute(second.Object!.Value, "content-type", "text/csv"));
        using HttpResponseMessage answer =
            await GetAsync($"ids= {second.Object} ,,{first.BlobId},{second.BlobId}&skip_consistency_check=true");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal("text/csv", answer.Content.Headers.NonValidated["Content-Type"].ToString());
        byte[] names = Encoding.UTF8.GetBytes($"{second.Object},{first.BlobId},{second.BlobId}");
        Assert.Equal(Base64Url.EncodeToString(SHA256.HashData(names)), answer.Headers.NonValidated["ETag"].ToString());
        byte[] expected = [.. Second, .. First, .. Second];
        Assert.Equal(expected, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task The_response_is_chunked_and_is_aborted_if_a_later_blob_is_unavailable()
    {
        StoredBlob first = await fixture.Network.Client.StoreAsync(First), second = await fixture.Network.Client.StoreAsync(Second);
        Uri path = new($"/v1alpha/blobs/concat?ids={first.BlobId},{second.BlobId}", UriKind.Relative);
        using (HttpResponseMessage whole = await fixture.Socket.Http.GetAsync(path, TestContext.Current.CancellationToken))
        {
            Assert.True(whole.Headers.TransferEncodingChunked);
            Assert.Equal("public, max-age=86400, stale-while-revalidate=3600", whole.Headers.NonValidated["Cache-Control"].ToString());
        }

        await using SocketGateway gateway = await SocketGateway.StartAsync(fixture.Network, look: request =>
            request.RequestUri!.AbsolutePath.StartsWith($"/v1/blobs/{second.BlobId}/slivers/", StringComparison.Ordinal)
                ? new HttpResponseMessage(HttpStatusCode.NotFound)
                : null);
        using HttpResponseMessage answer =
            await gateway.Http.GetAsync(path, HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Blob_ids_can_be_sent_in_a_POST_body()
    {
        StoredBlob first = await fixture.Network.Client.StoreAsync(First), second = await fixture.Network.Client.StoreAsync(Second);
        using HttpResponseMessage answer =
            await PostAsync($$"""{"ids":["{{first.BlobId}}","{{second.BlobId}}"],"strict_consistency_check":true}""");
        byte[] expected = [.. First, .. Second];
        Assert.Equal(expected, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("ids=me", HttpStatusCode.BadRequest, "INVALID_ID_FORMAT")]
    [InlineData("ids=0x77", HttpStatusCode.NotFound, "OBJECT_ID_RESOLUTION_FAILED")]
    [InlineData($"ids={Unknown}", HttpStatusCode.NotFound, "BLOB_NOT_FOUND")]
    [InlineData(
        $"ids={Unknown}&strict_consistency_check=true&skip_consistency_check=true", HttpStatusCode.BadRequest, "INVALID_CONSISTENCY_CHECK")]
    public async Task Invalid_or_unknown_ids_are_rejected_before_the_first_byte(string query, HttpStatusCode code, string reason)
    {
        using HttpResponseMessage answer = await GetAsync(query);
        await GatewayCalls.AssertErrorAsync(answer, code, reason);
    }

    [Theory]
    [InlineData("")]
    [InlineData("ids=")]
    [InlineData("ids=,")]
    [InlineData("ids=a&ids=b")]
    public async Task An_empty_or_malformed_list_returns_400_in_plain_text(string query)
    {
        using HttpResponseMessage answer = await GetAsync(query);
        Assert.Equal((HttpStatusCode.BadRequest, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
    }

    [Theory]
    [InlineData("{", "application/json", HttpStatusCode.BadRequest)]
    [InlineData("""{"ids":[]}""", "application/json", HttpStatusCode.BadRequest)]
    [InlineData("""{"ids":"a"}""", "application/json", HttpStatusCode.UnprocessableEntity)]
    [InlineData("""{"ids":["a"],"colour":1}""", "application/json", HttpStatusCode.UnprocessableEntity)]
    [InlineData("""{"ids":["a"],"skip_consistency_check":1}""", "application/json", HttpStatusCode.UnprocessableEntity)]
    [InlineData("[]", "application/json", HttpStatusCode.UnprocessableEntity)]
    [InlineData("""{"ids":["a"]}""", "text/plain", HttpStatusCode.UnsupportedMediaType)]
    public async Task An_invalid_body_is_rejected_in_plain_text(string body, string type, HttpStatusCode code)
    {
        using HttpResponseMessage answer = await PostAsync(body, type);
        Assert.Equal((code, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
    }

    [Fact]
    public async Task A_body_over_the_limit_returns_413()
    {
        using HttpResponseMessage answer = await PostAsync(new string(' ', (1 << 20) + 1));
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
    }

    private Task<HttpResponseMessage> GetAsync(string query) =>
        fixture.Http.GetAsync(new Uri($"/v1alpha/blobs/concat?{query}", UriKind.Relative), TestContext.Current.CancellationToken);

    private async Task<HttpResponseMessage> PostAsync(string body, string type = "application/json")
    {
        using StringContent content = new(body, Encoding.UTF8, type);
        return await fixture.Http.PostAsync(
            new Uri("/v1alpha/blobs/concat", UriKind.Relative), content, TestContext.Current.CancellationToken);
    }
}
