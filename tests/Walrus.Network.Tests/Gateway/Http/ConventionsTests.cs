using System.Net;
using System.Net.Http.Headers;
using Walrus.Client.Http;
using Walrus.Gateway;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Http;

/// <summary>Tests the conventions that all gateway routes share (HTTP API 2, 3).</summary>
[Collection(GatewayCollection.Name)]
public sealed class ConventionsTests(GatewayFixture fixture)
{
    private const string UnknownBlob = "/v1/blobs/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_status_route_returns_OK()
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, "/status");
        Assert.Equal((HttpStatusCode.OK, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        Assert.Equal("OK", await answer.Content.ReadAsStringAsync(Test));
    }

    [Theory]
    [InlineData("/status", 200)]
    [InlineData(UnknownBlob, 404)]
    [InlineData("/v1/blobs/x", 400)]
    [InlineData("/v2", 404)]
    public async Task Every_response_allows_cross_origin_reads(string path, int code)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, path, ("Origin", "https://example.org"));
        Assert.Equal(code, (int)answer.StatusCode);
        Assert.Equal("*", Header(answer, "Access-Control-Allow-Origin"));
        Assert.Equal("origin, access-control-request-method, access-control-request-headers", Header(answer, "Vary"));
        foreach (string name in new[] { "ETag", "Content-Range", "X-Quilt-Patch-Identifier", "Retry-After" })
            Assert.Contains(name, Header(answer, "Access-Control-Expose-Headers"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1/blobs")]
    [InlineData(UnknownBlob)]
    [InlineData("/anything/at/all")]
    public async Task Options_succeeds_on_every_path(string path)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Options, path, ("Access-Control-Request-Headers", "authorization"));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Empty(await answer.Content.ReadAsByteArrayAsync(Test));
        Assert.Equal(
            ("*", "authorization", "86400"),
            (Header(answer, "Access-Control-Allow-Methods"), Header(answer, "Access-Control-Allow-Headers"),
                Header(answer, "Access-Control-Max-Age")));
    }

    [Fact]
    public async Task Head_matches_get_without_a_body_on_every_read_route()
    {
        StoredBlob blob = await fixture.Network.Client.StoreAsync(GatewayFixture.Bytes(100, 3_000), epochs: 5);
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [("a", [1, 2, 3])], query: "?epochs=5");
        string[] paths =
        [
            $"/v1/blobs/{blob.BlobId}", $"/v1/blobs/by-object-id/{blob.Object}",
            $"/v1/blobs/{blob.BlobId}/byte-range?start=1&length=2", $"/v1alpha/blobs/{blob.BlobId}/stream",
            $"/v1alpha/blobs/concat?ids={blob.BlobId}", $"/v1/blobs/by-quilt-patch-id/{quilt.Patches["a"]}",
            $"/v1/blobs/by-quilt-id/{quilt.Id}/a", $"/v1/quilts/{quilt.Id}/patches", UnknownBlob,
        ];
        foreach (string path in paths)
        {
            using HttpResponseMessage get = await SendAsync(HttpMethod.Get, path), head = await SendAsync(HttpMethod.Head, path);
            Assert.Equal(Described(get), Described(head));
            Assert.Empty(await head.Content.ReadAsByteArrayAsync(Test));
        }

        static (HttpStatusCode, string?, string?, string?) Described(HttpResponseMessage answer) =>
            (answer.StatusCode, Header(answer, "ETag"), answer.Content.Headers.ContentType?.ToString(),
                answer.Content.Headers.NonValidated.TryGetValues("Content-Length", out HeaderStringValues length)
                    ? length.ToString()
                    : null);
    }

    [Fact]
    public async Task Requests_over_the_concurrency_limit_return_429_with_Retry_After()
    {
        await using SocketGateway full = await SocketGateway.StartAsync(
            fixture.Network,
            static options => options with { Limits = new GatewayLimits { Uploads = 0 }, Reading = new ReadingOptions { Reads = 0 } });
        foreach ((HttpMethod method, string path, string service) in
            ((HttpMethod, string, string)[])[(HttpMethod.Get, UnknownBlob, "aggregator"), (HttpMethod.Put, "/v1/blobs", "publisher")])
        {
            using HttpRequestMessage request = new(method, path);
            using HttpResponseMessage answer = await full.Http.SendAsync(request, Test);
            Assert.Equal((HttpStatusCode.TooManyRequests, "5"), (answer.StatusCode, Header(answer, "Retry-After")));
            Assert.Equal(
                $"the {service} is receiving too many requests; please try again later", await answer.Content.ReadAsStringAsync(Test));
        }
    }

    [Theory]
    [InlineData("/v1/blobs/x", "MALFORMED_REQUEST")]
    [InlineData($"{UnknownBlob}?skip_consistency_check=blue", "MALFORMED_REQUEST")]
    [InlineData("/v2", "NOT_FOUND")]
    public async Task Errors_are_returned_as_json_if_the_client_accepts_json(string path, string reason)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, path, ("Accept", "application/json, text/plain, */*"));
        Assert.True(
            ErrorEnvelope.TryParse(await answer.Content.ReadAsByteArrayAsync(Test), (int)answer.StatusCode, out ErrorEnvelope? error));
        Assert.Equal((reason, ErrorDomains.Daemon), (error.Reason, error.Domain));
    }

    [Theory]
    [InlineData($"{UnknownBlob}?skip_consistency_check=%1b%5b2J", @"\u001b[2J")]
    [InlineData($"{UnknownBlob}?skip_consistency_check=%0aroot%0d%e2%80%ae", @"\nroot\r\u202e")]
    public async Task Control_characters_from_the_request_are_escaped_in_error_messages(string path, string shown)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, path);
        string said = await answer.Content.ReadAsStringAsync(Test);
        Assert.DoesNotContain(said, static character => char.IsControl(character) || character == '\u202e');
        Assert.Contains(shown, said, StringComparison.Ordinal);
    }

    private static string? Header(HttpResponseMessage answer, string name) =>
        answer.Headers.NonValidated.TryGetValues(name, out HeaderStringValues values) ? values.ToString() : null;

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(method, path);
        foreach ((string name, string value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        return await fixture.Socket.Http.SendAsync(request, Test);
    }
}
