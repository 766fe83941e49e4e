using Walrus.Cli.Output;
using Walrus.Cli.Storing;
using Walrus.Client.Collections;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>What a publisher should know before anything is sent: what is left out, what is secret, and what will not work.</summary>
internal static class FolderChecks
{
    private const int MaxNamed = 5;

    /// <exception cref="CommandFailedException">There is nothing to publish, or a file holds a key and that was not allowed.</exception>
    public static void Run(FolderScan scan, bool allowsSecrets, CommandConsole console)
    {
        if (scan.LeftOut.Count > 0)
        {
            string more = scan.LeftOut.Count > MaxNamed ? $" and {scan.LeftOut.Count - MaxNamed} more" : "";
            string named = string.Join(", ", scan.LeftOut.Order(StringComparer.Ordinal).Take(MaxNamed));
            console.Error.WriteLine($"Left out: {named.Visible()}{more}");
        }

        if (scan.Files.Count == 0)
            throw new CommandFailedException($"There are no files to publish in '{scan.Root}'.", "Check the folder, and its ignore rules.");
        if (!allowsSecrets)
            SecretFiles.RequireNone([.. scan.Files.Where(IsSecret).Select(static file => file.Path)]);

        LimitedWarnings warnings = new(console);
        PortablePaths portable = new();
        foreach (string warning in scan.Files.Select(file => portable.Check(file.Path)).OfType<string>())
            warnings.Add(warning);
        if (ReadRules(scan, SiteFiles.Redirects, warnings) is { } redirects)
            SiteFiles.ReadRedirects(redirects, warnings.Add);
        if (ReadRules(scan, SiteFiles.Headers, warnings) is { } headers)
            SiteFiles.ReadHeaders(headers, warnings.Add);
    }

    private static bool IsSecret(CollectionFile file)
    {
        using Stream content = file.Open();
        return content is FileStream opened && SecretFiles.IsSecret(new FileBlobSource(opened.SafeFileHandle));
    }

    private static string? ReadRules(FolderScan scan, string path, LimitedWarnings warnings)
    {
        if (scan.Files.Find(file => file.Path == path) is not { } rules)
            return null;
        using StreamReader text = new(rules.Open(), System.Text.Encoding.UTF8, detectEncodingFromByteOrderMarks: false);
        if (text.BaseStream.Length <= SiteFiles.MaxBytes)
            return text.ReadToEnd();
        warnings.Add($"{path} is skipped: it is larger than {HumanText.Size(SiteFiles.MaxBytes)}.");
        return null;
    }
}

/// <summary>Prints the first warnings of a kind that can be very many.</summary>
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
