namespace Walrus.Architecture.Tests.Documents;

[Scenario]
public sealed class DocumentTests
{
    /// <summary>The path of this file, whose test data deliberately cites sections that do not exist.</summary>
    private const string WrongOnPurpose = "tests/Walrus.Architecture.Tests/Documents/DocumentTests.cs";

    [Fact]
    public void Cited_sections_of_the_specification_exist() =>
        Findings.None(
            "Citations of sections that docs/spec does not have",
            from path in Repository.Files(".cs", ".csproj", ".md")
            where path != WrongOnPurpose
            from citation in Specification.Missing(Repository.Read(path))
            select $"{path}:{citation}");

    [Theory]
    [InlineData("/// <summary>Half of the epoch (control plane 4.4, 4.99).</summary>", "1: control plane 4.99")]
    [InlineData("// First line\n/// as the HTTP\n/// API 7.1 to\n/// 7.77 say.", "2: HTTP API 7.77")]
    [InlineData("See `data-plane.md` 99.", "1: data plane 99")]
    [InlineData("(rulings 12)", "1: rulings 12")]
    public void A_citation_of_a_missing_section_is_reported(string text, string finding) =>
        Assert.Equal(finding, Assert.Single(Specification.Missing(text)));

    [Fact]
    public void Links_point_to_existing_files_and_headings() =>
        Findings.None(
            "Links to files or headings that do not exist",
            from path in Repository.Files(".md")
            from link in Markdown.Links(Repository.Read(path))
            where !link.Target.Contains(':') && !IsThere(path, link.Target)
            select $"{path}:{link.Line}: {link.Target}");

    [Fact]
    public void Every_image_is_used_by_a_page()
    {
        IEnumerable<string> linked =
            from page in Repository.Files(".md")
            from link in Markdown.Links(Repository.Read(page))
            select Path.GetFileName(link.Target);
        // The icon is excluded, because it is shown on the package pages.
        Findings.None("Images that no page shows", Repository.Files(".png")
            .Where(static path => path.StartsWith("docs/", StringComparison.Ordinal))
            .ExceptBy(linked.Append("icon.png"), static path => Path.GetFileName(path)));
    }

    private static bool IsThere(string page, string target)
    {
        string[] parts = target.Split('#', 2);
        string path = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        if (!Path.Exists(Path.Combine(Repository.Root, path)))
            return false;
        return parts.Length == 1 || Markdown.Headings(Repository.Read(path)).Select(Markdown.AnchorOf).Contains(parts[1]);
    }
}
