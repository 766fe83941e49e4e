using System.Collections.Concurrent;

namespace Walrus.Core.Files;

/// <summary>
/// Keeps this process from creating a folder again that was moved or deleted while it is in use. A new one would hold only the last few
/// files, and would stand in the way of moving the real one back. <see cref="DurableFile.CreateFolder"/> asks this class.
/// </summary>
internal sealed class FolderInUse : IDisposable
{
    private static readonly ConcurrentDictionary<FolderInUse, string> Paths = new();

    public FolderInUse(string path) => Paths[this] = Normalize(path);

    /// <exception cref="DirectoryNotFoundException">The folder is in use, so it must not be created.</exception>
    public static void RequireUnused(string missing)
    {
        if (Paths.Values.Contains(Normalize(missing)))
            throw new DirectoryNotFoundException($"{missing} was deleted or moved while it was in use, and is not created again.");
    }

    public void Dispose() => Paths.TryRemove(this, out _);

    private static string Normalize(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
