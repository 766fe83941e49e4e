using System.Security.Cryptography;
using System.Text;

namespace Walrus.Gateway.Resuming;

/// <summary>Finds a gateway of the cluster by its name; null if it is down.</summary>
public delegate Uri? FindGateway(string name);

/// <summary>The name of a gateway in its cluster. The uploads that it has begin with it, so that the others find them.</summary>
public static class GatewayName
{
    internal const int Length = 8;

    /// <summary>The name of the gateway of this machine whose uploads are kept in a folder. It is the same after a restart.</summary>
    public static string Of(string spoolFolder) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{Environment.MachineName}:{Path.GetFullPath(spoolFolder)}")))[..Length];
}
