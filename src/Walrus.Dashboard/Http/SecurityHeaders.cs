using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Dashboard.Http;

/// <summary>The security headers of the dashboard's pages: no content from other origins, and no framing.</summary>
internal static class SecurityHeaders
{
    // MudBlazor gives some elements a style attribute. Style sheets and scripts come from here alone.
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; style-src-attr 'unsafe-inline'; img-src 'self' data:; "
        + "base-uri 'self'; form-action 'self'; frame-ancestors 'none'; connect-src 'self'";

    public static void UseSecurityHeaders(this IApplicationBuilder app, DashboardOptions options) => app.Use((http, next) =>
    {
        IHeaderDictionary headers = http.Response.Headers;
        // Files go from the browser straight to the gateway and to S3.
        string page = $"{http.Request.Scheme}://{http.Request.Host}";
        string?[] parts = [Policy, options.GatewayUrl(page) is { } gateway ? new Uri(gateway).GetLeftPart(UriPartial.Authority) : null, options.S3.PolicySource(page)];
        headers.ContentSecurityPolicy = string.Join(' ', parts.OfType<string>());
        headers.XContentTypeOptions = "nosniff";
        // With no-referrer, the forms for signing in and out would not name their origin.
        headers["Referrer-Policy"] = options.SignIn is null ? "no-referrer" : "same-origin";
        return next(http);
    });
}
