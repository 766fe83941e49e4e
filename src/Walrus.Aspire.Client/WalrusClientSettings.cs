namespace Walrus;

/// <summary>The configuration section <c>Aspire:Walrus:Client</c>; a subsection with the name of a connection overrides it.</summary>
public sealed class WalrusClientSettings
{
    /// <summary>The gateway. A connection string takes precedence over the section.</summary>
    public Uri? Endpoint { get; set; }

    /// <summary>Leaves out the health check of the gateway.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Leaves the client's activities out of OpenTelemetry.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>Options of the client: account, verification, encryption and retries.</summary>
    public WalrusClientOptions Options { get; } = new();
}
