namespace Walrus;

/// <summary>
/// The settings in the configuration section <c>Aspire:Walrus:Client</c>. A subsection named after a connection overrides them.
/// </summary>
public sealed class WalrusClientSettings
{
    /// <summary>The URL of the gateway. A connection string takes precedence over the configuration section.</summary>
    public Uri? Endpoint { get; set; }

    /// <summary>Whether the gateway health check is disabled.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether OpenTelemetry tracing of the client is disabled.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>The client's options for the account, verification, encryption and retries.</summary>
    public WalrusClientOptions Options { get; } = new();
}
