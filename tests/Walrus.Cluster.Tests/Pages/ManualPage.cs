using System.Text.RegularExpressions;

namespace Walrus.Cluster.Tests.Pages;

/// <summary>The commands of one section of a page, in the order in which they stand there.</summary>
internal sealed record PageSection(string Heading, string Commands);

/// <summary>Reads the command blocks of a page of the manual.</summary>
internal static partial class ManualPage
{
    /// <summary>The commands of these sections, in the order in which they are named.</summary>
    public static string Commands(string page, params string[] headings) =>
        string.Concat(headings.Select(heading => Assert.Single(Read(page), section => section.Heading == heading).Commands));

    /// <summary>The sections that have commands.</summary>
    /// <param name="name">The page's path from the folder <c>docs</c>.</param>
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
