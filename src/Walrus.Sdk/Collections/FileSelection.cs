using System.Text.RegularExpressions;
using Microsoft.Extensions.FileSystemGlobbing;

namespace Walrus.Sdk;

/// <summary>Selects the paths that match an included glob, or any path if there is none, and that match no excluded glob.</summary>
internal sealed partial class FileSelection
{
    // A matcher needs a folder to resolve a path against, but does not look at the disk.
    private const string Top = "/collection";

    private readonly Matcher? _matcher;
    private readonly Matcher _loose = new(StringComparison.OrdinalIgnoreCase);

    /// <exception cref="IOException">A glob is invalid.</exception>
    public FileSelection(IReadOnlyList<string> include, IReadOnlyList<string> exclude)
    {
        if (include.Concat(exclude).FirstOrDefault(static glob => glob.Length == 0 || glob.Split('/', '\\').Contains("..")) is { } invalid)
            throw new FolderException($"The glob '{invalid}' is invalid.", "Start at the top of the collection, as in 'images/**/*.png'.");
        Prefixes = include is [] ? [""] : [.. include.Select(PrefixOf)];
        if (include is [] && exclude is [])
            return;
        _matcher = new Matcher(StringComparison.Ordinal);
        _matcher.AddIncludePatterns(include is [] ? ["**"] : include);
        _matcher.AddExcludePatterns(exclude);
        _loose.AddIncludePatterns(exclude.Select(Loosen).SelectMany(static glob => (string[])[$"**/{glob}", $"**/{glob}/**"]));
    }

    public bool IsEverything => _matcher is null;

    /// <summary>Every selected path starts with one of these.</summary>
    public string[] Prefixes { get; }

    public bool Contains(string path) => _matcher?.Match(Top, path).HasMatches ?? true;

    /// <summary>
    /// Whether an excluded glob would match a path in another tool: in any folder, in any case, or with other wildcards. A link to an
    /// excluded folder counts too. Such a path must not be deleted.
    /// </summary>
    public bool MayBeMeantAsExcluded(string path) =>
        !IsEverything && (_loose.Match(Top, path).HasMatches || _loose.Match(Top, $"{path}/*").HasMatches);

    /// <summary>Returns the start of a glob, up to the first part that a matcher does not take literally.</summary>
    private static string PrefixOf(string glob) =>
        string.Join('/', glob.Split('*', '\\')[0].Split('/').TakeWhile(static name => name is not ("" or ".")));

    private static string Loosen(string glob) =>
        string.Join('/', OtherWildcards().Replace(glob, "*").Split('/', '\\').Where(static name => name is not ("" or ".")));

    [GeneratedRegex(@"\**(\?|\[[^\]/]*\]|\{[^}/]*\})[*?]*")]
    private static partial Regex OtherWildcards();
}
