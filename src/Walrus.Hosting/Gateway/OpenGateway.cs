using System.Net;
using Walrus.Gateway.Http;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Gateway;

/// <summary>Detects a production gateway that lets anyone store blobs.</summary>
internal static class OpenGateway
{
    /// <summary>Returns the warning to show at startup and in the status, or null if the gateway is not open to everyone.</summary>
    public static string? Describe(ServerOptions options)
    {
        // Without a key, the gateway cannot verify who issued a token. Tokens therefore restrict access only if a key is configured.
        if (options.Dev || !options.Roles.HasFlag(ServerRoles.Gateway) || options.GatewaySettings.Tokens?.Key is not null)
            return null;
        if (options.GatewaySettings.PaysOnlyForOwner)
            return null;

        bool hasProxy = options.DashboardOptions.Gateway is not null
            || (!options.HasPrivateGateway && options.GatewaySettings.Proxies != TrustedProxies.None);
        return IPAddress.IsLoopback(options.Bind) && !hasProxy
            ? null
            : $"The gateway on port {options.GatewayPort} takes uploads without a token, so anyone who reaches it can fill the disks and "
                + "spend its WAL. Require tokens with --jwt-decode-secret, or keep strangers away from it.";
    }
}
