using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Hostile;

/// <summary>Sends malicious requests over a socket, and checks that each gets the expected status and leaks no resources.</summary>
[Collection(GatewayCollection.Name)]
public sealed class HostileRequestTests(GatewayFixture fixture) : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly SpoolSpace _space = fixture.Network.Services(0).GetRequiredService<SpoolSpace>();
    private readonly TestPublisher _publisher = new(fixture.Network);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("GET /../../etc/passwd", 404)]
    [InlineData("GET /v1/blobs/..%2f..%2f..%2fetc%2fpasswd", 400)]
    [InlineData("GET /v1/blobs/%2e%2e/%2e%2e/etc/passwd", 404)]
    [InlineData("GET /v1/blobs/%00", 400)]
    [InlineData("GET /v1/blobs/%c0%ae%c0%ae", 400)]
    [InlineData("GET //v1//blobs", 404)]
    [InlineData("GET /v1/uploads/..%2f..%2fledger", 404)]
    [InlineData("DELETE /?upload=../spool", 404)]
    [InlineData("HEAD /v1/uploads/..%2f..%2fledger", 404)]
    [InlineData("DELETE /v1/uploads/%2e%2e%2fspool", 404)]
    [InlineData("PUT /v1/blobs?epochs=5&epochs=6", 400)]
    [InlineData("PUT /v1/blobs?epochs=-1", 400)]
    [InlineData("PUT /v1/blobs?epochs=99999999999999999999", 400)]
    [InlineData("GET /v1alpha/blobs/concat?ids=,,,,", 400)]
    public async Task Malicious_paths_and_queries_are_rejected(string call, int code) =>
        Assert.Equal(code, await SendAsync($"{call} HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"));

    [Theory]
    [InlineData("Content-Length: 99999999999999", 413)]
    [InlineData("Content-Length: -1", 400)]
    [InlineData("Content-Length: 5\r\nContent-Length: 6", 400)]
    [InlineData("Transfer-Encoding: chunked\r\nContent-Type: multipart/form-data; boundary=x\r\n\r\nzz\r\n", 400)]
    [InlineData("Upload-Complete: ?0\r\nUpload-Length: 99999999999999\r\nContent-Length: 0", 413)]
    public async Task Bodies_with_an_invalid_length_are_rejected_before_they_are_received(string headers, int code)
    {
        Assert.Equal(code, await SendAsync($"PUT /v1/blobs HTTP/1.1\r\nHost: x\r\nConnection: close\r\n{headers}\r\n\r\n"));
        await AssertNothingStaysAsync();
    }

    [Theory]
    [InlineData(2_000, 200)]
    [InlineData(10_000, 431)]
    public async Task Thousands_of_ranges_are_ignored_or_rejected(int count, int code)
    {
        BlobId blob = (await fixture.Network.Client.StoreAsync(GatewayFixture.Bytes(90, 50), epochs: 5)).BlobId;
        string ranges = string.Join(
            ',', Enumerable.Range(0, count).Select(static start => string.Create(CultureInfo.InvariantCulture, $"{start}-{start}")));
        Assert.Equal(
            code, await SendAsync($"GET /v1/blobs/{blob} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nRange: bytes={ranges}\r\n\r\n"));
    }

    [Theory]
    [InlineData("/v1/blobs?epochs=5", "application/octet-stream")]
    [InlineData("/v1/quilts?epochs=5", "multipart/form-data; boundary=x")]
    [InlineData("/v1/blobs?epochs=5&batch=true", "application/octet-stream")]
    public async Task Aborted_uploads_leak_no_memory_and_cost_nothing(string path, string type)
    {
        ulong balance = _publisher.Balance;
        for (int i = 0; i < 20; i++)
        {
            using TcpClient client = await ConnectAsync();
            await client.GetStream().WriteAsync(
                Encoding.ASCII.GetBytes(
                    $"PUT {path} HTTP/1.1\r\nHost: x\r\nContent-Type: {type}\r\nContent-Length: 9000000\r\n\r\n{new string('x', 20_000)}"),
                Test);
        }

        await AssertNothingStaysAsync();
        Assert.Equal(balance, _publisher.Balance);
    }

    [Fact]
    public async Task A_form_with_ten_thousand_parts_is_rejected_and_leaks_no_memory()
    {
        using HttpContent form =
            StoredQuilt.Form([.. Enumerable.Range(0, 10_000).Select(static number => ($"{number}", Array.Empty<byte>()))]);
        using HttpResponseMessage answer = await fixture.Socket.Http.PutAsync(new Uri("/v1/quilts", UriKind.Relative), form, Test);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        await AssertNothingStaysAsync();
    }

    public async ValueTask DisposeAsync() => await AssertNothingStaysAsync();

    /// <summary>
    /// Waits for buffers to be released, because the server may detect a closed connection slightly later than the client.
    /// </summary>
    private Task AssertNothingStaysAsync() =>
        Until("no request stays in memory", () => _space.MemoryInUse == 0, () => $"{_space.MemoryInUse} bytes do.");

    private async Task<TcpClient> ConnectAsync()
    {
        TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, fixture.Socket.Http.BaseAddress!.Port, Test);
        return client;
    }

    /// <summary>Sends a raw request and returns the status code of the response.</summary>
    private async Task<int> SendAsync(string request)
    {
        using TcpClient client = await ConnectAsync();
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), Test);
        using StreamReader answer = new(client.GetStream(), Encoding.ASCII);
        string line = await answer.ReadLineAsync(Test).AsTask().WaitAsync(Limit, Test) ?? "";
        Assert.StartsWith("HTTP/1.1 ", line, StringComparison.Ordinal);
        return int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
