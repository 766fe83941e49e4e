using System.Buffers;
using System.Text.RegularExpressions;

namespace Walrus.Client.Collections;

/// <summary>Detects collection paths that are not valid file paths on Windows or macOS.</summary>
internal sealed partial class PortablePaths
{
    private static readonly SearchValues<char> NotOnWindows = SearchValues.Create("<>:\"\\|?*");

    private readonly Dictionary<string, string> _seen = new(StringComparer.OrdinalIgnoreCase);

    public static bool IsValidOnWindows(string path) => !path.AsSpan().ContainsAny(NotOnWindows) && !ReservedOnWindows().IsMatch(path);

    /// <summary>Returns a warning if the path is not portable or collides with an earlier path, and otherwise null.</summary>
    public string? Check(string path)
    {
        string folded = UnicodeForms.Decompose(path);
        if (!_seen.TryAdd(folded, path))
            return $"'{_seen[folded]}' and '{path}' differ only in case or Unicode form, so they collide on Windows or macOS.";
        return IsValidOnWindows(path) ? null : $"'{path}' is not a valid path on Windows.";
    }

    /// <summary>Matches device names, and names that end in a dot or a space.</summary>
    [GeneratedRegex(@"(^|/)(CON|CONIN\$|CONOUT\$|PRN|AUX|NUL|COM[0-9¹²³]|LPT[0-9¹²³]) *(\.|/|$)|[. ](/|$)", RegexOptions.IgnoreCase)]
    private static partial Regex ReservedOnWindows();
}
