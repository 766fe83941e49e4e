using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>The options that decide which files of a folder count, in every command that reads one as publishing does.</summary>
internal sealed class FolderOptions
{
    public Option<string[]> Ignore { get; } = new("--ignore")
    {
        Description = $"Leave out what this .gitignore pattern matches, as a line of {IgnoreFile.Name} does. May be repeated.",
        HelpName = "PATTERN",
    };

    public Option<string> FollowLinks { get; } = Flag.Create("--follow-links", "Also take what links point to outside the folder.");

    public FolderScan Scan(string folder, ParseResult parsed) =>
        FolderScan.Of(folder, parsed.GetValue(Ignore) ?? [], parsed.Has(FollowLinks));
}
