namespace Walrus.S3.Model;

/// <summary>A bucket's website configuration. It is stored as JSON, so properties must never be renamed.</summary>
internal sealed record WebsiteSettings
{
    public string? Index { get; init; }

    public string? ErrorKey { get; init; }

    /// <summary>The redirect for all requests. If it is set, no other property is set.</summary>
    public RoutingRule? RedirectAll { get; init; }

    public RoutingRule[]? Rules { get; init; }
}

/// <summary>Redirects requests for keys with a prefix, optionally only if they would result in an error.</summary>
internal sealed record RoutingRule(
    string? Prefix, int? Error, string? Protocol, string? Host, string? NewPrefix, string? NewKey, int? Status);
