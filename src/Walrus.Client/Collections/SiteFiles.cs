using System.Buffers;
using System.Collections.Frozen;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus.Client.Collections;

/// <summary>Sends requests elsewhere.</summary>
/// <param name="FindTarget">The escaped path or URL for a path without its first slash; null if the rule does not apply.</param>
/// <param name="Status">3xx redirects the client. Any other status serves the target's file.</param>
/// <param name="IsForced">Whether it also applies where a file exists.</param>
internal sealed record RedirectRule(Func<string, string?> FindTarget, int Status, bool IsForced);

internal sealed record HeaderRule(PathPattern Pattern, string Name, string Value);

/// <summary>Reads <c>_redirects</c> and <c>_headers</c>, in Netlify's format. It skips and reports lines that cannot apply.</summary>
internal static partial class SiteFiles
{
    public const string Redirects = "_redirects", Headers = "_headers";
    public const int MaxBytes = 256 << 10;

    private static readonly SearchValues<char> NameLetters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~");

    // The server frames its answers. The last two would reach beyond the site's own origin.
    private static readonly FrozenSet<string> Reserved = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "accept-ranges", "connection", "content-length", "content-range", "date", "etag", "keep-alive", "location", "te", "trailer",
        "transfer-encoding", "upgrade", "alt-svc", "set-cookie");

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

            PathPattern from = new(words[0]);
            rules.Add(new RedirectRule(path => from.Match(path) is { } values ? Fill(words[1], values) : null, code, status.EndsWith('!')));
        }

        return rules;
    }

    public static List<HeaderRule> ReadHeaders(string text, Action<string> warn)
    {
        List<HeaderRule> rules = [];
        PathPattern? pattern = null;
        foreach ((int number, string line) in LinesOf(text))
        {
            string[] header = line.Split(':', 2, StringSplitOptions.TrimEntries);
            if (line[0] == '/' || IsUrl(line))
                pattern = line[0] == '/' ? new PathPattern(line) : null;
            else if (pattern is null)
                Skip("it does not follow a path");
            else if (header is not [string name, string value] || !IsHeader(name, value))
                Skip("expected 'Name: value' in ASCII");
            else if (Reserved.Contains(name))
                Skip($"a site cannot set {name}");
            else
                rules.Add(new HeaderRule(pattern, name, value));

            void Skip(string fault) => warn($"{Headers}, line {number} is skipped: {fault}.");
        }

        return rules;
    }

    /// <summary>Escapes only what cannot stand in a <c>Location</c> header.</summary>
    public static string EscapeTarget(string target) =>
        NotVisibleAscii().Replace(target, static match => Uri.EscapeDataString(match.Value));

    private static string? FindFault(string[] words, int status) => words switch
    {
        not [['/', ..], _, ..] => "expected a path, a target and an optional status",
        { Length: > 3 } => "conditions and query parameters are not supported",
        [_, not ['/', ..] and string target, ..] when !IsUrl(target) => "the target must be a path or a URL",
        _ when status is 301 or 302 or 303 or 307 or 308 => null,
        _ when status is not (200 or 404 or 410 or 451) => "the status must be 200, 301, 302, 303, 307, 308, 404, 410 or 451",
        _ => IsUrl(words[1]) ? "a site cannot proxy another server" : null,
    };

    private static IEnumerable<(int Number, string Line)> LinesOf(string text) => text.TrimStart('\ufeff').Split('\n')
        .Select(static (line, index) => (Number: index + 1, Line: line.Trim()))
        .Where(static entry => entry.Line is [not '#', ..]);

    private static bool IsUrl(string text) =>
        text.StartsWith("https://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("http://", StringComparison.OrdinalIgnoreCase);

    private static bool IsHeader(string name, string value) => name.Length > 0 && !name.AsSpan().ContainsAnyExcept(NameLetters)
        && value.Length > 0 && !value.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>Replaces each placeholder once, so a long target cannot multiply a long path.</summary>
    private static string Fill(string target, Dictionary<string, string> values) => Placeholder().Replace(
        EscapeTarget(target), match => values.Remove(match.Value, out string? value) ? CollectionPath.Escape(value) : match.Value);

    [GeneratedRegex(":[A-Za-z][A-Za-z0-9_]*")]
    private static partial Regex Placeholder();

    [GeneratedRegex("[^!-~]+")]
    private static partial Regex NotVisibleAscii();
}

/// <summary>
/// A path with placeholders. <c>:name</c> matches one name. <c>*</c> matches a part of one, or in the last name the rest of the path.
/// A slash at the end does not matter.
/// </summary>
internal sealed class PathPattern(string pattern)
{
    private readonly string[] _names = Array.ConvertAll(pattern.Split('/', StringSplitOptions.RemoveEmptyEntries), Uri.UnescapeDataString);

    /// <summary>The values of the placeholders, with that of <c>*</c> as <c>:splat</c>; null if the path does not match.</summary>
    public Dictionary<string, string>? Match(string path)
    {
        Dictionary<string, string>? values = null;
        ReadOnlySpan<char> rest = path.AsSpan().TrimStart('/');
        for (int i = 0; i < _names.Length; i++)
        {
            string name = _names[i];
            int star = name.IndexOf('*', StringComparison.Ordinal);
            int slash = star >= 0 && i == _names.Length - 1 ? -1 : rest.IndexOf('/');
            ReadOnlySpan<char> part = slash < 0 ? rest : rest[..slash];
            rest = rest[part.Length..].TrimStart('/');
            if (star >= 0 && part.StartsWith(name.AsSpan(0, star)) && part[star..].EndsWith(name.AsSpan(star + 1)))
                (values ??= [])[":splat"] = part[star..^(name.Length - star - 1)].ToString();
            else if (name[0] == ':' && !part.IsEmpty)
                (values ??= [])[name] = part.ToString();
            else if (!part.SequenceEqual(name))
                return null;
        }

        return rest.IsEmpty ? values ?? [] : null;
    }
}
