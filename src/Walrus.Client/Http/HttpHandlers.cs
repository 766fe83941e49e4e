using System.Net.Sockets;

namespace Walrus.Client.Http;

/// <summary>
/// Creates the handlers for all HTTP clients, so that they share the same proxy rules. <see cref="ConnectionFailure"/> describes their
/// failures.
/// </summary>
internal static class HttpHandlers
{
    private const int SecondsOfSilence = 30;
    private const int SecondsBetweenProbes = 10;
    private const int Probes = 3;

    /// <summary>Creates a handler for a user-supplied URL. It follows <see cref="ProxyRules"/>, and its errors name the proxy.</summary>
    public static HttpMessageHandler Create(Action<SocketsHttpHandler>? configure = null)
    {
        SocketsHttpHandler sockets = CreateSockets();
        configure?.Invoke(sockets);
        return new ProxyBlame { InnerHandler = sockets };
    }

    /// <summary>Creates the innermost handler of <see cref="Create"/>, for a pipeline that adds <see cref="ProxyBlame"/> itself.</summary>
    public static SocketsHttpHandler CreateSockets() => new()
    {
        Proxy = ProxyRules.OfProcess(),
        ConnectCallback = ConnectAsync,
        // Connections are recycled, so that a long-lived client picks up DNS changes.
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };

    /// <summary>Creates a handler for storage nodes and cluster processes, without a proxy, redirects or cookies.</summary>
    public static SocketsHttpHandler CreateDirect() => new() { UseProxy = false, AllowAutoRedirect = false, UseCookies = false };

    /// <summary>Enables TCP keep-alive to detect a dead peer, because uploads have no timeout.</summary>
    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SecondsOfSilence);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, SecondsBetweenProbes);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Wine and old versions of Windows lack these options, so their default times apply.
        }
    }

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            KeepAlive(socket);
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
