using Microsoft.Extensions.FileSystemGlobbing;

namespace Walrus.Sdk;

/// <summary>Selects the paths that match an included glob, or any path if there is none, and that match no excluded glob.</summary>
internal sealed class FileSelection
{
    private readonly Matcher? _matcher;

    /// <exception cref="IOException">A glob is invalid.</exception>
    public FileSelection(IReadOnlyList<string> include, IReadOnlyList<string> exclude)
    {
        if (include.Concat(exclude).FirstOrDefault(static glob => glob.Length == 0 || glob.Split('/', '\\').Contains("..")) is { } invalid)
            throw new FolderException($"The glob '{invalid}' is invalid.", "Start at the top of the collection, as in 'images/**/*.png'.");
        if (include is [] && exclude is [])
            return;
        _matcher = new Matcher(StringComparison.Ordinal);
        _matcher.AddIncludePatterns(include is [] ? ["**"] : include);
        _matcher.AddExcludePatterns(exclude);
    }

    public bool IsEverything => _matcher is null;

    // The matcher needs a folder to resolve the path against, but does not look at the disk.
    public bool Contains(string path) => _matcher?.Match("/collection", path).HasMatches ?? true;
}
