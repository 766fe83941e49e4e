namespace Walrus.S3.Model;

/// <summary>A bucket's website configuration. It is stored as JSON, so a property keeps its name for good.</summary>
internal sealed record WebsiteSettings
{
    public string? Index { get; init; }

    public string? ErrorKey { get; init; }

    /// <summary>If set, nothing else is.</summary>
    public RoutingRule? RedirectAll { get; init; }

    public RoutingRule[]? Rules { get; init; }
}

/// <summary>Redirects the keys with a prefix, or only those of them that would be answered with an error.</summary>
internal sealed record RoutingRule(
    string? Prefix, int? Error, string? Protocol, string? Host, string? NewPrefix, string? NewKey, int? Status);
