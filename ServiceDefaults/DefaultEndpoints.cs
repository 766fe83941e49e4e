namespace Walrus.ServiceDefaults;

/// <summary>Paths and tags that every listener has in common.</summary>
public static class DefaultEndpoints
{
    /// <summary>Answers 200 when every health check passes, else 503.</summary>
    public const string Health = "/health";

    /// <summary>Answers 200 when every check tagged <see cref="LiveTag"/> passes, else 503.</summary>
    public const string Alive = "/alive";

    /// <summary>Metrics of the process as Prometheus text.</summary>
    public const string Metrics = "/metrics";

    /// <summary>The key, in the data of a health check's result, of a description that every client may read.</summary>
    public const string PublicDescription = "public";

    /// <summary>Tag of the health checks that <see cref="Alive"/> looks at.</summary>
    public const string LiveTag = "live";
}
