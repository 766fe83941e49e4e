using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Walrus.Core.Parameters;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Resuming;

/// <summary>Tests each server requirement of draft-ietf-httpbis-resumable-upload that a client can observe.</summary>
[Collection(GatewayCollection.Name)]
public sealed class UploadProtocolTests(GatewayFixture fixture)
{
    private static readonly byte[] Bytes = GatewayFixture.Bytes(84, 1_000);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_options_request_returns_the_upload_limits()
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Options, new Uri("/v1/blobs", UriKind.Relative));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal($"max-size={new RedStuffParameters(10).MaxBlobSize}, max-age=600", Header(answer, "Upload-Limit"));
        using HttpResponseMessage other = await SendAsync(HttpMethod.Options, new Uri("/v1/quilts", UriKind.Relative));
        Assert.Null(Header(other, "Upload-Limit"));
    }

    [Theory]
    [InlineData("http://gateway.test/v1/blobs?epochs=5")]
    [InlineData("https://proxy.test/below/a/path/v1/blobs?epochs=5")]
    public async Task The_location_works_with_and_without_a_proxy_path_prefix(string sentTo)
    {
        using HttpResponseMessage begun = await BeginAsync([]);
        Assert.StartsWith("max-size=", Header(begun, "Upload-Limit"), StringComparison.Ordinal);
        Uri upload = new(new Uri(sentTo), begun.Headers.Location!);
        Assert.StartsWith(sentTo.Split('?')[0], upload.ToString(), StringComparison.Ordinal);
        // A proxy strips its own path prefix.
        using HttpResponseMessage state = await SendAsync(HttpMethod.Head, new Uri($"/v1/blobs{upload.Query}", UriKind.Relative));
        Assert.Equal((HttpStatusCode.NoContent, "0"), (state.StatusCode, Header(state, "Upload-Offset")));
    }

    [Fact]
    public async Task An_upload_is_reachable_by_the_appended_location_and_by_its_path()
    {
        using HttpResponseMessage begun = await BeginAsync(Bytes[..10]);
        string gateway = fixture.Http.BaseAddress!.ToString().TrimEnd('/');
        foreach (string address in
            (string[])[$"{gateway}{begun.Headers.Location}", $"{gateway}/v1/uploads/{begun.Headers.Location!.ToString().Split('=')[1]}"])
        {
            using HttpResponseMessage state = await SendAsync(HttpMethod.Head, new Uri(address));
            Assert.Equal("10", Header(state, "Upload-Offset"));
        }

        // This is the URL that `curl -T video.mp4` sends.
        using HttpResponseMessage part =
            await AppendAsync(new Uri($"{gateway}/video.mp4{begun.Headers.Location}"), Bytes[10..30], 10, "?0");
        Assert.Equal("30", Header(part, "Upload-Offset"));
    }

    [Theory]
    [InlineData("HEAD")]
    [InlineData("GET")]
    public async Task The_upload_state_has_all_progress_headers_and_is_not_cacheable(string method)
    {
        using HttpResponseMessage begun = await BeginAsync(Bytes[..600], ("Upload-Length", "1000"));
        using HttpResponseMessage state = await SendAsync(new HttpMethod(method), begun.Headers.Location!);
        Assert.Equal(
            ("600", "?0", "1000", "no-store"),
            (Header(state, "Upload-Offset"), Header(state, "Upload-Complete"),
                Header(state, "Upload-Length"), Header(state, "Cache-Control")));
        Assert.Matches("^max-size=[0-9]+, max-age=86[0-9]{3}$", Header(state, "Upload-Limit"));
    }

    [Fact]
    public async Task A_wrong_offset_returns_409_with_the_expected_offset()
    {
        using HttpResponseMessage begun = await BeginAsync(Bytes[..600]);
        using HttpResponseMessage conflict = await AppendAsync(begun.Headers.Location!, Bytes[700..], 700, "?1");
        Assert.Equal(
            (HttpStatusCode.Conflict, "600", "?0"),
            (conflict.StatusCode, Header(conflict, "Upload-Offset"), Header(conflict, "Upload-Complete")));
        Assert.Equal("mismatching-upload-offset", await ProblemAsync(conflict));
    }

    [Theory]
    [InlineData("900", "?0", null)]
    [InlineData("900", "?1", "900")]
    [InlineData("1000", "?1", null)]
    public async Task Inconsistent_lengths_are_rejected(string later, string complete, string? first)
    {
        using HttpResponseMessage begun = await BeginAsync(Bytes[..600], ("Upload-Length", first ?? "1000"));
        using HttpResponseMessage refused =
            await AppendAsync(begun.Headers.Location!, Bytes[600..800], 600, complete, ("Upload-Length", later));
        Assert.Equal((HttpStatusCode.BadRequest, "?0"), (refused.StatusCode, Header(refused, "Upload-Complete")));
        Assert.Equal("inconsistent-upload-length", await ProblemAsync(refused));
        using HttpResponseMessage state = await SendAsync(HttpMethod.Head, begun.Headers.Location!);
        Assert.Equal("600", Header(state, "Upload-Offset"));
    }

    [Fact]
    public async Task Sending_more_than_the_declared_length_cancels_the_upload()
    {
        using HttpResponseMessage begun = await BeginAsync(Bytes[..600], ("Upload-Length", "700"));
        using HttpResponseMessage refused = await AppendAsync(begun.Headers.Location!, Bytes[600..], 600, "?0");
        Assert.Equal((HttpStatusCode.BadRequest, "inconsistent-upload-length"), (refused.StatusCode, await ProblemAsync(refused)));
        using HttpResponseMessage gone = await SendAsync(HttpMethod.Head, begun.Headers.Location!);
        Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
        using HttpResponseMessage atOnce = await SendAsync(
            HttpMethod.Put, new Uri("/v1/blobs", UriKind.Relative), new ByteArrayContent(Bytes),
            ("Upload-Complete", "?0"), ("Upload-Length", "10"));
        Assert.Equal(HttpStatusCode.BadRequest, atOnce.StatusCode);
    }

    [Theory]
    [InlineData("yes", HttpStatusCode.OK)]
    [InlineData("?2", HttpStatusCode.OK)]
    [InlineData("?1", HttpStatusCode.OK)]
    [InlineData("?0;note=1", HttpStatusCode.Created)]
    public async Task Malformed_headers_are_ignored(string complete, HttpStatusCode status)
    {
        using HttpResponseMessage answer = await SendAsync(
            HttpMethod.Put, new Uri("/v1/blobs?epochs=5", UriKind.Relative), new ByteArrayContent(Bytes[..7]),
            ("Upload-Complete", complete), ("Upload-Length", "seven"));
        Assert.Equal(status, answer.StatusCode);
        Assert.Null(Header(answer, "Upload-Length"));
    }

    [Fact]
    public async Task An_upload_is_marked_as_complete_even_if_storing_it_is_rejected()
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"{(await fixture.Network.Client.StoreAsync(Bytes)).BlobId}\n", Test);
        using HttpResponseMessage begun = await BeginAsync(Bytes[..600]);
        await using SocketGateway blocking = await SocketGateway.StartAsync(
            fixture.Network, options => options with { Reading = options.Reading with { Blocklist = file } });
        using HttpRequestMessage last =
            Request(HttpMethod.Patch, begun.Headers.Location!, Part(Bytes[600..]), ("Upload-Offset", "600"), ("Upload-Complete", "?1"));
        using HttpResponseMessage refused = await blocking.Http.SendAsync(last, Test);
        Assert.Equal((HttpStatusCode.UnavailableForLegalReasons, "?1"), (refused.StatusCode, Header(refused, "Upload-Complete")));
        File.Delete(file);
    }

    private Task<HttpResponseMessage> BeginAsync(byte[] first, params (string Name, string Value)[] headers) =>
        SendAsync(
            HttpMethod.Put, new Uri("/v1/blobs?epochs=5", UriKind.Relative),
            new ByteArrayContent(first), [("Upload-Complete", "?0"), .. headers]);

    private Task<HttpResponseMessage> AppendAsync(
        Uri upload, byte[] part, long offset, string complete, params (string Name, string Value)[] headers) =>
        SendAsync(HttpMethod.Patch, upload, Part(part), [("Upload-Offset", $"{offset}"), ("Upload-Complete", complete), .. headers]);

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, Uri address, HttpContent? content = null, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = Request(method, address, content, headers);
        return await fixture.Http.SendAsync(request, Test);
    }

    private static HttpRequestMessage Request(
        HttpMethod method, Uri address, HttpContent? content, params (string Name, string Value)[] headers)
    {
        HttpRequestMessage request = new(method, address) { Content = content };
        foreach ((string name, string value) in headers)
            Assert.True(request.Headers.TryAddWithoutValidation(name, value));
        return request;
    }

    private static ByteArrayContent Part(byte[] bytes) =>
        new(bytes) { Headers = { ContentType = new MediaTypeHeaderValue("application/partial-upload") } };

    private static string? Header(HttpResponseMessage answer, string name) =>
        answer.Headers.NonValidated.TryGetValues(name, out HeaderStringValues values) ? values.ToString() : null;

    private static async Task<string> ProblemAsync(HttpResponseMessage answer)
    {
        Assert.Equal("application/problem+json", answer.Content.Headers.ContentType?.MediaType);
        using JsonDocument problem = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(Test));
        return problem.RootElement.GetProperty("type").GetString()!.Split("http-problem-types#")[1];
    }
}
