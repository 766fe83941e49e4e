using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests uploads over sockets: concurrent uploads, slow clients and oversized bodies.</summary>
public sealed class UploadTests(UploadTests.SmallGateway gateway) : IClassFixture<UploadTests.SmallGateway>
{
    private const int MaxUploads = 24;
    private const int MaxBody = 100_000;

    private static readonly Uri Blobs = new("/v1/blobs?epochs=2", UriKind.Relative);

    private HttpClient Http => gateway.Server.Gateway;

    [Fact]
    public async Task Slow_clients_do_not_block_other_uploads()
    {
        SlowUpload[] slow = await Task.WhenAll(Enumerable.Range(1, 8).Select(number => SlowUpload.BeginAsync(gateway.Port, number)));
        using (HttpResponseMessage stored = await Http.PutAsync(Blobs, Body(100)))
            Assert.Equal(HttpStatusCode.OK, stored.StatusCode);
        foreach (SlowUpload upload in slow)
            Assert.StartsWith("HTTP/1.1 200", await upload.EndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Concurrent_uploads_are_queued_and_all_succeed()
    {
        HttpResponseMessage[] answers = await Task.WhenAll(Enumerable.Range(200, 16).Select(seed => Http.PutAsync(Blobs, Body(seed))));
        Assert.All(answers, static answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
    }

    [Fact]
    public async Task Concurrent_identical_uploads_create_one_blob_object()
    {
        WalrusTestClient client = new(Http);
        byte[] bytes = await Body(300).ReadAsByteArrayAsync();
        StoredBlob[] stored = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => client.StoreAsync(bytes, permanent: true)));
        // An upload that arrives after the others have finished creates no object, because the blob is already stored permanently.
        Assert.Single(stored.Select(static blob => blob.Object).OfType<ObjectId>().Distinct());
    }

    [Fact]
    public async Task Uploads_over_the_limit_get_429_with_Retry_After()
    {
        SlowUpload[] slow =
            await Task.WhenAll(Enumerable.Range(400, MaxUploads + 1).Select(number => SlowUpload.BeginAsync(gateway.Port, number)));
        Task<string> refused = await Task.WhenAny(slow.Select(static upload => upload.Answer));
        Assert.StartsWith("HTTP/1.1 429", await refused, StringComparison.Ordinal);
        Assert.Contains("Retry-After: 7\r\n", await refused, StringComparison.Ordinal);
        foreach (SlowUpload upload in slow.Where(upload => upload.Answer != refused))
            Assert.StartsWith("HTTP/1.1 200", await upload.EndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_oversized_body_gets_413_and_closes_the_connection_without_logging()
    {
        int said = gateway.Server.Log.Count;
        using HttpRequestMessage request = new(HttpMethod.Put, Blobs)
        {
            Content = new ByteArrayContent(new byte[3 * MaxBody]),
            Headers = { TransferEncodingChunked = true },
        };
        using HttpResponseMessage refused = await Http.SendAsync(request);
        Assert.Equal((HttpStatusCode.RequestEntityTooLarge, true), (refused.StatusCode, refused.Headers.ConnectionClose));
        Assert.Contains($"{MaxBody} bytes", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using HttpResponseMessage stored = await Http.PutAsync(Blobs, Body(600));
        Assert.Equal(HttpStatusCode.OK, stored.StatusCode);
        Assert.Equal([], gateway.Server.Log.Skip(said));
    }

    private static ByteArrayContent Body(int seed)
    {
        byte[] bytes = new byte[1000];
        new Random(seed).NextBytes(bytes);
        return new ByteArrayContent(bytes);
    }

    /// <summary>A server that stores one upload at a time.</summary>
    public sealed class SmallGateway : IAsyncLifetime
    {
        private readonly TemporaryFolder _data = new();

        internal int Port { get; private set; }

        internal HostedServer Server { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            ServerPorts ports = ServerPorts.Find();
            Port = ports.Gateway;
            Server = await HostedServer.StartAsync(
                ports, _data.Path, "--nodes", "4", "--shards", "7", "--max-stores", "1", "--max-uploads",
                $"{MaxUploads}", "--max-body-size", $"{MaxBody}", "--retry-after", "7s");
        }

        public async ValueTask DisposeAsync()
        {
            await Server.DisposeAsync();
            _data.Dispose();
        }
    }

    /// <summary>A client that has sent half of its body and waits.</summary>
    private sealed record SlowUpload(NetworkStream Connection, Task<string> Answer)
    {
        public static async Task<SlowUpload> BeginAsync(int port, int number)
        {
            Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, port);
            NetworkStream connection = new(socket, ownsSocket: true);
            await connection.WriteAsync(Encoding.ASCII.GetBytes(string.Create(
                CultureInfo.InvariantCulture,
                $"PUT /v1/blobs?epochs=2 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 8\r\n\r\n{number:0000}")));
            return new SlowUpload(connection, ReadAsync(connection));
        }

        /// <summary>Sends the rest of the body, and returns the response's status line and headers.</summary>
        public async Task<string> EndAsync()
        {
            await Connection.WriteAsync("rest"u8.ToArray());
            return await Answer;
        }

        /// <summary>Reads the response's status line and headers, which the server sends in one write.</summary>
        private static async Task<string> ReadAsync(NetworkStream connection)
        {
            await using (connection)
            {
                byte[] head = new byte[4096];
                return Encoding.ASCII.GetString(head, 0, await connection.ReadAsync(head));
            }
        }
    }
}
