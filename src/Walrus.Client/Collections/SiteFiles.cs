using System.Buffers;
using System.Collections.Frozen;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Walrus.Client.Collections;

/// <summary>A redirect or rewrite rule.</summary>
/// <param name="FindTarget">Maps a path without its leading slash to an escaped path or URL, or to null if the rule does not match.</param>
/// <param name="Status">3xx redirects the client. Any other status serves the target's file.</param>
/// <param name="IsForced">Whether the rule applies even if a file exists at the path.</param>
internal sealed record RedirectRule(Func<string, string?> FindTarget, int Status, bool IsForced)
{
    /// <summary>A special target that stops rule processing: neither this rule nor a later one applies.</summary>
    public const string Stay = "";
}

internal sealed record HeaderRule(PathPattern Pattern, string Name, string Value);

/// <summary>Reads <c>_redirects</c> and <c>_headers</c>, in Netlify's format. Unsupported lines are skipped and reported.</summary>
internal static partial class SiteFiles
{
    public const string Redirects = "_redirects", Headers = "_headers";
    public const int MaxBytes = 256 << 10;

    /// <summary>The header that sets a password on Netlify. In a public collection, it would only reveal the password.</summary>
    public const string PasswordHeader = "Basic-Auth";

    // Limits the length of an expanded target, because each placeholder can expand to the whole path.
    private const int MaxPlaceholders = 32;

    private static readonly SearchValues<char> NameLetters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~");

    // The headers that a site cannot set. The server controls response framing, and Alt-Svc and Set-Cookie could affect other origins.
    private static readonly FrozenSet<string> Reserved = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "accept-ranges", "connection", "content-length", "content-range", "date", "etag", "keep-alive", "location", "te", "trailer",
        "transfer-encoding", "upgrade", "alt-svc", "set-cookie", PasswordHeader);

    /// <summary>Parses redirect rules. They match paths that were normalized with <see cref="UrlPath.Normalize"/>.</summary>
    public static List<RedirectRule> ReadRedirects(string text, Action<string> warn)
    {
        List<RedirectRule> rules = [];
        foreach ((int number, string line) in LinesOf(text))
        {
            string[] words = [.. line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).TakeWhile(static word => word[0] != '#')];
            string status = words.Length > 2 ? words[2] : "301";
            _ = int.TryParse(status.TrimEnd('!'), NumberStyles.None, CultureInfo.InvariantCulture, out int code);
            if (FindFault(words, code) is { } fault)
            {
                warn($"{Redirects}, line {number} is skipped: {fault}.");
                continue;
            }

            if (FindDifference(line, words[0], words[1], code) is { } difference)
                warn($"{Redirects}, line {number} works differently on Netlify: {difference}.");

            rules.Add(new RedirectRule(CreateMatcher(words[0], words[1], code), code, status.EndsWith('!')));
        }

        return rules;
    }

    /// <summary>Parses header rules. They match decoded paths, so a file gets its headers regardless of how its URL is escaped.</summary>
    public static List<HeaderRule> ReadHeaders(string text, Action<string> warn)
    {
        List<HeaderRule> rules = [];
        PathPattern? pattern = null;
        foreach ((int number, string indented) in LinesOf(text))
        {
            string line = indented.Trim();
            string[] header = line.Split(':', 2, StringSplitOptions.TrimEntries);
            if (line[0] == '/' || IsUrl(line))
                pattern = line[0] == '/' ? new PathPattern(Uri.UnescapeDataString(line)) : null;
            else if (pattern is null)
                Skip("it does not follow a path");
            else if (header is not [string name, string value] || !IsHeader(name, value))
                Skip("expected 'Name: value' in ASCII");
            else if (Reserved.Contains(name) || IsForProxies(name))
                Skip($"a site cannot set {name}");
            else
                rules.Add(new HeaderRule(pattern, name, value));

            void Skip(string fault) => warn($"{Headers}, line {number} is skipped: {fault}.");
        }

        return rules;
    }

    /// <summary>Whether a proxy or a CDN would obey this header, for example by sending one of its own files.</summary>
    public static bool IsForProxies(string header) => ProxyHeader().IsMatch(header);

    /// <summary>Escapes only the characters that are not allowed in a <c>Location</c> header.</summary>
    public static string EscapeTarget(string target) =>
        NotVisibleAscii().Replace(target, static match => Uri.EscapeDataString(match.Value));

    /// <summary>
    /// Creates the function that maps a path to a rule's target. As on Netlify, <c>/* /en/:splat</c> skips the paths that start with
    /// <c>/en</c>, which would redirect forever.
    /// </summary>
    private static Func<string, string?> CreateMatcher(string source, string target, int status)
    {
        PathPattern pattern = new(UrlPath.Normalize(source));
        string escaped = EscapeTarget(target);
        string start = FromSplat().Replace(escaped, "");
        bool avoidsLoops = CanLoop(source, status) && start.StartsWith('/') && !IsOwnFolder(source, target);
        return path =>
        {
            if (pattern.Match(path) is not { } values)
                return null;
            string filled = Fill(escaped, values);
            bool loops = avoidsLoops && path.AsSpan().StartsWith(start.AsSpan(1)) && pattern.Match(filled) is not null;
            return loops ? RedirectRule.Stay : filled;
        };
    }

    private static bool CanLoop(string path, int status) => status != 200 && path.Contains('*', StringComparison.Ordinal);

    private static bool IsOwnFolder(string path, string target) => path.TrimEnd('/', '*') == target.TrimEnd('/');

    private static string? FindFault(string[] words, int status) => words switch
    {
        not [['/', ..], _, ..] => "expected a path, a target and an optional status",
        _ when words.Length > 3 || words[0].AsSpan().ContainsAny('?', '#') => "conditions and query parameters are not supported",
        [_, not ['/', ..] and string target, ..] when !IsUrl(target) => "the target must be a path or a URL",
        _ when words[1].AsSpan().Count(':') > MaxPlaceholders => "the target has too many placeholders",
        _ when status is 301 or 302 or 303 or 307 or 308 => null,
        _ when status is not (200 or 404 or 410 or 451) => "the status must be 200, 301, 302, 303, 307, 308, 404, 410 or 451",
        _ => IsUrl(words[1]) ? "a site cannot proxy another server" : null,
    };

    /// <summary>
    /// Explains why Netlify would ignore a rule or match different paths with it. Returns null if there is no difference.
    /// </summary>
    private static string? FindDifference(string line, string path, string target, int status)
    {
        if (UnusualStar().IsMatch(path))
            return "'*' is not at the end of the path, or is part of a placeholder";
        if (path.Contains("//", StringComparison.Ordinal))
            return "the path has two slashes in a row";
        if (!UsualTarget().IsMatch(target))
            return "the URL needs a lowercase scheme and a host";
        if (CanLoop(path, status) && IsOwnFolder(path, target))
            return "it is ignored there, because the path also matches the target";
        bool hasOtherSpace = line.Any(static letter => char.IsWhiteSpace(letter) && letter is not (' ' or '\t'));
        return hasOtherSpace ? "it has white space other than spaces and tabs" : null;
    }

    private static IEnumerable<(int Number, string Line)> LinesOf(string text) => text.TrimStart('\ufeff')
        .Split(["\r\n", "\r", "\n"], StringSplitOptions.None)
        .Select(static (line, index) => (Number: index + 1, Line: line))
        .Where(static entry => entry.Line.Trim() is [not '#', ..]);

    private static bool IsUrl(string text) =>
        text.StartsWith("https://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("http://", StringComparison.OrdinalIgnoreCase);

    private static bool IsHeader(string name, string value) => name.Length > 0 && !name.AsSpan().ContainsAnyExcept(NameLetters)
        && value.Length > 0 && !value.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>Substitutes placeholders, but not recursively. As on Netlify, the first matching name wins, even within a word.</summary>
    private static string Fill(string target, List<Placeholder> values)
    {
        StringBuilder filled = new();
        string rest = target;
        while (rest.IndexOf(':', StringComparison.Ordinal) is >= 0 and int colon)
        {
            string tail = rest[colon..];
            Placeholder? known = values.Find(value => tail.StartsWith(value.Name, StringComparison.Ordinal));
            filled.Append(rest, 0, colon).Append(known?.Value ?? ":");
            rest = tail[(known?.Name.Length ?? 1)..];
        }

        return filled.Append(rest).ToString();
    }

    [GeneratedRegex(
        "^(x-(accel|envoy|lighttpd|litespeed|reproxy)-|x-sendfile|proxy-|surrogate-|fly-replay|edge-control$)|cdn-cache-control$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ProxyHeader();

    [GeneratedRegex(@"\*(?!/?$)|/:[^/*]*\*")]
    private static partial Regex UnusualStar();

    [GeneratedRegex("(^/)?/:splat(/.+)?$")]
    private static partial Regex FromSplat();

    [GeneratedRegex("^(/|https?://[^/?#])")]
    private static partial Regex UsualTarget();

    [GeneratedRegex("[^!-~]+")]
    private static partial Regex NotVisibleAscii();
}

/// <summary>A placeholder and the text that it matched. The name includes the leading colon.</summary>
internal sealed record Placeholder(string Name, string Value);

/// <summary>
/// A path with placeholders. <c>:name</c> matches one segment. <c>*</c> matches part of a segment or, in the last segment, the rest of the
/// path. A trailing slash is ignored.
/// </summary>
internal sealed class PathPattern(string pattern)
{
    private readonly string[] _names = pattern.Split('/', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns the placeholder values, with <c>*</c> named <c>:splat</c>, or null if the path does not match.</summary>
    public List<Placeholder>? Match(string path)
    {
        List<Placeholder>? values = null;
        ReadOnlySpan<char> rest = path.AsSpan().TrimStart('/');
        for (int i = 0; i < _names.Length; i++)
        {
            string name = _names[i];
            int star = name.IndexOf('*', StringComparison.Ordinal);
            int slash = star >= 0 && i == _names.Length - 1 ? -1 : rest.IndexOf('/');
            ReadOnlySpan<char> part = slash < 0 ? rest : rest[..slash];
            rest = rest[part.Length..].TrimStart('/');
            if (star >= 0 && part.StartsWith(name.AsSpan(0, star)) && part[star..].EndsWith(name.AsSpan(star + 1)))
                (values ??= []).Add(new(":splat", part[star..^(name.Length - star - 1)].TrimStart('/').ToString()));
            else if (name is [':', _, ..] && !part.IsEmpty)
                (values ??= []).Add(new(name, part.ToString()));
            else if (!part.SequenceEqual(name))
                return null;
        }

        return rest.IsEmpty ? values ?? [] : null;
    }
}
