using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using IPNetwork = System.Net.IPNetwork;

namespace Walrus.Gateway.Http;

/// <summary>The proxies whose <c>X-Forwarded-For</c> and <c>X-Forwarded-Proto</c> headers are trusted.</summary>
internal sealed class TrustedProxies(IPNetwork[] ranges)
{
    public const string Expected = "a comma-separated list of addresses or ranges, such as 127.0.0.1,10.0.0.0/8";

    public static readonly TrustedProxies None = new([]);

    private static readonly TrustedProxies Private =
        TryParse("127.0.0.0/8,10.0.0.0/8,100.64.0.0/10,169.254.0.0/16,172.16.0.0/12,192.168.0.0/16,::1,fc00::/7,fe80::/10")!;

    private static readonly string[] ForwardingHeaders =
        ["X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Host", "X-Real-IP", "Forwarded"];

    /// <summary>Parses a comma-separated list of addresses and ranges. Returns null if any entry is invalid.</summary>
    public static TrustedProxies? TryParse(string text)
    {
        IPNetwork?[] all = [.. text.Split(',', StringSplitOptions.TrimEntries).Select(TryParseRange)];
        return all.Contains(null) ? null : new TrustedProxies([.. all.OfType<IPNetwork>()]);
    }

    /// <summary>Adds middleware that applies the client's address and scheme to requests from these proxies.</summary>
    public void Use(IApplicationBuilder application)
    {
        if (ranges is [])
            return;

        ForwardedHeadersOptions options = new()
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto,
            ForwardLimit = null,
        };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        Array.ForEach(ranges, options.KnownIPNetworks.Add);
        application.Use(RecordHiddenClient).UseForwardedHeaders(options);
    }

    public (IPAddress? Address, bool IsSecure, bool IsHidden) DescribeClient(HttpContext http) =>
        (AddressOf(http), IsSecure(http), HidesClient(http));

    private static IPAddress? AddressOf(HttpContext http) =>
        http.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : http.Connection.RemoteIpAddress;

    /// <summary>Returns whether a proxy forwarded the request and the client's address is unknown.</summary>
    private bool HidesClient(HttpContext http) => ranges is [] ? IsForwarded(http) : http.Items.ContainsKey(this);

    /// <summary>
    /// Returns whether the client uses HTTPS. If no proxies are configured, any peer on a private network is trusted to say so.
    /// </summary>
    private bool IsSecure(HttpContext http) => http.Request.IsHttps
        || (ranges is [] && http.Request.Headers["X-Forwarded-Proto"] == "https" && (AddressOf(http) is null || Private.Sent(http)));

    private static bool IsForwarded(HttpContext http) => Array.Exists(ForwardingHeaders, http.Request.Headers.ContainsKey);

    /// <summary>Parses an address or range. Short forms are rejected, because the address parser would read "10" as 0.0.0.10.</summary>
    private static IPNetwork? TryParseRange(string text) => text switch
    {
        _ when !text.Contains(':', StringComparison.Ordinal) && text.AsSpan().Count('.') != 3 => null,
        _ when IPNetwork.TryParse(text, out IPNetwork range) => range,
        _ => IPAddress.TryParse(text, out IPAddress? one) ? new IPNetwork(one, 8 * one.GetAddressBytes().Length) : null,
    };

    private bool Sent(HttpContext http) => AddressOf(http) is { } peer && Array.Exists(ranges, range => range.Contains(peer));

    /// <summary>
    /// Marks requests whose proxy does not identify the client, so that the proxy's address is not mistaken for the client's.
    /// </summary>
    private Task RecordHiddenClient(HttpContext http, RequestDelegate next)
    {
        string? client = http.Request.Headers.GetCommaSeparatedValues("X-Forwarded-For").LastOrDefault();
        if (Sent(http) && IsForwarded(http) && !IPEndPoint.TryParse(client ?? "", out _))
            http.Items[this] = null;
        return next(http);
    }
}
