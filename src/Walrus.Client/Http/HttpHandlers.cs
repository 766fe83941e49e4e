namespace Walrus.Client.Http;

/// <summary>
/// Creates the handlers for all HTTP clients, so that they share the same proxy rules. <see cref="ConnectionFailure"/> describes their
/// failures.
/// </summary>
internal static class HttpHandlers
{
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
    public static SocketsHttpHandler CreateDirect() =>
        new() { UseProxy = false, AllowAutoRedirect = false, UseCookies = false, ConnectCallback = ConnectAsync };

    private static ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        TcpConnector.ConnectAsync(context.DnsEndPoint, cancellationToken);
}
