namespace Walrus;

/// <summary>
/// The settings in the configuration section <c>Aspire:Walrus:S3</c>. A subsection named after a connection overrides them.
/// </summary>
public sealed class WalrusS3Settings
{
    /// <summary>Whether the bucket's health check is disabled.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether OpenTelemetry tracing of the client is disabled.</summary>
    public bool DisableTracing { get; set; }
}
