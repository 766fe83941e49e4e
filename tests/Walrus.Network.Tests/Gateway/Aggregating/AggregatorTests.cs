using System.Net;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Aggregating;

[Collection(GatewayCollection.Name)]
public sealed class AggregatorTests(GatewayFixture fixture)
{
    private static readonly byte[] Blob = GatewayFixture.Bytes(1, 50_000);

    [Fact]
    public async Task A_blob_is_returned_with_the_documented_headers()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(stored.BlobId.ToString(), answer.Headers.NonValidated["ETag"].ToString());
        Assert.Equal("public, max-age=86400, stale-while-revalidate=3600", answer.Headers.NonValidated["Cache-Control"].ToString());
        Assert.Equal("nosniff", answer.Headers.NonValidated["X-Content-Type-Options"].ToString());
        Assert.Equal("*", answer.Headers.NonValidated["Access-Control-Allow-Origin"].ToString());
        Assert.Equal(Blob.Length, answer.Content.Headers.ContentLength);
        Assert.Equal(Blob, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Head_returns_the_headers_without_a_body()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Head, $"/v1/blobs/{stored.BlobId}");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(Blob.Length, answer.Content.Headers.ContentLength);
        Assert.Empty(await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("bytes=0-0", 0, 1)]
    [InlineData("bytes=100-30099", 100, 30_000)]
    [InlineData("bytes=49999-", 49_999, 1)]
    [InlineData("bytes=-7", 49_993, 7)]
    public async Task A_single_range_returns_partial_content(string range, int start, int length)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}", ("Range", range));
        Assert.Equal(HttpStatusCode.PartialContent, answer.StatusCode);
        Assert.Equal($"bytes {start}-{start + length - 1}/{Blob.Length}", answer.Content.Headers.NonValidated["Content-Range"].ToString());
        Assert.Equal(length, answer.Content.Headers.ContentLength);
        Assert.Equal(
            Blob.AsSpan(start, length).ToArray(), await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("bytes=50000-")]
    [InlineData("bytes=-0")]
    public async Task An_unsatisfiable_range_returns_416(string range)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}", ("Range", range));
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.RequestedRangeNotSatisfiable, "INVALID_BYTE_RANGE");
        Assert.Equal($"bytes */{Blob.Length}", answer.Content.Headers.NonValidated["Content-Range"].ToString());
    }

    [Theory]
    [InlineData("pages=1-2", null)]
    [InlineData("bytes=5-2", null)]
    [InlineData("bytes=0-1,4-5", null)]
    [InlineData("bytes=0-1", "\"another\"")]
    public async Task Invalid_stale_or_multiple_ranges_return_the_whole_blob(string range, string? ifRange)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}", ("Range", range), ("If-Range", ifRange));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(Blob, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Every_cacheable_response_has_the_caching_headers()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        (HttpMethod Method, string Header, string? Value, HttpStatusCode Code)[] requests =
        [
            (HttpMethod.Get, "Range", null, HttpStatusCode.OK),
            (HttpMethod.Head, "Range", null, HttpStatusCode.OK),
            (HttpMethod.Get, "Range", "bytes=0-0", HttpStatusCode.PartialContent),
            (HttpMethod.Get, "If-None-Match", "*", HttpStatusCode.NotModified),
        ];
        foreach ((HttpMethod method, string header, string? value, HttpStatusCode code) in requests)
        {
            using HttpResponseMessage answer = await SendAsync(method, $"/v1/blobs/{stored.BlobId}", (header, value));
            Assert.Equal(code, answer.StatusCode);
            Assert.Equal(stored.BlobId.ToString(), answer.Headers.NonValidated["ETag"].ToString());
            Assert.Equal("public, max-age=86400, stale-while-revalidate=3600", answer.Headers.NonValidated["Cache-Control"].ToString());
            Assert.Equal("bytes", answer.Headers.NonValidated["Accept-Ranges"].ToString());
        }
    }

    [Fact]
    public async Task An_unknown_blob_returns_404_even_if_the_etag_matches()
    {
        string unknown = new('A', 43);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{unknown}", ("If-None-Match", unknown));
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.NotFound, "BLOB_NOT_FOUND");
        Assert.Equal("no-store", answer.Headers.NonValidated["Cache-Control"].ToString());
        Assert.False(answer.Headers.NonValidated.Contains("ETag"));
    }

    [Theory]
    [InlineData(null, HttpStatusCode.OK)]
    [InlineData("*", HttpStatusCode.OK)]
    [InlineData("\"another\"", HttpStatusCode.PreconditionFailed)]
    public async Task A_read_honors_the_If_Match_header(string? ifMatch, HttpStatusCode code)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}", ("If-Match", ifMatch ?? $"\"{stored.BlobId}\""));
        Assert.Equal(code, answer.StatusCode);
    }

    [Fact]
    public async Task An_unchanged_blob_returns_304_however_the_etag_is_quoted()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        foreach (string tag in
            (string[])[$"{stored.BlobId}", $"\"{stored.BlobId}\"", $"W/\"{stored.BlobId}\"", $"\"x\", \"{stored.BlobId}\""])
        {
            using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}", ("If-None-Match", tag));
            Assert.Equal(HttpStatusCode.NotModified, answer.StatusCode);
        }
    }

    [Theory]
    [InlineData("Accept", "image/png", "image/png")]
    [InlineData("Accept", "*/*", "application/octet-stream")]
    [InlineData("Accept", "text/plain; x=ü", "application/octet-stream")]
    [InlineData("X-Other", "1", "application/octet-stream")]
    public async Task The_content_type_follows_a_valid_Accept_header(string header, string value, string expected)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}", (header, value));
        Assert.Equal(expected, answer.Content.Headers.ContentType?.ToString());
        // A shared cache must not serve this response to a client that requests another content type.
        Assert.Contains("accept, content-type", answer.Headers.NonValidated["Vary"]);
    }

    [Theory]
    [InlineData("GET", "image/gif")]
    [InlineData("HEAD", "application/octet-stream")]
    public async Task The_content_type_of_a_get_request_is_echoed(string method, string expected)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpRequestMessage request = new(new HttpMethod(method), $"/v1/blobs/{stored.BlobId}") { Content = new ByteArrayContent([]) };
        request.Content.Headers.ContentType = new("image/gif");
        using HttpResponseMessage answer = await fixture.Socket.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(expected, answer.Content.Headers.ContentType?.ToString());
    }

    [Fact]
    public async Task An_unknown_blob_returns_404()
    {
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{new string('A', 43)}");
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.NotFound, "BLOB_NOT_FOUND");
    }

    [Theory]
    [InlineData("/v1/blobs/not-a-blob-id")]
    [InlineData("/v1/blobs/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB")]
    [InlineData("/v1/blobs/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA?strict_consistency_check=yes")]
    [InlineData("/v1/blobs/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA?skip_consistency_check=true&skip_consistency_check=true")]
    public async Task A_malformed_id_or_query_returns_400_in_plain_text(string path)
    {
        using HttpResponseMessage answer = await GetAsync(path);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Equal("text/plain", answer.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Conflicting_consistency_checks_return_400()
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer =
            await GetAsync($"/v1/blobs/{stored.BlobId}?strict_consistency_check=true&skip_consistency_check=true");
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, "INVALID_CONSISTENCY_CHECK");
    }

    [Theory]
    [InlineData("strict_consistency_check=true")]
    [InlineData("skip_consistency_check=true")]
    [InlineData("strict_consistency_check=false&skip_consistency_check=false")]
    [InlineData("v=2&v=3&fbclid=IwAR0")]
    public async Task Consistency_flags_and_unknown_parameters_do_not_prevent_a_read(string query)
    {
        StoredBlob stored = await fixture.Network.Client.StoreAsync(Blob);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{stored.BlobId}?{query}");
        Assert.Equal(Blob, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    private Task<HttpResponseMessage> GetAsync(string path, params (string Name, string? Value)[] headers) =>
        SendAsync(HttpMethod.Get, path, headers);

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, params (string Name, string? Value)[] headers)
    {
        using HttpRequestMessage request = new(method, path);
        foreach ((string name, string? value) in headers)
        {
            if (value is not null)
                request.Headers.TryAddWithoutValidation(name, value);
        }

        return await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
    }
}
