using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Walrus.ServiceDefaults;

namespace Walrus.Dashboard.Http;

/// <summary>
/// Recognizes the user who runs the server, on the local machine. Only this user may see the server's folders, and use the development
/// controls. The check applies to the request that opens a page's connection, because the buttons use that connection. Pages from other
/// origins are rejected.
/// </summary>
internal static class Owners
{
    public const string Role = "owner";

    public static void UseOwners(this IApplicationBuilder app) => app.Use(static (http, next) =>
    {
        if (IsFromHere(http.Request))
            http.User.AddIdentity(new ClaimsIdentity([new Claim(ClaimTypes.Role, Role)]));
        return next(http);
    });

    private static bool IsFromHere(HttpRequest request)
    {
        string origin = request.Headers.Origin.ToString();
        bool isOwnPage = origin.Length == 0 || origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase);
        return isOwnPage && ServerOwner.IsConnected(request);
    }
}
