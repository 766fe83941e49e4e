using System.Collections.Frozen;
using System.Numerics;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Websites;

/// <summary>The host names that are origins of collections and sites (collections 6).</summary>
/// <param name="Domain">The wildcard domain, with the scheme and port that visitors use if they differ from the gateway's.</param>
/// <param name="Names">Maps labels and full host names to ids.</param>
internal sealed record SiteHosts(SiteDomain? Domain, FrozenDictionary<string, Bytes32> Names)
{
    public const string ExpectedNames = "a comma-separated list of NAME=ID, such as docs=0x12…,www.example.com=0x34…";

    private const string Local = "localhost", Digits = "0123456789abcdefghijklmnopqrstuvwxyz";
    private const int LabelLength = 50;

    public static SiteHosts Default { get; } = new(null, FrozenDictionary<string, Bytes32>.Empty);

    /// <summary>The gateway's public URL, or null to use each request's <c>Host</c> header.</summary>
    public Uri? GatewayUrl { get; init; }

    /// <summary>Parses a comma-separated list of <c>name=id</c> entries. Returns null if any entry is invalid or repeated.</summary>
    public static FrozenDictionary<string, Bytes32>? TryParseNames(string text)
    {
        Dictionary<string, Bytes32> names = new(StringComparer.OrdinalIgnoreCase);
        foreach (string entry in text.Split(','))
        {
            if (entry.Split('=', StringSplitOptions.TrimEntries) is not [string name, string id] || !SiteDomain.IsHostName(name)
                || name.Equals(Local, StringComparison.OrdinalIgnoreCase) || ParseId(id) is not { } bytes || !names.TryAdd(name, bytes))
                return null;
        }

        return names.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Parses the id of a collection or site. Returns null if the string is neither.</summary>
    public static Bytes32? ParseId(string? text) =>
        BlobId.TryParse(text, out BlobId collection) ? collection.Bytes : ObjectId.TryParse(text, out ObjectId site) ? site.Bytes : null;

    public static string LabelOf(Bytes32 id)
    {
        BigInteger rest = new(id.ToArray(), isUnsigned: true, isBigEndian: true);
        Span<char> label = stackalloc char[LabelLength];
        for (int i = LabelLength - 1; i >= 0; i--)
        {
            (rest, BigInteger digit) = BigInteger.DivRem(rest, Digits.Length);
            label[i] = Digits[(int)digit];
        }

        return new string(label);
    }

    /// <summary>
    /// Returns whether a host is a site origin rather than the gateway. Every name under the wildcard domain is an origin, but the id is
    /// null if the name is unknown.
    /// </summary>
    public bool IsOrigin(string host, out Bytes32? id)
    {
        host = host.TrimEnd('.');
        int dot = host.IndexOf('.', StringComparison.Ordinal);
        id = dot > 0 && Names.TryGetValue(host, out Bytes32 custom) ? custom : null;
        if (id is not null || dot < 0)
            return id is not null;

        bool isWildcard = Domain is not null && host.EndsWith(Domain.Suffix, StringComparison.OrdinalIgnoreCase);
        ReadOnlySpan<char> parent = host.AsSpan(dot + 1);
        if (parent.Equals(Local, StringComparison.OrdinalIgnoreCase) || parent.Equals(Domain?.Host, StringComparison.OrdinalIgnoreCase))
            id = Names.TryGetValue(host[..dot], out Bytes32 named) ? named : ParseLabel(host[..dot]);
        return isWildcard || id is not null;
    }

    /// <summary>
    /// Returns the origin's URL for a client that uses the given gateway address, or null if that client cannot reach an origin.
    /// </summary>
    public string? FindUrl(Uri gateway, Bytes32 id)
    {
        Uri reached = Domain?.Url ?? gateway;
        // A certificate for localhost does not cover its subdomains, and an origin cannot have a path prefix.
        string? parent = Domain?.Host ?? (gateway is { IsLoopback: true, Scheme: "http", AbsolutePath: "/" } ? Local : null);
        return parent is null ? null : new UriBuilder(reached.Scheme, $"{LabelOf(id)}.{parent}", reached.Port).Uri.AbsoluteUri;
    }

    /// <summary>
    /// Returns the id that is encoded in a host's first label. Returns null for a custom name, which an operator can reassign.
    /// </summary>
    public static Bytes32? IdInHost(string host) => ParseLabel(host.Split('.')[0]);

    private static Bytes32? ParseLabel(string label)
    {
        if (label.Length != LabelLength || !label.All(char.IsAsciiLetterOrDigit))
            return null;
        BigInteger number = label.Aggregate(
            BigInteger.Zero, static (sum, digit) => sum * Digits.Length + Digits.IndexOf(digit, StringComparison.OrdinalIgnoreCase));
        byte[] bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        return bytes.Length > Bytes32.Length ? null : new Bytes32([.. new byte[Bytes32.Length - bytes.Length], .. bytes]);
    }
}

/// <summary>The value of <c>--site-domain</c>.</summary>
internal sealed record SiteDomain(string Host, Uri? Url)
{
    public const string Expected = "a domain or its URL, such as sites.example or https://sites.example";

    public string Suffix { get; } = $".{Host}";

    public static SiteDomain? TryParse(string text)
    {
        if (IsHostName(text))
            return new SiteDomain(text, null);
        bool isUrl = Uri.TryCreate(text, UriKind.Absolute, out Uri? url);
        return isUrl && url is { Scheme: "http" or "https", PathAndQuery: "/" } && IsHostName(url.Host)
            ? new SiteDomain(url.Host, url)
            : null;
    }

    public static bool IsHostName(string text) =>
        Uri.CheckHostName(text) == UriHostNameType.Dns && text.All(char.IsAscii) && text[^1] != '.';
}
