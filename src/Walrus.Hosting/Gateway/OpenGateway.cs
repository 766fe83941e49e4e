using System.Net;
using Walrus.Gateway.Http;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Gateway;

/// <summary>Detects a production gateway through which anyone can store.</summary>
internal static class OpenGateway
{
    /// <summary>Returns the warning for the start and the status, or null if there is no such gateway.</summary>
    public static string? Describe(ServerOptions options)
    {
        // Without a key, the gateway does not check who has made a token.
        if (options.Dev || !options.Roles.HasFlag(ServerRoles.Gateway) || options.Tokens?.Key is not null)
            return null;

        bool hasProxy = options.DashboardOptions.Gateway is not null
            || (!options.HasPrivateGateway && options.GatewaySettings.Proxies != TrustedProxies.None);
        return IPAddress.IsLoopback(options.Bind) && !hasProxy
            ? null
            : $"The gateway on port {options.GatewayPort} takes uploads without a token, so anyone who reaches it can fill the disks and "
                + "spend its WAL. Require tokens with --jwt-decode-secret, or keep strangers away from it.";
    }
}
