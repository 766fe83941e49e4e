using System.Net.Sockets;

namespace Walrus.Client.Http;

/// <summary>
/// Makes the connections of every HTTP client, so that all have the same rules for proxies. <see cref="ConnectionFailure"/> explains
/// their failures.
/// </summary>
internal static class HttpHandlers
{
    private const int SecondsOfSilence = 30;
    private const int SecondsBetweenProbes = 10;
    private const int Probes = 3;

    /// <summary>For a server whose URL a user has given. It obeys <see cref="ProxyRules"/>, and its errors name the proxy.</summary>
    public static HttpMessageHandler Create(Action<SocketsHttpHandler>? configure = null)
    {
        SocketsHttpHandler sockets = CreateSockets();
        configure?.Invoke(sockets);
        return new ProxyBlame { InnerHandler = sockets };
    }

    /// <summary>The lowest handler of <see cref="Create"/>, for a pipeline that adds <see cref="ProxyBlame"/> itself.</summary>
    public static SocketsHttpHandler CreateSockets() => new()
    {
        Proxy = ProxyRules.OfProcess(),
        ConnectCallback = ConnectAsync,
        // Connections are renewed, so that a client that lives as long as its program follows changes of DNS.
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };

    /// <summary>For storage nodes and the processes of a cluster: no proxy, no redirects and no cookies.</summary>
    public static SocketsHttpHandler CreateDirect() => new() { UseProxy = false, AllowAutoRedirect = false, UseCookies = false };

    /// <summary>An upload has no time limit, so the system finds out whether the other side is still there.</summary>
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
