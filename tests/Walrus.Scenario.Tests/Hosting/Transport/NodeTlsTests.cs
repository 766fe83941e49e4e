using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;

namespace Walrus.Scenario.Tests.Hosting.Transport;

/// <summary>Tests a node's TLS listener and the clients that pin its key, over real sockets.</summary>
public sealed class NodeTlsTests : IAsyncDisposable
{
    private static readonly NetworkKey Key = NetworkKey.FromSeed(SHA256.HashData("node"u8));
    private static readonly NetworkKey OtherKey = NetworkKey.FromSeed(SHA256.HashData("other"u8));
    private static readonly TimeSpan Patient = TimeSpan.FromSeconds(30);

    private readonly IPEndPoint _endpoint = new(IPAddress.Loopback, FreePorts.Take());
    private readonly SocketTransport _transport = new();
    private readonly List<string> _warnings = [];
    private readonly SocketNodeConnector _connector;
    private WebApplication? _node;
    private int _requests;

    public NodeTlsTests() => _connector = new SocketNodeConnector(connectTimeout: Patient) { Warn = _warnings.Add };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private Uri Https => new($"https://{_endpoint}");

    private Uri Http => new($"http://{_endpoint}");

    public async ValueTask DisposeAsync()
    {
        _connector.Dispose();
        _transport.Dispose();
        if (_node is not null)
            await _node.DisposeAsync();
    }

    [Fact]
    public async Task A_client_with_a_pinned_key_uses_TLS_regardless_of_the_URL_scheme()
    {
        await StartAsync(Key);

        Assert.Equal("https HTTP/1.1 socket", await GetAsync(_connector.HandlerFor(Https, Key.PublicKey), Https));
        Assert.Equal("https HTTP/1.1 socket", await GetAsync(_connector.HandlerFor(Http, Key.PublicKey), Http));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_node_supports_HTTP_2_with_the_certificate_that_the_official_client_expects()
    {
        await StartAsync(Key);
        X509Certificate2? shown = null;
        using SocketsHttpHandler handler = new() { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            NetworkKey.PublicKeyOf(shown = new X509Certificate2(certificate!)).Span.SequenceEqual(Key.PublicKey.Span);
        using HttpClient http = new(handler)
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        Assert.Equal("https HTTP/2 socket", await http.GetStringAsync(Https, Stop));
        Assert.Matches(@"^CN=[23][0-9a-f]{3,6}\.network\.walrus\.alt$", shown!.Issuer);
        Assert.True(shown.MatchesHostname("127.0.0.1"));
    }

    [Fact]
    public async Task A_node_with_the_wrong_key_receives_no_request_and_is_reported_once()
    {
        await StartAsync(OtherKey);
        // Open a pooled connection to the same address with the other key. It must not be reused for the pinned key.
        await GetAsync(_connector.HandlerFor(Https, OtherKey.PublicKey), Https);

        NodeUnreachableException refused = await RefusalAsync();
        await RefusalAsync();

        string line =
            $"Refused the storage node at {_endpoint}: it shows the network key {Convert.ToBase64String(OtherKey.PublicKey.Span)}, "
                + $"but the ledger has the network key {Convert.ToBase64String(Key.PublicKey.Span)}.";
        Assert.Equal([line], _warnings);
        Assert.Contains(line, refused.Message);
        Assert.Equal((UnreachableKind.Refused, 1), (refused.Kind, _requests));
    }

    [Fact]
    public async Task A_node_with_a_key_on_the_ledger_is_never_reached_in_cleartext()
    {
        await StartAsync(key: null);

        await RefusalAsync();

        Assert.Contains("the TLS handshake failed", Assert.Single(_warnings));
        Assert.Equal(0, _requests);
    }

    [Fact]
    public async Task A_node_with_a_key_rejects_cleartext_requests()
    {
        await StartAsync(Key);

        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(_connector.HandlerFor(Http), Http));
        Assert.Equal(0, _requests);
    }

    [Fact]
    public async Task In_process_clients_use_the_memory_transport_only_with_the_correct_key()
    {
        HttpMessageHandler early = _transport.HandlerFor(Https, Key.PublicKey);
        await StartAsync(Key);

        Assert.Equal("http HTTP/1.1 memory", await GetAsync(early, Https));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(_transport.HandlerFor(Https, OtherKey.PublicKey), Https));
    }

    [Fact]
    public async Task A_refused_or_reset_connection_is_reported_as_unreachable_without_a_warning()
    {
        Assert.Equal(UnreachableKind.Refused, (await RefusalAsync()).Kind);

        using TcpListener listener = new(_endpoint);
        listener.Start();
        Task<NodeUnreachableException> reset = RefusalAsync();
        using (Socket accepted = await listener.AcceptSocketAsync(Stop))
            accepted.LingerState = new LingerOption(true, 0);

        await reset;
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_request_to_an_unresponsive_server_times_out()
    {
        using TcpListener listener = new(_endpoint);
        listener.Start();

        Assert.Equal(UnreachableKind.TimedOut, (await RefusalAsync(TimeSpan.FromMilliseconds(200))).Kind);
    }

    private Task<NodeUnreachableException> RefusalAsync(TimeSpan? timeout = null)
    {
        StorageNodeClientOptions options = new() { RequestTimeout = timeout ?? Patient };
        StorageNodeClients clients = new(_connector, new RedStuffParameters(10), TimeProvider.System, options);
        return Assert.ThrowsAsync<NodeUnreachableException>(() => clients.For(Http, Key.PublicKey).GetMetadataAsync(default(BlobId), Stop));
    }

    private static async Task<string> GetAsync(HttpMessageHandler handler, Uri url)
    {
        using HttpClient http = new(handler, disposeHandler: false);
        return await http.GetStringAsync(url, Stop);
    }

    private async Task StartAsync(NetworkKey? key)
    {
        LocalNode node = new()
        {
            Name = "node-0",
            Index = 0,
            Url = key is null ? Http : Https,
            ProtocolKey = BlsSecretKey.FromSeed(new byte[32]),
            Account = Ed25519Account.FromSeed(new byte[32]),
            Store = new MemorySliverStore(),
        };
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _transport.Configure(builder.WebHost, new HostedNode(node, _endpoint) { NetworkKey = key });
        _node = builder.Build();
        _node.Run(http =>
        {
            Interlocked.Increment(ref _requests);
            string way = http.Connection.RemoteIpAddress is null ? "memory" : "socket";
            return http.Response.WriteAsync($"{http.Request.Scheme} {http.Request.Protocol} {way}");
        });
        await _node.StartAsync(Stop);
    }
}
