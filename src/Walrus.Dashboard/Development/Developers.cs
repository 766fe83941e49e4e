using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Walrus.ServiceDefaults;

namespace Walrus.Dashboard.Development;

/// <summary>
/// Restricts the development controls to the user who runs the server, on the local machine. The check applies to the request that opens a
/// page's connection, because the buttons use that connection. Pages from other origins are rejected.
/// </summary>
internal static class Developers
{
    /// <summary>The name of the developer role.</summary>
    public const string Role = "developer";

    private static readonly ClaimsPrincipal Developer = new(new ClaimsIdentity([new Claim(ClaimTypes.Role, Role)], "this machine"));

    /// <summary>Assigns the developer role to requests from the server's owner.</summary>
    public static void UseDevelopers(this IApplicationBuilder app) => app.Use(static (http, next) =>
    {
        if (IsFromHere(http.Request))
            http.User = Developer;
        return next(http);
    });

    private static bool IsFromHere(HttpRequest request)
    {
        string origin = request.Headers.Origin.ToString();
        bool isOwnPage = origin.Length == 0 || origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase);
        return isOwnPage && ServerOwner.IsConnected(request);
    }
}
