namespace Walrus.ServiceDefaults;

/// <summary>Paths and tags that every listener has in common.</summary>
public static class DefaultEndpoints
{
    /// <summary>The path that returns 200 if every health check passes, and 503 otherwise.</summary>
    public const string Health = "/health";

    /// <summary>The path that returns 200 if every check tagged <see cref="LiveTag"/> passes, and 503 otherwise.</summary>
    public const string Alive = "/alive";

    /// <summary>The path that returns the process's metrics in the Prometheus text format.</summary>
    public const string Metrics = "/metrics";

    /// <summary>The key under which a health check result's data holds a description that any client may read.</summary>
    public const string PublicDescription = "public";

    /// <summary>The tag of the health checks that <see cref="Alive"/> runs.</summary>
    public const string LiveTag = "live";
}
