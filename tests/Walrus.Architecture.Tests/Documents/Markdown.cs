using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Documents;

/// <summary>A minimal Markdown parser for the documentation tests.</summary>
internal static partial class Markdown
{
    /// <summary>Returns the headings of a page, without the leading <c>#</c> characters.</summary>
    public static IEnumerable<string> Headings(string page) =>
        Heading().Matches(WithoutCode(page)).Select(static heading => heading.Groups["text"].Value.Trim());

    /// <summary>Returns the line number and target of each link on a page.</summary>
    public static IEnumerable<(int Line, string Target)> Links(string page)
    {
        string text = WithoutCode(page);
        return Link().Matches(text).Select(link => (text.AsSpan(0, link.Index).Count('\n') + 1, link.Groups["target"].Value));
    }

    /// <summary>Returns the anchor that links use to refer to a heading.</summary>
    public static string AnchorOf(string heading) => NotInAnchors().Replace(heading.ToLowerInvariant(), "").Replace(' ', '-');

    // Code blocks are replaced with blank lines to preserve the line numbers.
    private static string WithoutCode(string page) =>
        Fence().Replace(page, static code => new string('\n', code.Value.AsSpan().Count('\n')));

    [GeneratedRegex(@"^[ ]*```.*?^[ ]*```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();

    [GeneratedRegex(@"^#+ (?<text>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"\[[^\]]*\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchors();
}
