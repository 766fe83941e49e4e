using System.Text.RegularExpressions;

namespace Walrus.Client.Collections;

/// <summary>Escapes and normalizes URL paths. Escaping is minimal, because tools interpret names such as <c>year=2024</c>.</summary>
internal static partial class UrlPath
{
    /// <summary>Escapes a decoded path for a <c>Location</c> header.</summary>
    public static string Escape(string path) => NotInPath().Replace(path, EscapeMatch);

    /// <summary>
    /// Escapes a name for a relative link in HTML. Colons are escaped because they would start a scheme. Quotes are escaped because link
    /// scrapers stop at any quote and do not decode HTML entities.
    /// </summary>
    public static string EscapeLink(string name) => NotInLink().Replace(name, EscapeMatch);

    /// <summary>Normalizes the escapes in a path (RFC 3986, 6.2.2). <c>%2F</c> and <c>/</c> remain distinct.</summary>
    public static string Normalize(string escaped) => EscapedOrNotInPath().Replace(escaped, NormalizeMatch);

    /// <summary>
    /// Returns the forms that redirect rules are matched against: the path as sent, then the minimally escaped file path.
    /// </summary>
    public static string[] SpellingsOf(string escaped)
    {
        string sent = Normalize(MergeSlashes(escaped));
        string plain = Escape(MergeSlashes(Uri.UnescapeDataString(escaped)));
        return sent == plain ? [sent] : [sent, plain];
    }

    /// <summary>Drops leading slashes, and merges repeated ones.</summary>
    public static string MergeSlashes(string path) => Slashes().Replace(path.TrimStart('/'), "/");

    private static string EscapeMatch(Match match) => Uri.EscapeDataString(match.Value);

    private static string NormalizeMatch(Match match) => match.Value switch
    {
        ['%', <= '7', _] => Uri.EscapeDataString(Uri.UnescapeDataString(match.Value)),
        ['%', _, _] => match.Value.ToUpperInvariant(),
        _ => EscapeMatch(match),
    };

    [GeneratedRegex("[^-A-Za-z0-9._~!$&'()*+,;=:@/]+")]
    private static partial Regex NotInPath();

    [GeneratedRegex(@"[^-A-Za-z0-9._~!$()+,;=@/\u00a1-\uffff]+")]
    private static partial Regex NotInLink();

    [GeneratedRegex("%(?:[0-9A-Fa-f]{2})?|[^-A-Za-z0-9._~!$&'()*+,;=:@/%]+")]
    private static partial Regex EscapedOrNotInPath();

    [GeneratedRegex("//+")]
    private static partial Regex Slashes();
}
