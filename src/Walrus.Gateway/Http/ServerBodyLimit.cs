using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Walrus.Gateway.Http;

/// <summary>
/// The web server's own limit for bodies. When a client sends more, the server breaks the connection before the client has read why. With
/// the limit lifted, the server reads on for some seconds.
/// </summary>
internal static class ServerBodyLimit
{
    /// <summary>Lifts the limit for this request, unless its body is being read.</summary>
    public static void Lift(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } server)
            server.MaxRequestBodySize = null;
    }
}
