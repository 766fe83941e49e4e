using Walrus.Core.Identifiers;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.SignIn;
using Walrus.Evm;
using Walrus.Ledger.Accounts;

namespace Walrus.Dashboard;

/// <summary>The settings that the host gives the dashboard.</summary>
/// <param name="GatewayPort">The port of this process's gateway, from which browsers get blobs, or null if there is none.</param>
internal sealed record DashboardOptions(int? GatewayPort)
{
    /// <summary>Whether the server was started with <c>--dev</c>, which enables fault injection from the dashboard.</summary>
    public bool IsDevelopment { get; init; }

    /// <summary>The gateway's URL for browsers, or null to use the dashboard's host with the gateway's port.</summary>
    public Uri? Gateway { get; init; }

    /// <summary>Whether uploads may require a token.</summary>
    public bool TakesToken { get; init; }

    /// <summary>The base path of the dashboard's pages, with leading and trailing slashes.</summary>
    public string BasePath { get; init; } = "/";

    internal S3Location S3 { get; init; } = new();

    /// <summary>The account that pays the faucet and subsidies of a development network, or null if this process lacks it.</summary>
    internal Ed25519Account? DevelopmentAccount { get; init; }

    /// <summary>Returns the keeper's report. Null if this process does not run a keeper.</summary>
    internal Func<KeeperReport>? ReadKeeper { get; init; }

    /// <summary>The sign-in options, or null if the pages are public.</summary>
    internal SignInOptions? SignIn { get; init; }

    /// <summary>
    /// Whether <c>/metrics</c> also requires sign-in. This is set when the process serves the metrics on a private listener too.
    /// </summary>
    internal bool GuardsMetrics { get; init; }

    /// <summary>Finds the origin of a collection or site, for a browser that reaches the gateway at this address.</summary>
    internal Func<Uri, Bytes32, string?> FindOrigin { get; init; } = static (_, _) => null;

    /// <summary>
    /// Returns the origin of a collection or site, or otherwise its route under <c>/v1/</c>. Returns null if there is no gateway.
    /// </summary>
    internal string? FindSiteUrl(string address, Bytes32 id, string route) =>
        GatewayUrl(address) is { } gateway ? FindOrigin(new Uri(gateway), id) ?? $"{gateway}/v1/{route}/" : null;

    /// <summary>
    /// Returns the gateway's URL for a browser that reached the dashboard at <paramref name="address"/>, or null if there is no gateway.
    /// </summary>
    public string? GatewayUrl(string address) => Gateway?.ToString().TrimEnd('/')
        ?? (GatewayPort is { } port ? new UriBuilder(address) { Port = port, Path = "" }.Uri.ToString().TrimEnd('/') : null);
}
