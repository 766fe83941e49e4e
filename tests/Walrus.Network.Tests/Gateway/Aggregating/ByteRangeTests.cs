using System.Net;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Aggregating;

/// <summary>Tests the byte-range and stream routes (HTTP API 4.3, 4.7).</summary>
[Collection(GatewayCollection.Name)]
public sealed class ByteRangeTests(GatewayFixture fixture)
{
    private static readonly byte[] Blob = GatewayFixture.Bytes(41, 30_000);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(12_345, 10_000)]
    [InlineData(0, 30_000)]
    public async Task A_byte_range_returns_200_with_its_own_etag(int start, int length)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}/byte-range?start={start}&length={length}");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal($"{stored.BlobId}-{start}-{length}", answer.Headers.NonValidated["ETag"].ToString());
        Assert.False(answer.Content.Headers.NonValidated.Contains("Content-Range"));
        Assert.Equal(
            Blob.AsSpan(start, length).ToArray(), await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("start=0&length=0")]
    [InlineData("start=1&length=30000")]
    [InlineData("start=30001&length=1")]
    [InlineData("start=18446744073709551615&length=18446744073709551615")]
    public async Task An_empty_or_out_of_bounds_range_returns_400(string query)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}/byte-range?{query}");
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, "INVALID_BYTE_RANGE");
    }

    [Theory]
    [InlineData("start=0")]
    [InlineData("length=1")]
    [InlineData("start=-1&length=1")]
    [InlineData("start=0&length=1&length=2")]
    public async Task A_malformed_query_returns_400_in_plain_text(string query)
    {
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{new string('A', 43)}/byte-range?{query}");
        Assert.Equal((HttpStatusCode.BadRequest, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
    }

    [Fact]
    public async Task A_stream_has_a_content_length_and_the_streaming_header()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1alpha/blobs/{stored.BlobId}/stream");
        Assert.Equal("true", answer.Headers.NonValidated["x-walrus-streaming"].ToString());
        Assert.Equal(stored.BlobId.ToString(), answer.Headers.NonValidated["ETag"].ToString());
        Assert.Equal(Blob.Length, answer.Content.Headers.ContentLength);
        Assert.Equal(Blob, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("/v1/blobs/{0}/byte-range?start=0&length=1")]
    [InlineData("/v1alpha/blobs/{0}/stream")]
    public async Task An_unknown_blob_returns_404(string path)
    {
        using HttpResponseMessage answer = await GetAsync(path.Replace("{0}", new string('A', 43), StringComparison.Ordinal));
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.NotFound, "BLOB_NOT_FOUND");
    }

    private Task<HttpResponseMessage> GetAsync(string path) =>
        fixture.Http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
}
