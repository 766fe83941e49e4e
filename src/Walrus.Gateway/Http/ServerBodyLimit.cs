using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Walrus.Gateway.Http;

/// <summary>
/// Controls the web server's own request body limit. If a client exceeds it, the server closes the connection before the client can read
/// the error. Without the limit, the server keeps reading for a few seconds.
/// </summary>
internal static class ServerBodyLimit
{
    /// <summary>Removes the limit for this request, unless reading of the body has already started.</summary>
    public static void Lift(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } server)
            server.MaxRequestBodySize = null;
    }
}
