using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Walrus.ServiceDefaults;

/// <summary>
/// Identifies requests from the user who runs this server, on the same machine. Owner-only operations are denied to clients behind a proxy.
/// A proxied request looks local, but the operating system knows which user owns the connection, and most proxies add headers.
/// </summary>
public static class ServerOwner
{
    private static readonly string[] ForwardingHeaders = ["Forwarded", "Via", "CDN-Loop"];

    /// <summary>
    /// Whether the operating system reports the user at the other end of a connection. If it does not, a proxy that adds no headers is
    /// mistaken for the owner.
    /// </summary>
    public static bool IsKnown => SocketOwners.AreKnown;

    /// <summary>
    /// Whether the owner sent this request with a tool or typed it into a browser.
    /// Requests from web pages never count, even from this server's own origin, because stored pages are served there.
    /// </summary>
    public static bool Sent(HttpRequest request) => IsConnected(request) && !IsFromPage(request.Headers);

    /// <summary>
    /// Whether a program run by the owner or by root connected from this machine without a proxy. The program may be a browser.
    /// </summary>
    public static bool IsConnected(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return IsLoopback(request.Host.Host) && !IsForwarded(request)
            && IsOwn(request.HttpContext.Features.Get<IConnectionSocketFeature>()?.Socket);
    }

    /// <summary>
    /// Prevents a stored web page from reading a response that the owner has opened, whether from the cache or through a window handle.
    /// </summary>
    public static void HideFromPages(HttpResponse response)
    {
        ArgumentNullException.ThrowIfNull(response);
        response.Headers.CacheControl = "no-store";
        response.Headers.ContentSecurityPolicy = "sandbox";
    }

    // A page can suppress Origin and Referer, but not Sec-Fetch-Site.
    private static bool IsFromPage(IHeaderDictionary headers) =>
        headers.ContainsKey("Origin") || headers.ContainsKey("Referer") || headers["Sec-Fetch-Site"].Any(static site => site != "none");

    // Browsers send Sec-Fetch-Site only to hosts that they recognize as loopback, which excludes [::ffff:127.0.0.1].
    private static bool IsLoopback(string host) => string.Equals(host, "localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? ip) && IPAddress.IsLoopback(ip) && !ip.IsIPv4MappedToIPv6);

    /// <summary>Whether the request shows signs of a proxy. HTTP/1.0 counts as a sign, because nginx uses it by default.</summary>
    private static bool IsForwarded(HttpRequest request) => HttpProtocol.IsHttp10(request.Protocol) || request.Headers.Any(IsForwarding);

    // Matches headers such as X-Forwarded-For, X-Original-For, X-Real-IP, True-Client-IP and CF-Connecting-IP.
    private static bool IsForwarding(KeyValuePair<string, StringValues> header) =>
        header.Key.StartsWith("X-Forwarded", StringComparison.OrdinalIgnoreCase)
        || header.Key.StartsWith("X-Original-", StringComparison.OrdinalIgnoreCase)
        || header.Key.EndsWith("-IP", StringComparison.OrdinalIgnoreCase)
        || ForwardingHeaders.Contains(header.Key, StringComparer.OrdinalIgnoreCase);

    // A request without a socket comes from within this process.
    private static bool IsOwn(Socket? connection) => connection is null
        || (connection is { LocalEndPoint: IPEndPoint here, RemoteEndPoint: IPEndPoint other }
            && IPAddress.IsLoopback(other.Address) && SocketOwners.IsOwn(other, here));
}
