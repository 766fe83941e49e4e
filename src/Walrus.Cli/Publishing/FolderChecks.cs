using Walrus.Cli.Output;
using Walrus.Cli.Storing;
using Walrus.Client.Text;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>
/// Reports excluded files and rejects secrets. <see cref="PublishChecks"/> detects content that will not work once published.
/// </summary>
internal static class FolderChecks
{
    private const int MaxNamed = 5;

    /// <summary>Lists the excluded files on standard error, and checks that the folder can be published.</summary>
    /// <exception cref="CommandFailedException">
    /// There is nothing to publish, or a file contains a key and secrets are not allowed.
    /// </exception>
    public static void Run(FolderScan scan, bool allowsSecrets, CommandConsole console)
    {
        ReportLeftOut(scan.LeftOut, console);
        if (scan.Files.Count == 0)
            throw new CommandFailedException($"There are no files to publish in '{scan.Root}'.", "Check the folder, and its ignore rules.");
        if (!allowsSecrets)
            SecretFiles.RequireNone([.. scan.Files.Where(SecretContent.IsSecret).Select(static file => file.Path)]);
    }

    public static void ReportLeftOut(List<string> paths, CommandConsole console)
    {
        if (paths.Count == 0)
            return;
        string more = paths.Count > MaxNamed ? $" and {paths.Count - MaxNamed} more" : "";
        string named = string.Join(", ", paths.Order(StringComparer.Ordinal).Take(MaxNamed));
        console.Error.WriteLine($"Left out: {named.Visible()}{more}");
    }
}

/// <summary>Prints only the first few warnings from a source that can produce very many.</summary>
internal sealed class LimitedWarnings(CommandConsole console)
{
    private const int Limit = 20;

    private int _count;

    public void Add(string warning)
    {
        if (++_count <= Limit + 1)
            console.Error.WriteLine(_count <= Limit ? $"Warning: {warning.Visible()}" : "Further warnings are not shown.");
    }
}
