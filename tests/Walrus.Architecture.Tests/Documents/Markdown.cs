using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests;

/// <summary>What the rules have to know of Markdown.</summary>
internal static partial class Markdown
{
    /// <summary>The headings of a page, without their marks.</summary>
    public static IEnumerable<string> Headings(string page) =>
        Heading().Matches(WithoutCode(page)).Select(static heading => heading.Groups["text"].Value.Trim());

    /// <summary>Where a page links to, with the line of each link.</summary>
    public static IEnumerable<(int Line, string Target)> Links(string page)
    {
        string text = WithoutCode(page);
        return Link().Matches(text).Select(link => (text.AsSpan(0, link.Index).Count('\n') + 1, link.Groups["target"].Value));
    }

    /// <summary>The name by which links find a heading.</summary>
    public static string AnchorOf(string heading) => NotInAnchors().Replace(heading.ToLowerInvariant(), "").Replace(' ', '-');

    // Lines stay where they are.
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
