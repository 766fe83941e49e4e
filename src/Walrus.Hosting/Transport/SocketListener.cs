using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Applies the settings that all listeners share: the protocols, and the connection limit that preserves file descriptors.
/// </summary>
internal static class SocketListener
{
    // Load balancers keep an idle connection for up to 10 minutes. If the server closed it first, a request could race with the close.
    private static readonly TimeSpan IdleConnection = TimeSpan.FromMinutes(11);

    /// <summary>
    /// Creates the builder of a listener's web application. By default, each application would watch the whole working directory for
    /// changes to its settings.
    /// </summary>
    public static WebApplicationBuilder CreateBuilder() =>
        ListenerLifetime.AddTo(WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false"]));

    /// <summary>Listens on a socket: with HTTP/2 and HTTP/1.1 if <paramref name="tls"/> adds TLS, otherwise with HTTP/1.1.</summary>
    public static void ListenOnSocket(this KestrelServerOptions kestrel, IPEndPoint endpoint, Action<ListenOptions>? tls = null)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.KeepAliveTimeout = IdleConnection;
        kestrel.Listen(endpoint, listener =>
        {
            listener.Protocols = tls is null ? HttpProtocols.Http1 : HttpProtocols.Http1AndHttp2;
            listener.Use(ConnectionLimit.OfProcess.Guard);
            if (tls is null)
                return;
            listener.Use(RecordBatcher.Use);
            tls(listener);
        });
    }
}
