using System.Text.RegularExpressions;

namespace Walrus.System.Tests.Cluster.Pages;

/// <summary>The commands of one section of a page, in the order in which they appear.</summary>
internal sealed record PageSection(string Heading, string Commands);

/// <summary>Reads the command blocks of a page of the manual.</summary>
internal static partial class ManualPage
{
    /// <summary>Returns the commands of the specified sections, in the order of the arguments.</summary>
    public static string Commands(string page, params string[] headings) =>
        string.Concat(headings.Select(heading => Assert.Single(Read(page), section => section.Heading == heading).Commands));

    /// <summary>Returns the first block in a language, such as <c>yaml</c>, that follows a heading.</summary>
    public static string Block(string page, string heading, string language)
    {
        Match found = Regex.Match(
            Repository.Read($"docs/{page}"), $"^#+ {Regex.Escape(heading)}$.*?^```{language}\n(?<text>.*?)^```$",
            RegexOptions.Multiline | RegexOptions.Singleline);
        Assert.True(found.Success, $"{page} has no block of {language} under '{heading}'.");
        return found.Groups["text"].Value;
    }

    /// <summary>Returns the sections of a page that contain commands.</summary>
    /// <param name="name">The page's path, relative to the <c>docs</c> folder.</param>
    public static IReadOnlyList<PageSection> Read(string name)
    {
        List<PageSection> blocks = [];
        string heading = "";
        foreach (Match found in HeadingOrBlock().Matches(Repository.Read($"docs/{name}")))
        {
            if (found.Groups["heading"].Success)
                heading = found.Groups["heading"].Value;
            else
                blocks.Add(new PageSection(heading, found.Groups["commands"].Value));
        }

        return [.. blocks.GroupBy(static block => block.Heading, static (heading, parts) =>
            new PageSection(heading, string.Concat(parts.Select(static part => part.Commands))))];
    }

    [GeneratedRegex(
        "^#+ (?<heading>[^\n]*)$|^```(ba)?sh\n(?<commands>.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex HeadingOrBlock();
}
