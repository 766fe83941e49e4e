using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Resuming;
using Walrus.Network.Support.Gateway;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Resuming;

/// <summary>Tests that an upload can be continued through either of two gateways behind a load balancer.</summary>
[Collection(GatewayCollection.Name)]
public sealed class UploadForwarderTests(GatewayFixture fixture) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-").FullName;
    private readonly Dictionary<string, Uri> _gateways = [];
    private SocketGateway _first = null!;
    private SocketGateway _second = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => (_first, _second) = (await StartAsync("first"), await StartAsync("second"));

    [Fact]
    public async Task Parts_can_be_sent_to_any_gateway()
    {
        byte[] bytes = GatewayFixture.Bytes(86, 1_500_000);
        Uri upload = await BeginAsync();
        using HttpResponseMessage middle = await AppendAsync(_second, upload, bytes[..500_000], 0, isLast: false);
        Assert.Equal((HttpStatusCode.NoContent, "500000"), (middle.StatusCode, Header(middle, "Upload-Offset")));
        using HttpResponseMessage conflict = await AppendAsync(_second, upload, bytes, 0, isLast: true);
        Assert.Equal((HttpStatusCode.Conflict, "500000"), (conflict.StatusCode, Header(conflict, "Upload-Offset")));
        Assert.Equal("application/problem+json", conflict.Content.Headers.ContentType?.MediaType);
        using HttpResponseMessage more = await AppendAsync(_first, upload, bytes[500_000..1_000_000], 500_000, isLast: false);
        Assert.Equal((HttpStatusCode.NoContent, "1000000"), (more.StatusCode, await OffsetAsync(_second, upload)));
        using HttpResponseMessage last = await AppendAsync(_second, upload, bytes[1_000_000..], 1_000_000, isLast: true);
        using JsonDocument json = JsonDocument.Parse(await last.Content.ReadAsStringAsync(Test));
        string blob = json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
        Assert.Equal(bytes, await fixture.Network.Client.ReadAsync(BlobId.Parse(blob)));
    }

    [Fact]
    public async Task Bytes_received_before_a_connection_failure_are_kept()
    {
        Uri upload = await BeginAsync();
        SpoolSpace space = fixture.Network.Services(0).GetRequiredService<SpoolSpace>();
        long before = space.DiskInUse;
        using PausingContent half = new(new byte[100_000]);
        Task<HttpResponseMessage> lost = _second.Http.SendAsync(Part(upload, half, 0, isLast: true), Test);
        // The last bytes may still be in transit between the gateways.
        await Until("the bytes are spooled", () => space.DiskInUse > before + 90_000);
        Assert.InRange(int.Parse((await OffsetAsync(_second, upload))!, CultureInfo.InvariantCulture), 90_000, 100_000);
        half.GoOn();
        await Assert.ThrowsAnyAsync<HttpRequestException>(async () => (await lost).EnsureSuccessStatusCode());
    }

    [Fact]
    public async Task An_upload_can_be_canceled_through_any_gateway()
    {
        Uri upload = await BeginAsync();
        using HttpResponseMessage cancelled = await _second.Http.DeleteAsync(upload, Test);
        Assert.Equal(HttpStatusCode.NoContent, cancelled.StatusCode);
        foreach (SocketGateway gateway in (SocketGateway[])[_first, _second])
        {
            using HttpResponseMessage gone = await gateway.Http.GetAsync(upload, Test);
            Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
        }
    }

    [Fact]
    public async Task An_upload_is_unavailable_but_not_lost_while_its_gateway_is_down()
    {
        Uri upload = await BeginAsync();
        await _first.DisposeAsync();
        using HttpResponseMessage silent = await _second.Http.GetAsync(upload, Test);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, silent.StatusCode);
        Assert.Contains("UPLOAD_UNAVAILABLE", await silent.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
        _gateways.Clear();
        using HttpResponseMessage unknown = await _second.Http.GetAsync(upload, Test);
        Assert.Equal((HttpStatusCode.ServiceUnavailable, true), (unknown.StatusCode, unknown.Headers.RetryAfter is not null));
        _first = await StartAsync("first");
        Assert.Equal("0", await OffsetAsync(_second, upload));
    }

    [Fact, Scenario]
    public async Task An_upload_is_unavailable_if_connecting_to_its_gateway_times_out()
    {
        Uri upload = await BeginAsync();
        // A listener whose backlog is full ignores further connections.
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start(backlog: 0);
        using TcpClient waiting = new();
        await waiting.ConnectAsync((IPEndPoint)silent.LocalEndpoint, Test);
        _gateways[GatewayName.Of(Path.Combine(_folder, "first"))] = new Uri($"http://{silent.LocalEndpoint}");

        using HttpResponseMessage answer = await _second.Http.GetAsync(upload, Test);

        Assert.Contains("UPLOAD_UNAVAILABLE", await answer.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<SocketGateway> StartAsync(string name)
    {
        string folder = Path.Combine(_folder, name);
        SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network, find: known => _gateways.GetValueOrDefault(known), parts: parts => parts with { SpoolFolder = folder });
        _gateways[GatewayName.Of(folder)] = gateway.Http.BaseAddress!;
        return gateway;
    }

    private async Task<Uri> BeginAsync()
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/blobs?epochs=5") { Headers = { { "Upload-Complete", "?0" } } };
        using HttpResponseMessage begun = await _first.Http.SendAsync(request, Test);
        return begun.Headers.Location!;
    }

    private static Task<HttpResponseMessage> AppendAsync(SocketGateway gateway, Uri upload, byte[] part, long offset, bool isLast) =>
        gateway.Http.SendAsync(Part(upload, new ByteArrayContent(part), offset, isLast), Test);

    private static HttpRequestMessage Part(Uri upload, HttpContent part, long offset, bool isLast)
    {
        part.Headers.ContentType = new MediaTypeHeaderValue("application/partial-upload");
        return new HttpRequestMessage(HttpMethod.Patch, upload)
        {
            Content = part,
            Headers = { { "Upload-Offset", offset.ToString(CultureInfo.InvariantCulture) }, { "Upload-Complete", isLast ? "?1" : "?0" } },
        };
    }

    private static async Task<string?> OffsetAsync(SocketGateway gateway, Uri upload)
    {
        using HttpResponseMessage state = await gateway.Http.SendAsync(new HttpRequestMessage(HttpMethod.Head, upload), Test);
        return Header(state, "Upload-Offset");
    }

    private static string? Header(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out IEnumerable<string>? values) ? values.Single() : null;
}
