using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Gateway.Resuming;

/// <summary>
/// Where the other parts of an upload go. <c>Location</c> is a query on the address that took the first part: it holds below whatever path
/// a proxy serves the gateway at, and also where a script appends it to the gateway's address.
/// </summary>
public static class UploadAddress
{
    internal const string Path = "/v1/uploads/";
    private const string Parameter = "upload";

    internal static string LocationOf(string upload) => $"?{Parameter}={upload}";

    /// <summary>Leads requests with such a query to the upload. Call it before routing.</summary>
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

    /// <summary>Nothing else takes <c>PATCH</c>, and <c>curl -T</c> appends the name of its file to an address without a path.</summary>
    private static bool MayBeForUpload(HttpRequest request) => HttpMethods.IsPatch(request.Method)
        || (request.Path.Value is "/" or "/v1/blobs"
            && (HttpMethods.IsHead(request.Method) || HttpMethods.IsGet(request.Method) || HttpMethods.IsDelete(request.Method)));
}
