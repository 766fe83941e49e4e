using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Node.Http;

/// <summary>Allows scripts from any origin to call a storage node.</summary>
internal static class CrossOrigin
{
    /// <summary>
    /// Adds the CORS headers to every response, and handles all OPTIONS requests. Scripts may send any header. The requested header names
    /// are echoed, because <c>*</c> does not cover <c>Authorization</c>.
    /// </summary>
    public static IApplicationBuilder UseStorageNodeCrossOrigin(this IApplicationBuilder app) => app.Use(static (context, next) =>
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.AccessControlAllowOrigin = "*";
        headers.Vary = "origin, access-control-request-method, access-control-request-headers";
        if (!HttpMethods.IsOptions(context.Request.Method))
            return next(context);
        string? announced = context.Request.Headers.AccessControlRequestHeaders;
        headers.AccessControlAllowMethods = "*";
        headers.AccessControlAllowHeaders = string.IsNullOrEmpty(announced) ? "*" : announced;
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Response.ContentLength = 0;
        return Task.CompletedTask;
    });
}
