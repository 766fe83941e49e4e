using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;

namespace Walrus.Gateway.Http;

/// <summary>
/// Middleware that post-processes error responses. Errors are never cached, because missing content may appear a moment later. A request
/// that matches no route gets a one-line explanation with the correct call. Clients can read the error even while still sending a body.
/// </summary>
internal static class ErrorAdvice
{
    private const string ApiPage = "/v1/api";

    /// <summary>Adds the middleware. Call this before the routes are mapped.</summary>
    public static IApplicationBuilder UseErrorAdvice(this IApplicationBuilder app)
    {
        ArgumentNullException.ThrowIfNull(app);
        return app.Use(static next => async http =>
        {
            http.Response.OnStarting(FinishError, http);
            await next(http);
            if (!http.Response.HasStarted
                && http.Response
                    is { StatusCode: StatusCodes.Status404NotFound or StatusCodes.Status405MethodNotAllowed, ContentType: null })
                await ExplainAsync(http);
        });
    }

    private static Task FinishError(object state)
    {
        HttpContext http = (HttpContext)state;
        if (http.Response.StatusCode >= StatusCodes.Status400BadRequest)
        {
            http.Response.Headers.CacheControl = "no-store";
            ServerBodyLimit.Lift(http);
        }

        return Task.CompletedTask;
    }

    private static Task ExplainAsync(HttpContext http)
    {
        bool isPerson = http.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);
        if (http.Request.Path == "/" && isPerson && HttpMethods.IsGet(http.Request.Method))
        {
            http.Response.Redirect(ApiPage);
            return Task.CompletedTask;
        }

        return http.RefuseAsync(http.Response.StatusCode, Explain(http) + "\n");
    }

    private static string Explain(HttpContext http)
    {
        string gateway = UriHelper.BuildAbsolute(http.Request.Scheme, http.Request.Host).TrimEnd('/');
        // Escape the path so that it cannot inject control characters into a terminal.
        string path = http.Request.Path.ToUriComponent();
        if (http.Response.StatusCode == StatusCodes.Status404NotFound)
            return $"There is nothing at {path}. All calls: {gateway}{ApiPage}";
        if (path.StartsWith("/v1/quilts", StringComparison.Ordinal))
            return $"Files are stored as a quilt with PUT, one -F for each: curl -X PUT -F NAME=@FILE {gateway}/v1/quilts";
        if (!path.StartsWith("/v1/blobs", StringComparison.Ordinal))
            return $"{http.Request.Method} is not allowed here, only {http.Response.Headers.Allow}. All calls: {gateway}{ApiPage}";
        if (HttpMethods.IsDelete(http.Request.Method))
            return "Only the owner of a blob can delete it, on the ledger: walrus delete --blob-ids BLOB_ID";
        if (HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method))
            return $"A blob is read by its id: curl {gateway}/v1/blobs/BLOB_ID";
        return http.Request.HasFormContentType && http.Request.ContentType!.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase)
            ? $"Files from a form are stored as a quilt: curl -X PUT -F NAME=@FILE {gateway}/v1/quilts"
            : $"A blob is stored with PUT, without a name after the path: curl -X PUT --data-binary @FILE {gateway}/v1/blobs";
    }
}
