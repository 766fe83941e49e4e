using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Walrus.Hosting.Transport;

/// <summary>Settings shared by the listeners of all roles: cleartext HTTP/1.1, and connections that leave files for the rest of the process.</summary>
internal static class SocketListener
{
    // Load balancers keep an idle connection for up to 10 minutes. If the server closed it first, a request could meet the end.
    private static readonly TimeSpan IdleConnection = TimeSpan.FromMinutes(11);

    /// <summary>Listens on a socket.</summary>
    public static void ListenOnSocket(this KestrelServerOptions kestrel, IPEndPoint endpoint)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.KeepAliveTimeout = IdleConnection;
        kestrel.Listen(endpoint, static listener =>
        {
            listener.Protocols = HttpProtocols.Http1;
            listener.Use(ConnectionRoom.OfProcess.Guard);
        });
    }
}
