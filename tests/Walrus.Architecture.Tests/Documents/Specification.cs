using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Documents;

/// <summary>
/// The pages of docs/spec, which comments cite by name and section: "control plane 4.4", "HTTP API 7.1, 7.2", "data plane 10 to 12".
/// </summary>
internal static class Specification
{
    private const string Folder = "docs/spec/";

    // A citation may continue on the next line of a comment.
    private const string Gap = @"\s+(?:///?\s*)?";
    private const string Number = @"\d+(?:\.\d+)*";

    /// <summary>Page names that do not exist. Citations that use them must be changed to refer to an existing page.</summary>
    private static readonly string[] NoPages = ["rulings", "http-interfaces"];

    private static readonly Dictionary<string, HashSet<string>> Sections = Repository.Files(".md")
        .Where(static path => path.StartsWith(Folder, StringComparison.Ordinal))
        .ToDictionary(
            static path => Path.GetFileNameWithoutExtension(path),
            static path =>
                Markdown.Headings(Repository.Read(path)).Select(static heading => heading.Split(' ')[0]).ToHashSet(StringComparer.Ordinal),
            StringComparer.OrdinalIgnoreCase);

    private static readonly Regex Citation = new(
        $@"(?<![\w-])(?<page>{string.Join('|', Sections.Keys.Concat(NoPages).Select(static name => name.Replace("-", $"(?:-|{Gap})", StringComparison.Ordinal)))})(?:\.md)?`?"
        + $"{Gap}(?<section>{Number})(?:(?:,| and| to){Gap}(?<section>{Number}))*",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Returns the citations of sections that do not exist, each with the number of the line on which it starts.</summary>
    public static IEnumerable<string> Missing(string text) =>
        from citation in Citation.Matches(text)
        let page = Regex.Replace(citation.Groups["page"].Value, @"[\s/-]+", "-")
        from section in citation.Groups["section"].Captures
        where !Sections.TryGetValue(page, out HashSet<string>? known) || !known.Contains(section.Value)
        select $"{text.AsSpan(0, citation.Index).Count('\n') + 1}: {page.Replace('-', ' ')} {section.Value}";
}
