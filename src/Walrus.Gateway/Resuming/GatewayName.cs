using System.Security.Cryptography;
using System.Text;

namespace Walrus.Gateway.Resuming;

/// <summary>Returns the URL of the cluster's gateway with the given name, or null if that gateway is down.</summary>
internal delegate Uri? FindGateway(string name);

/// <summary>A gateway's name within its cluster. Upload ids start with this name, so that other gateways can locate the upload.</summary>
internal static class GatewayName
{
    internal const int Length = 8;

    /// <summary>Derives the name from the machine name and the spool folder, so that it is stable across restarts.</summary>
    public static string Of(string spoolFolder) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{Environment.MachineName}:{Path.GetFullPath(spoolFolder)}")))[..Length];
}
