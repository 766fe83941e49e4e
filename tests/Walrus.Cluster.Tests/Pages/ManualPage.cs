using System.Text.RegularExpressions;

namespace Walrus.Cluster.Tests.Pages;

/// <summary>The commands of one section of a page, in the order in which they stand there.</summary>
internal sealed record PageSection(string Heading, string Commands);

/// <summary>Reads the command blocks of a page of the manual.</summary>
internal static partial class ManualPage
{
    /// <summary>The repository that this was built in.</summary>
    public static string Repository { get; } = FindRepository();

    /// <summary>The sections that have commands.</summary>
    /// <param name="name">The page's path from the folder <c>docs</c>.</param>
    public static IReadOnlyList<PageSection> Read(string name)
    {
        List<PageSection> blocks = [];
        string heading = "";
        foreach (Match found in HeadingOrBlock().Matches(File.ReadAllText(Path.Combine(Repository, "docs", name))))
        {
            if (found.Groups["heading"].Success)
                heading = found.Groups["heading"].Value;
            else
                blocks.Add(new PageSection(heading, found.Groups["commands"].Value));
        }

        return [.. blocks.GroupBy(static block => block.Heading, static (heading, parts) =>
            new PageSection(heading, string.Concat(parts.Select(static part => part.Commands))))];
    }

    private static string FindRepository()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Walrus.Cloud.sln")))
            folder = folder.Parent;
        return folder?.FullName ?? throw new DirectoryNotFoundException($"{AppContext.BaseDirectory} is not in the repository.");
    }

    [GeneratedRegex(
        "^#+ (?<heading>[^\n]*)$|^```(ba)?sh\n(?<commands>.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex HeadingOrBlock();
}
