using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Dashboard.Http;

/// <summary>The security headers of the dashboard's pages: no code from other origins, and no framing.</summary>
internal static class SecurityHeaders
{
    // Charts position their labels with style attributes. Style sheets and scripts are loaded only from this origin.
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; style-src-attr 'unsafe-inline'; "
        + "base-uri 'self'; form-action 'self'; frame-ancestors 'none';";

    public static void UseSecurityHeaders(this IApplicationBuilder app, DashboardOptions options) => app.Use((http, next) =>
    {
        IHeaderDictionary headers = http.Response.Headers;
        // Files go from the browser straight to the gateway and to S3, and previews come from S3.
        string page = $"{http.Request.Scheme}://{http.Request.Host}";
        string? gateway = options.GatewayUrl(page) is { } url ? ToSource(new Uri(url).GetLeftPart(UriPartial.Authority)) : null;
        string? s3 = options.S3.PolicySource(page) is { } origin ? ToSource(origin) : null;
        string previews = s3 is null ? "img-src 'self' data:;" : $"img-src 'self' data: {s3}; media-src {s3}; frame-src {s3};";
        string?[] parts = [Policy, previews, "connect-src 'self'", gateway, s3];
        headers.ContentSecurityPolicy = string.Join(' ', parts.OfType<string>());
        headers.XContentTypeOptions = "nosniff";
        // A stored page that opens the dashboard must not keep a handle to its tab, or it could swap the wallet for a copy. Browsers
        // honor this header only where the wallet works, and complain about it elsewhere.
        if (http.Request.IsHttps || IsLoopback(http.Request.Host.Host))
            headers["Cross-Origin-Opener-Policy"] = "same-origin";
        // With no-referrer, the sign-in and sign-out forms would not send their origin.
        headers["Referrer-Policy"] = options.SignIn is null ? "no-referrer" : "same-origin";
        return next(http);
    });

    /// <summary>A policy cannot name an IPv6 address, so such an origin becomes its scheme and port with any host.</summary>
    private static string ToSource(string origin) => origin.Split('[', ']') is [var scheme, _, var port] ? $"{scheme}*{port}" : origin;

    private static bool IsLoopback(string host) => IPAddress.TryParse(host, out IPAddress? address)
        ? !address.IsIPv4MappedToIPv6 && IPAddress.IsLoopback(address)
        : $".{host}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
}
