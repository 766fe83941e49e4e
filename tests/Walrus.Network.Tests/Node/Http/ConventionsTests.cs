using System.Net.Http.Headers;
using Walrus.Core.Identifiers;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests the conventions of all storage-node routes: text formats, errors, HEAD and CORS (HTTP API 1 to 3).</summary>
[Collection(NodeCollection.Name)]
public sealed class ConventionsTests(NodeFixture fixture)
{
    private string Blob => $"/v1/blobs/{fixture.Old.Id}";

    private string Sliver => NodeApi.Sliver(fixture.Old.Id, fixture.PairOf(fixture.Member, fixture.Old), Axis.Primary);

    [Theory]
    [InlineData("GET", "/v1/health")]
    [InlineData("GET", "/v1/blobs/no-id/status")]
    [InlineData("GET", "/v1/nothing")]
    [InlineData("DELETE", "/v1/health")]
    public async Task Every_response_has_CORS_headers_for_any_origin(string method, string path)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer answer = await api.SendAsync(new HttpMethod(method), path);
        Assert.Equal("*", answer.Headers["Access-Control-Allow-Origin"]);
        Assert.Equal("origin, access-control-request-method, access-control-request-headers", answer.Headers["Vary"]);
    }

    [Theory]
    [InlineData("/v1/health")]
    [InlineData("/v1/migrate/sync_shard")]
    [InlineData("/no/such/path")]
    public async Task OPTIONS_requests_succeed_on_every_path_without_a_max_age_header(string path)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer answer = await api.SendAsync(HttpMethod.Options, path, headers: [("Access-Control-Request-Headers", "authorization")]);
        Assert.Equal((200, 0L, ""), (answer.Code, answer.Length, answer.Text));
        Assert.Equal(
            ("*", "authorization"), (answer.Headers["Access-Control-Allow-Methods"], answer.Headers["Access-Control-Allow-Headers"]));
        Assert.DoesNotContain("Access-Control-Max-Age", answer.Headers.Keys);
    }

    [Fact]
    public async Task Head_returns_the_same_headers_as_get_without_a_body()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        string[] paths =
        [
            $"{Blob}/metadata", $"{Blob}/metadata/status", Sliver, $"{Sliver}/status", $"{Blob}/status",
            $"{Blob}/recoverySymbols?targetSliver=7&targetType=primary",
            $"{Blob}/decodingSymbols?targetSlivers=1&targetType=primary", $"{Blob}/confirmation/permanent", "/v1/blobs/no-id/metadata",
        ];
        foreach (string path in paths)
        {
            NodeAnswer get = await api.GetAsync(path), head = await api.SendAsync(HttpMethod.Head, path);
            Assert.Equal((get.Code, get.ContentType, get.Body.LongLength, 0), (head.Code, head.ContentType, head.Length, head.Body.Length));
        }
    }

    [Theory]
    [InlineData("GET", "/v1/blobs/short/metadata", "the blob id is not 43 characters of URL-safe base64")]
    [InlineData(
        "GET", "/v1/blobs/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB/status", "the blob id is not 43 characters of URL-safe base64")]
    [InlineData("GET", "{0}/slivers/seven/primary", "the sliver pair index is not a 16-bit number")]
    [InlineData("GET", "{0}/slivers/1/Primary", "the sliver type is neither primary nor secondary")]
    [InlineData("GET", "{0}/confirmation/deletable/7", "the object id is not 0x and hexadecimal digits")]
    public async Task A_malformed_path_is_rejected_in_plain_text(string method, string path, string reason)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer answer = await api.SendAsync(new HttpMethod(method), path.Replace("{0}", Blob, StringComparison.Ordinal));
        answer.AssertPlainText(400, $"Invalid URL: {reason}");
    }

    [Theory]
    [InlineData("GET", "/v1/health?detailed=maybe", "detailed is neither true nor false")]
    [InlineData("GET", "/v1/health?detailed=true&detailed=true", "duplicate field detailed")]
    [InlineData("PUT", "{0}/metadata?pending=yes", "pending is neither true nor false")]
    [InlineData("PUT", "{0}/slivers/1/primary?pending=", "pending is neither true nor false")]
    [InlineData("GET", "{0}/confirmation/permanent?wait_for_registration=true&wait_millis=-1", "wait_millis is not a whole number")]
    [InlineData("GET", "{0}/recoverySymbols", "expected id, or targetSliver with targetType")]
    [InlineData("GET", "{0}/recoverySymbols?id=7", "id is not two indices joined by a hyphen")]
    [InlineData("GET", "{0}/decodingSymbols?targetSlivers=1", "missing field targetType")]
    public async Task A_malformed_query_is_rejected_in_plain_text(string method, string path, string reason)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer answer = await api.SendAsync(new HttpMethod(method), path.Replace("{0}", Blob, StringComparison.Ordinal));
        answer.AssertPlainText(400, $"Failed to deserialize query string: {reason}");
    }

    [Fact]
    public async Task Unknown_paths_and_unsupported_methods_get_empty_responses()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer unknown = await api.GetAsync("/v1/nothing");
        Assert.Equal((404, ""), (unknown.Code, unknown.Text));
        NodeAnswer other = await api.SendAsync(HttpMethod.Delete, $"{Blob}/metadata");
        Assert.Equal((405, ""), (other.Code, other.Text));
        Assert.Equal(["GET", "HEAD", "PUT"], other.Headers["Allow"].Split(", ").Order());
    }

    [Fact]
    public async Task A_short_object_id_is_padded()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync($"{Blob}/confirmation/deletable/0x7A")).AssertRefused(
            400, "FAILED_PRECONDITION", "NOT_REGISTERED",
            $"blob {fixture.Old.Id} is not registered as the deletable object 0x{new string('0', 62)}7a");
    }

    [Theory]
    [InlineData("metadata")]
    [InlineData("recoverySymbols?targetSliver=7&targetType=primary")]
    [InlineData("decodingSymbols?targetSlivers=1&targetType=primary")]
    public async Task Binary_responses_have_the_octet_stream_content_type(string route)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer answer = await api.GetAsync($"{Blob}/{route}");
        Assert.Equal(
            (200, new MediaTypeHeaderValue("application/octet-stream"), answer.Body.LongLength),
            (answer.Code, answer.ContentType, answer.Length));
    }
}
