using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Walrus.ServiceDefaults;

namespace Walrus.Dashboard.Development;

/// <summary>
/// Restricts the development controls to the user who runs the server, at this machine. The request that opens a page's connection counts,
/// as the buttons work over it. A page of another origin is refused.
/// </summary>
internal static class Developers
{
    /// <summary>The role of a developer.</summary>
    public const string Role = "developer";

    private static readonly ClaimsPrincipal Developer = new(new ClaimsIdentity([new Claim(ClaimTypes.Role, Role)], "this machine"));

    /// <summary>Gives requests of the server's owner the role.</summary>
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
