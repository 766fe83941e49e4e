using Walrus.Core.Identifiers;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.SignIn;
using Walrus.Evm;

namespace Walrus.Dashboard;

/// <summary>The settings that the host gives the dashboard.</summary>
/// <param name="GatewayPort">Port of the gateway in this process, where browsers get blobs; null when it has none.</param>
public sealed record DashboardOptions(int? GatewayPort)
{
    /// <summary>Whether the network may be made to fail from here: the server was started with <c>--dev</c>.</summary>
    public bool IsDevelopment { get; init; }

    /// <summary>Where browsers reach the gateway; null: at the dashboard's host, on the gateway's port.</summary>
    public Uri? Gateway { get; init; }

    /// <summary>Whether stores may need a token.</summary>
    public bool TakesToken { get; init; }

    /// <summary>Path of the dashboard's pages, with a slash at both ends.</summary>
    public string BasePath { get; init; } = "/";

    internal S3Location S3 { get; init; } = new();

    /// <summary>Null if this process runs no keeper.</summary>
    internal Func<KeeperReport>? ReadKeeper { get; init; }

    /// <summary>Null if the pages are open to all.</summary>
    internal SignInOptions? SignIn { get; init; }

    /// <summary>Finds the origin of a collection or site, for a browser that reaches the gateway at this address.</summary>
    internal Func<Uri, Bytes32, string?> FindOrigin { get; init; } = static (_, _) => null;

    /// <summary>The origin of a collection or site, or else its route below <c>/v1/</c>; null without a gateway.</summary>
    internal string? FindSiteUrl(string address, Bytes32 id, string route) =>
        GatewayUrl(address) is { } gateway ? FindOrigin(new Uri(gateway), id) ?? $"{gateway}/v1/{route}/" : null;

    /// <summary>
    /// Address of the gateway for a browser that reached the dashboard under <paramref name="address"/>; null without one.
    /// </summary>
    public string? GatewayUrl(string address) => Gateway?.ToString().TrimEnd('/')
        ?? (GatewayPort is { } port ? new UriBuilder(address) { Port = port, Path = "" }.Uri.ToString().TrimEnd('/') : null);
}
