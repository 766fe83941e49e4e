namespace Walrus.ServiceDefaults;

/// <summary>The two kinds of public HTTP API, which follow slightly different conventions.</summary>
public enum HttpSurface
{
    /// <summary>
    /// An aggregator, publisher or upload relay. Preflight responses may be cached for a day, and <c>GET /status</c> is served.
    /// </summary>
    Daemon,

    /// <summary>A storage node. Preflight responses do not specify a cache duration.</summary>
    StorageNode,
}
