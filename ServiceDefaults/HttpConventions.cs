using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Walrus.ServiceDefaults;

/// <summary>
/// Conventions for all paths of the Walrus HTTP APIs: cross-origin requests are allowed from any origin, and every <c>OPTIONS</c> request
/// succeeds. The built-in CORS middleware does neither unless the request has an <c>Origin</c> header.
/// </summary>
public static class HttpConventions
{
    private const string PreflightAgeSeconds = "86400";
    private const string VaryingHeaders = "origin, access-control-request-method, access-control-request-headers";
    private const string ExposedHeaders =
        "ETag, Content-Range, Accept-Ranges, Location, Retry-After, X-Quilt-Patch-Identifier, "
        + "X-Walrus-Height, Upload-Offset, Upload-Complete, Upload-Length, Upload-Limit";

    /// <summary>The paths of the development and admin controls, which never allow cross-origin requests.</summary>
    private static readonly PathString[] Controls = ["/dev", "/admin"];

    /// <summary>The valid characters in a list of header names (RFC 9110). A list with other characters is not echoed.</summary>
    private static readonly SearchValues<char> HeaderListCharacters = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~, ");

    /// <summary>
    /// Adds the CORS headers to every response, responds to every <c>OPTIONS</c> request with 200, and serves <c>GET /status</c>. Call this
    /// before adding any other middleware that writes responses.
    /// </summary>
    /// <param name="app">The listener.</param>
    /// <param name="surface">The kind of API that the listener serves.</param>
    public static WebApplication UseWalrusHttpConventions(this WebApplication app, HttpSurface surface = HttpSurface.Daemon)
    {
        ArgumentNullException.ThrowIfNull(app);
        app.Use((context, next) =>
        {
            if (Array.Exists(Controls, path => context.Request.Path.StartsWithSegments(path)))
                return next(context);
            // Set the headers as late as possible, because the exception handler clears any headers that are already set.
            context.Response.OnStarting(OpenToEveryOrigin, context.Response);
            if (!HttpMethods.IsOptions(context.Request.Method))
                return next(context);
            SetPreflight(context, surface);
            // A route that handles OPTIONS itself may add to the response.
            return context.GetEndpoint()?.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods.Contains(HttpMethods.Options) == true
                ? next(context)
                : Task.CompletedTask;
        });
        if (surface == HttpSurface.Daemon)
            app.MapMethods("/status", [HttpMethods.Get, HttpMethods.Head], () => TypedResults.Text("OK"));
        return app;
    }

    /// <summary>Applies the same CORS rules to every path of a site. The site may replace the CORS headers with its own.</summary>
    internal static IApplicationBuilder UseSiteCors(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        context.Response.OnStarting(OpenByDefault, context.Response);
        if (HttpMethods.IsOptions(context.Request.Method))
            SetPreflight(context, HttpSurface.Daemon);
        return next(context);
    });

    private static Task OpenByDefault(object state)
    {
        IHeaderDictionary headers = ((HttpResponse)state).Headers;
        headers.TryAdd(HeaderNames.AccessControlAllowOrigin, "*");
        headers.TryAdd(HeaderNames.AccessControlExposeHeaders, ExposedHeaders);
        return Task.CompletedTask;
    }

    private static Task OpenToEveryOrigin(object state)
    {
        IHeaderDictionary headers = ((HttpResponse)state).Headers;
        headers.AccessControlAllowOrigin = "*";
        headers.AccessControlExposeHeaders = ExposedHeaders;
        headers.Append(HeaderNames.Vary, VaryingHeaders);
        return Task.CompletedTask;
    }

    private static void SetPreflight(HttpContext context, HttpSurface surface)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.AccessControlAllowMethods = "*";
        headers.AccessControlAllowHeaders = AllowedHeaders(context.Request.Headers.AccessControlRequestHeaders);
        if (surface == HttpSurface.Daemon)
            headers.AccessControlMaxAge = PreflightAgeSeconds;
        headers.ContentLength = 0;
    }

    /// <summary>Echoes the requested header names, because browsers do not treat <c>*</c> as including <c>Authorization</c>.</summary>
    private static string AllowedHeaders(StringValues requested)
    {
        string names = requested.ToString();
        return names.Length > 0 && !names.AsSpan().ContainsAnyExcept(HeaderListCharacters) ? names : "*";
    }
}
