using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Walrus.ServiceDefaults;

/// <summary>
/// The user who runs this server, on the same machine. Owner-only operations are refused to clients that come through a proxy: a request
/// that comes through one looks local, but the system knows whose connection it is, and most proxies leave a trace.
/// </summary>
public static class ServerOwner
{
    private static readonly string[] ForwardingHeaders = ["Forwarded", "Via", "CDN-Loop"];

    /// <summary>
    /// Whether the system names the user at the other end of a connection. Elsewhere a proxy that leaves no trace is taken for the owner.
    /// </summary>
    public static bool IsKnown => SocketOwners.AreKnown;

    /// <summary>
    /// Whether the owner sent this request with a tool or typed it into a browser.
    /// Requests from web pages never count, even from this server's own origin, because stored pages are served there.
    /// </summary>
    public static bool Sent(HttpRequest request) => IsConnected(request) && !IsFromPage(request.Headers);

    /// <summary>Whether a program of the owner, or of root, connected from this machine without a proxy. It may be a browser.</summary>
    public static bool IsConnected(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return IsLoopback(request.Host.Host) && !IsForwarded(request)
            && IsOwn(request.HttpContext.Features.Get<IConnectionSocketFeature>()?.Socket);
    }

    /// <summary>Keeps a stored page from reading an answer that the owner has opened: from the cache, or through a window handle.</summary>
    public static void HideFromPages(HttpResponse response)
    {
        ArgumentNullException.ThrowIfNull(response);
        response.Headers.CacheControl = "no-store";
        response.Headers.ContentSecurityPolicy = "sandbox";
    }

    // A page can suppress Origin and Referer, but not Sec-Fetch-Site.
    private static bool IsFromPage(IHeaderDictionary headers) =>
        headers.ContainsKey("Origin") || headers.ContainsKey("Referer") || headers["Sec-Fetch-Site"].Any(static site => site != "none");

    // Browsers send Sec-Fetch-Site only to hosts that they know as loopback, and [::ffff:127.0.0.1] is not one of them.
    private static bool IsLoopback(string host) => string.Equals(host, "localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? ip) && IPAddress.IsLoopback(ip) && !ip.IsIPv4MappedToIPv6);

    /// <summary>Whether a proxy says that it is one. HTTP/1.0 is what nginx speaks unless it is told otherwise.</summary>
    private static bool IsForwarded(HttpRequest request) => HttpProtocol.IsHttp10(request.Protocol) || request.Headers.Any(IsForwarding);

    // X-Forwarded-For, X-Original-For; X-Real-IP, True-Client-IP, CF-Connecting-IP …
    private static bool IsForwarding(KeyValuePair<string, StringValues> header) =>
        header.Key.StartsWith("X-Forwarded", StringComparison.OrdinalIgnoreCase)
        || header.Key.StartsWith("X-Original-", StringComparison.OrdinalIgnoreCase)
        || header.Key.EndsWith("-IP", StringComparison.OrdinalIgnoreCase)
        || ForwardingHeaders.Contains(header.Key, StringComparer.OrdinalIgnoreCase);

    // Without a socket the request comes from within this process.
    private static bool IsOwn(Socket? connection) => connection is null
        || (connection is { LocalEndPoint: IPEndPoint here, RemoteEndPoint: IPEndPoint other }
            && IPAddress.IsLoopback(other.Address) && SocketOwners.IsOwn(other, here));
}
