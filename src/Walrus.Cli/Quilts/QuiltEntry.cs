using System.IO.Enumeration;
using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Cli.Publishing;
using Walrus.Cli.Storing;
using Walrus.Client.Quilts;
using Walrus.Client.Text;
using Walrus.Core.Quilts;

namespace Walrus.Cli.Quilts;

/// <summary>A file that the user wants to pack into a quilt.</summary>
/// <param name="Identifier">The file's name in the quilt.</param>
/// <param name="Given">The tags that the user specified.</param>
internal sealed record QuiltEntry(string Path, string Identifier, QuiltTags Given)
{
    private const string Form =
        """Expected {"path":"FILE","identifier":"NAME","tags":{"KEY":"VALUE"}}; identifier and tags are optional.""";

    /// <summary>The file's tags. Unless the user specified a content type, one is derived from the file name.</summary>
    public QuiltTags Tags => Given.Entries.Any(static tag => tag.Key.Equals(FileTypes.Tag, StringComparison.OrdinalIgnoreCase))
        || (FileTypes.Find(Identifier) ?? FileTypes.Find(Path)) is not { } type
        ? Given
        : new QuiltTags([.. Given.Entries, new(FileTypes.Tag, type)]);

    /// <summary>
    /// Creates entries for files and folders. A file is identified by its name, and a file in a folder by its relative path.
    /// </summary>
    public static IEnumerable<QuiltEntry> FromPaths(IEnumerable<string> paths, bool allowsSecrets, CommandConsole console) =>
        paths.SelectMany(path => Directory.Exists(path)
            ? FolderFiles.List(path, allowsSecrets, console).Select(file => new QuiltEntry(file, NameBelow(path, file), QuiltTags.Empty))
            : [new QuiltEntry(path, System.IO.Path.GetFileName(path), QuiltTags.Empty)]);

    /// <summary>Parses an entry from JSON.</summary>
    /// <exception cref="CommandFailedException">The string is not a valid entry.</exception>
    public static QuiltEntry FromJson(string text)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(text);
            string path = (json.RootElement.TryGetProperty("path", out JsonElement file) ? file.GetString() : null)
                ?? throw new FormatException("There is no path.");
            string identifier = json.RootElement.TryGetProperty("identifier", out JsonElement name)
                ? name.GetString() ?? ""
                : System.IO.Path.GetFileName(path);
            return new QuiltEntry(
                path, identifier, json.RootElement.TryGetProperty("tags", out JsonElement tags) ? ReadTags(tags) : QuiltTags.Empty);
        }
        catch (Exception ex) when (ex is JsonException or InvalidOperationException or FormatException)
        {
            throw new CommandFailedException($"Invalid value '{text}' for --blobs: {ex.Message}", Form);
        }
    }

    // Values that are not strings are stored as raw JSON, which matches the behavior of publishers.
    private static QuiltTags ReadTags(JsonElement tags) => new(tags.EnumerateObject().Select(static tag =>
        KeyValuePair.Create(tag.Name, tag.Value.ValueKind == JsonValueKind.String ? tag.Value.GetString()! : tag.Value.GetRawText())));

    private static string NameBelow(string folder, string file) =>
        System.IO.Path.GetRelativePath(folder, file).Replace(System.IO.Path.DirectorySeparatorChar, '/');
}

/// <summary>Enumerates the files in a folder and its subfolders.</summary>
internal static class FolderFiles
{
    private static readonly EnumerationOptions Everything =
        new() { RecurseSubdirectories = true, AttributesToSkip = 0, IgnoreInaccessible = false };

    /// <summary>
    /// Lists the files, except those that usually hold secrets. Links to folders are skipped with a warning, because they could form a
    /// cycle.
    /// </summary>
    public static IEnumerable<string> List(string folder, bool allowsSecrets, CommandConsole console)
    {
        FileSystemEnumerable<(string Path, bool IsFolder, bool IsPrivate)> entries = new(
            folder, (ref entry) => (entry.ToSpecifiedFullPath(), entry.IsDirectory, IsPrivate(ref entry)), Everything)
        {
            ShouldRecursePredicate = (ref entry) => !IsLink(ref entry) && !IsPrivate(ref entry),
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory || IsLink(ref entry) || IsPrivate(ref entry),
        };
        List<string> leftOut = [];
        foreach ((string path, bool isFolder, bool isPrivate) in entries)
        {
            if (isPrivate)
                leftOut.Add(path);
            else if (isFolder)
                console.Error.WriteLine($"Warning: '{path.Visible()}' is left out, because it is a link to a folder.");
            else
                yield return path;
        }

        FolderChecks.ReportLeftOut(leftOut, console);

        bool IsPrivate(ref FileSystemEntry entry) => !allowsSecrets && SecretFiles.IsPrivate(entry.FileName.ToString());
    }

    private static bool IsLink(ref FileSystemEntry entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
}
