using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.ServiceDefaults;

namespace Walrus.Gateway.Administration;

/// <summary>Guards the routes that the server's own user may call without the admin token.</summary>
internal static class OwnerOrAdmin
{
    /// <summary>Returns whether the request may go on. If not, it has been answered.</summary>
    public static async Task<bool> AdmitAsync(HttpContext http, AdminToken? token)
    {
        if (ServerOwner.Sent(http.Request) || (token is not null && AdminEndpoints.HasToken(http.Request, token)))
            return true;
        http.Response.Headers.WWWAuthenticate = "Bearer";
        await http.ErrorAsync(
            ErrorStatus.Unauthenticated, "ADMIN_TOKEN_REQUIRED", "ask as the server's user on its machine, or send the admin token");
        return false;
    }
}
