using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.StorageNodes;
using Walrus.Core.Signatures;
using Walrus.Hosting.Transport.Memory;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Makes nodes listen on sockets, with TLS if they have a network key and otherwise with cleartext HTTP/1.1. Clients in the same process
/// always use plain HTTP over memory, and can read slivers directly without a request.
/// </summary>
internal sealed class SocketTransport : INodeTransport, IInProcessNodes, IDisposable
{
    private readonly MemoryListeners _memory = new();
    private readonly SocketNodeConnector _connector;
    private readonly SocketNodeConnector _memoryOnly;

    // The network keys of this process's nodes, by host and port.
    private readonly ConcurrentDictionary<string, NetworkKey> _ownKeys = new(StringComparer.OrdinalIgnoreCase);

    // The nodes that are listening, by host and port.
    private readonly ConcurrentDictionary<string, Func<IInProcessNode?>> _open = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Creates a transport that has no nodes yet.</summary>
    public SocketTransport()
    {
        _connector = new SocketNodeConnector(inProcess: _memory.Connect) { Warn = Console.Error.WriteLine };
        _memoryOnly = new SocketNodeConnector(
            inProcess: place => _memory.Connect(place) ?? throw new SocketException((int)SocketError.ConnectionRefused));
    }

    /// <inheritdoc/>
    public HttpMessageHandler HandlerFor(Uri nodeUrl) => _connector.HandlerFor(nodeUrl);

    /// <inheritdoc/>
    public HttpMessageHandler HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) =>
        networkKey.IsEmpty ? HandlerFor(nodeUrl) : new PinnedRoute(this, nodeUrl, networkKey);

    /// <inheritdoc/>
    public void Configure(IWebHostBuilder web, HostedNode node)
    {
        Uri url = node.Node.Url;
        if (node.NetworkKey is { } own)
            _ownKeys[AuthorityOf(url)] = own;
        web.ConfigureServices(services => services.AddSingleton<IConnectionListenerFactory>(_memory));
        web.ConfigureKestrel(kestrel =>
        {
            kestrel.ListenOnSocket(node.Endpoint, node.NetworkKey is { } key ? listener => UseTls(listener, key, url.IdnHost) : null);
            // An https address without a network key belongs to a proxy that terminates TLS.
            if (url.Scheme == Uri.UriSchemeHttp || node.NetworkKey is not null)
                kestrel.Listen(new MemoryEndPoint(AuthorityOf(url)), static listener => listener.Protocols = HttpProtocols.Http1);
        });
    }

    /// <inheritdoc/>
    public void Opened(HostedNode node, IServiceProvider application)
    {
        if (application.GetService<Func<IInProcessNode?>>() is { } find)
            _open[AuthorityOf(node.Node.Url)] = find;
    }

    /// <inheritdoc/>
    public void Closing(HostedNode node) => _open.TryRemove(AuthorityOf(node.Node.Url), out _);

    IInProcessNode? IInProcessNodes.Find(Uri nodeUrl, ReadOnlyMemory<byte> networkKey)
    {
        string authority = AuthorityOf(nodeUrl);
        return (networkKey.IsEmpty || HasKey(authority, networkKey)) && _open.TryGetValue(authority, out var find) ? find() : null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _connector.Dispose();
        _memoryOnly.Dispose();
    }

    private static string AuthorityOf(Uri url) => $"{url.IdnHost}:{url.Port}";

    private bool HasKey(string authority, ReadOnlyMemory<byte> networkKey) =>
        _ownKeys.TryGetValue(authority, out NetworkKey? own) && own.PublicKey.Span.SequenceEqual(networkKey.Span);

    private static void UseTls(ListenOptions listener, NetworkKey key, string host)
    {
        SslStreamCertificateContext certificate = key.CreateCertificate(host);
        listener.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = _ => new(new SslServerAuthenticationOptions { ServerCertificateContext = certificate }),
        });
    }

    /// <summary>
    /// Sends requests through memory if this process has the node's key and address, and otherwise over TLS. The route is chosen for each
    /// request, because clients are created before the nodes start listening.
    /// </summary>
    private sealed class PinnedRoute(SocketTransport transport, Uri url, ReadOnlyMemory<byte> networkKey) : HttpMessageHandler
    {
        private readonly string _authority = AuthorityOf(url);
        private readonly HttpMessageInvoker _tls = new(transport._connector.HandlerFor(url, networkKey), disposeHandler: false);
        private readonly HttpMessageInvoker _memory = new(transport._memoryOnly.HandlerFor(url), disposeHandler: false);

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!transport.HasKey(_authority, networkKey))
                return _tls.SendAsync(request, cancellationToken);
            request.RequestUri = new UriBuilder(request.RequestUri!) { Scheme = Uri.UriSchemeHttp }.Uri;
            return _memory.SendAsync(request, cancellationToken);
        }
    }
}
