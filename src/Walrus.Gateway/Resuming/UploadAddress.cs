using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Gateway.Resuming;

/// <summary>
/// The address for the remaining parts of an upload. <c>Location</c> is only a query string, relative to the first request's URL. It
/// therefore works under any path prefix that a proxy adds, and when a script appends it to the gateway's address.
/// </summary>
internal static class UploadAddress
{
    internal const string Path = "/v1/uploads/";
    private const string Parameter = "upload";

    internal static string LocationOf(string upload) => $"?{Parameter}={upload}";

    /// <summary>Rewrites requests that have an upload query to the upload's route. Call this before routing.</summary>
    public static IApplicationBuilder UseUploadAddresses(this IApplicationBuilder app)
    {
        ArgumentNullException.ThrowIfNull(app);
        return app.Use(static (http, next) =>
        {
            if (MayBeForUpload(http.Request) && http.Request.Query[Parameter].ToString() is { Length: > 0 } upload)
                http.Request.Path = Path + upload;
            return next(http);
        });
    }

    /// <summary>
    /// Matches <c>PATCH</c> on any path, because no other route uses it and <c>curl -T</c> appends the file name to a URL without a path.
    /// </summary>
    private static bool MayBeForUpload(HttpRequest request) => HttpMethods.IsPatch(request.Method)
        || (request.Path.Value is "/" or "/v1/blobs"
            && (HttpMethods.IsHead(request.Method) || HttpMethods.IsGet(request.Method) || HttpMethods.IsDelete(request.Method)));
}
