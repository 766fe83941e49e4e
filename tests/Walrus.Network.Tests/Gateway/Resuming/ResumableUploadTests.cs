using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Gateway;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Resuming;

/// <summary>Tests uploads that resume after a lost connection, a client crash or a gateway restart.</summary>
[Collection(GatewayCollection.Name)]
public sealed class ResumableUploadTests(GatewayFixture fixture)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private HttpClient Http => fixture.Socket.Http;

    [Fact]
    public async Task Parts_are_combined_into_one_blob_and_the_last_part_returns_the_store_result()
    {
        byte[] bytes = GatewayFixture.Bytes(80, 5_000);
        Uri upload = await BeginAsync(bytes[..1_000], $"{bytes.Length}");
        using HttpResponseMessage middle = await AppendAsync(upload, bytes[1_000..3_000], 1_000, isLast: false);
        Assert.Equal(
            (HttpStatusCode.NoContent, "3000", "?0"),
            (middle.StatusCode, Header(middle, "Upload-Offset"), Header(middle, "Upload-Complete")));
        string answer = await StoredAsync(await AppendAsync(upload, bytes[3_000..], 3_000, isLast: true));
        Assert.Equal(bytes, await fixture.Network.Client.ReadAsync(BlobOf(answer)));
        // A client that missed the response gets the same response again.
        Assert.Equal(answer, await StoredAsync(await AppendAsync(upload, [], bytes.Length, isLast: true)));
        using HttpResponseMessage state = await HeadAsync(upload);
        Assert.Equal(("5000", "?1"), (Header(state, "Upload-Offset"), Header(state, "Upload-Complete")));
    }

    [Fact]
    public async Task A_reconnecting_client_replaces_its_lost_connection()
    {
        byte[] bytes = GatewayFixture.Bytes(81, 3_000);
        SpoolSpace space = fixture.Network.Services(0).GetRequiredService<SpoolSpace>();
        Uri upload = await BeginAsync([], length: null);
        long before = space.DiskInUse;
        using PausingContent half = new(bytes[..1_500]);
        Task<HttpResponseMessage> lost = AppendAsync(upload, half, 0, isLast: true);
        await Until("the bytes are spooled", () => space.DiskInUse == before + 1_500);
        using HttpResponseMessage state = await HeadAsync(upload);
        Assert.Equal("1500", Header(state, "Upload-Offset"));
        half.GoOn();
        await Assert.ThrowsAnyAsync<HttpRequestException>(() => lost);
        Assert.Equal(
            bytes,
            await fixture.Network.Client.ReadAsync(
                BlobOf(await StoredAsync(await AppendAsync(upload, bytes[1_500..], 1_500, isLast: true)))));
    }

    [Fact]
    public async Task An_upload_resumes_after_a_gateway_restart()
    {
        byte[] bytes = GatewayFixture.Bytes(82, 2_000);
        Uri upload = await BeginAsync(bytes[..700], length: null);
        await using SocketGateway restarted = await SocketGateway.StartAsync(fixture.Network);
        using HttpRequestMessage ask = new(HttpMethod.Head, upload);
        using HttpResponseMessage state = await restarted.Http.SendAsync(ask, Test);
        Assert.Equal(("700", "?0"), (Header(state, "Upload-Offset"), Header(state, "Upload-Complete")));
        string answer =
            await StoredAsync(await restarted.Http.SendAsync(Part(upload, new ByteArrayContent(bytes[700..]), 700, isLast: true), Test));
        Assert.Equal(bytes, await fixture.Network.Client.ReadAsync(BlobOf(answer)));
    }

    [Fact]
    public async Task Parts_with_a_wrong_offset_length_or_content_type_are_rejected()
    {
        Uri upload = await BeginAsync([1, 2, 3], "5");
        using HttpResponseMessage gap = await AppendAsync(upload, [9], 4, isLast: false);
        Assert.Equal(HttpStatusCode.Conflict, gap.StatusCode);
        using JsonDocument problem = JsonDocument.Parse(await gap.Content.ReadAsStringAsync(Test));
        Assert.Equal(
            (3, 4),
            (problem.RootElement.GetProperty("expected-offset").GetInt32(), problem.RootElement.GetProperty("provided-offset").GetInt32()));
        using HttpResponseMessage tooShort = await AppendAsync(upload, [4], 3, isLast: true);
        Assert.Equal(HttpStatusCode.BadRequest, tooShort.StatusCode);
        using HttpResponseMessage tooLong = await AppendAsync(upload, [4, 5, 6], 3, isLast: true);
        Assert.Equal(HttpStatusCode.BadRequest, tooLong.StatusCode);
        using HttpRequestMessage untyped = new(HttpMethod.Patch, upload) { Content = new ByteArrayContent([1]) };
        using HttpResponseMessage refused = await Http.SendAsync(untyped, Test);
        Assert.Equal(HttpStatusCode.UnsupportedMediaType, refused.StatusCode);
    }

    [Fact]
    public async Task Canceling_an_upload_deletes_its_files()
    {
        SpoolSpace space = fixture.Network.Services(0).GetRequiredService<SpoolSpace>();
        long before = space.DiskInUse;
        Uri upload = await BeginAsync(new byte[1_000], length: null);
        Assert.Equal(before + 1_000, space.DiskInUse);
        using HttpResponseMessage cancelled = await Http.DeleteAsync(upload, Test);
        Assert.Equal((HttpStatusCode.NoContent, before), (cancelled.StatusCode, space.DiskInUse));
        using HttpResponseMessage gone = await HeadAsync(upload);
        Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
        Assert.DoesNotContain(Directory.GetFiles(Path.Combine(space.Folder, "uploads")), file =>
            file.Contains(upload.ToString().Split('=')[^1], StringComparison.Ordinal));
    }

    private async Task<Uri> BeginAsync(byte[] bytes, string? length)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/blobs?epochs=5") { Content = new ByteArrayContent(bytes) };
        request.Headers.Add("Upload-Complete", "?0");
        if (length is not null)
            request.Headers.Add("Upload-Length", length);
        using HttpResponseMessage begun = await Http.SendAsync(request, Test);
        Assert.Equal((HttpStatusCode.Created, $"{bytes.Length}"), (begun.StatusCode, Header(begun, "Upload-Offset")));
        return begun.Headers.Location!;
    }

    private Task<HttpResponseMessage> AppendAsync(Uri upload, byte[] bytes, long offset, bool isLast) =>
        AppendAsync(upload, new ByteArrayContent(bytes), offset, isLast);

    private Task<HttpResponseMessage> AppendAsync(Uri upload, HttpContent part, long offset, bool isLast) =>
        Http.SendAsync(Part(upload, part, offset, isLast), Test);

    private Task<HttpResponseMessage> HeadAsync(Uri upload) => Http.SendAsync(new HttpRequestMessage(HttpMethod.Head, upload), Test);

    private static HttpRequestMessage Part(Uri upload, HttpContent part, long offset, bool isLast)
    {
        part.Headers.ContentType = new MediaTypeHeaderValue("application/partial-upload");
        return new HttpRequestMessage(HttpMethod.Patch, upload)
        {
            Content = part,
            Headers = { { "Upload-Offset", $"{offset}" }, { "Upload-Complete", isLast ? "?1" : "?0" } },
        };
    }

    private static async Task<string> StoredAsync(HttpResponseMessage answer)
    {
        string body = await answer.Content.ReadAsStringAsync(Test);
        Assert.True(answer.StatusCode == HttpStatusCode.OK, body);
        return body;
    }

    private static BlobId BlobOf(string answer)
    {
        using JsonDocument json = JsonDocument.Parse(answer);
        return BlobId.Parse(json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!);
    }

    private static string? Header(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out IEnumerable<string>? values) ? values.Single() : null;
}
