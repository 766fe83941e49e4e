using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Walrus.Client.Http;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Connects to storage nodes over TCP, or directly if they listen in this process. Use one instance per process to share connections.
/// </summary>
internal sealed class SocketNodeConnector : IStorageNodeConnector, IDisposable
{
    private readonly int _connectionsPerNode;
    private readonly TimeSpan _connectTimeout;
    private readonly SocketsHttpHandler _handler;

    // Each network key has its own connection pool, so that a connection never serves a request that expects another key.
    private readonly ConcurrentDictionary<string, SocketsHttpHandler> _pinned = new();

    /// <summary>Creates a connector with its own connection pools.</summary>
    /// <param name="connectionsPerNode">The maximum number of open connections to one node. Further requests wait.</param>
    /// <param name="connectTimeout">The connect timeout, which keeps a dead node from delaying a quorum. The default is 2 s.</param>
    /// <param name="inProcess">Connects to a listener in this process; returns null for an address that needs TCP.</param>
    public SocketNodeConnector(int connectionsPerNode = 32, TimeSpan? connectTimeout = null, Func<DnsEndPoint, Stream?>? inProcess = null)
    {
        (_connectionsPerNode, _connectTimeout) = (connectionsPerNode, connectTimeout ?? TimeSpan.FromSeconds(2));
        _handler = CreateHandler(_connectTimeout);
        if (inProcess is not null)
        {
            _handler.ConnectCallback = async (context, cancellationToken) =>
                inProcess(context.DnsEndPoint)
                    ?? await TcpConnector.ConnectAsync(context.DnsEndPoint, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Receives a warning when a node fails to prove its network key. Repeated failures of a node are reported once.</summary>
    public Action<string>? Warn { get; init; }

    /// <inheritdoc/>
    public HttpMessageHandler HandlerFor(Uri nodeUrl) => _handler;

    /// <inheritdoc/>
    public HttpMessageHandler HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) =>
        networkKey.IsEmpty
            ? _handler
            : _pinned.GetOrAdd(Convert.ToBase64String(networkKey.Span), _ => CreatePinnedHandler(networkKey.ToArray()));

    /// <summary>Closes all connections.</summary>
    public void Dispose()
    {
        _handler.Dispose();
        foreach (SocketsHttpHandler handler in _pinned.Values)
            handler.Dispose();
    }

    private SocketsHttpHandler CreateHandler(TimeSpan connectTimeout)
    {
        SocketsHttpHandler handler = HttpHandlers.CreateDirect();
        handler.MaxConnectionsPerServer = _connectionsPerNode;
        handler.ConnectTimeout = connectTimeout;
        handler.PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30);
        // Nodes may move to another address, so connections are recycled to pick up DNS changes.
        handler.PooledConnectionLifetime = TimeSpan.FromMinutes(5);
        return handler;
    }

    /// <summary>Creates a handler whose connections use TLS regardless of the request's scheme.</summary>
    private SocketsHttpHandler CreatePinnedHandler(byte[] networkKey)
    {
        PinnedTls tls = new(networkKey, Warn);
        SocketsHttpHandler handler = CreateHandler(_connectTimeout + PinnedTls.HandshakeTimeout);
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            Stream connection = await ConnectInTimeAsync(context.DnsEndPoint, cancellationToken).ConfigureAwait(false);
            return await tls.SecureAsync(connection, context.DnsEndPoint, cancellationToken).ConfigureAwait(false);
        };
        return handler;
    }

    private async Task<Stream> ConnectInTimeAsync(DnsEndPoint place, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_connectTimeout);
        try
        {
            return await TcpConnector.ConnectAsync(place, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }
}
