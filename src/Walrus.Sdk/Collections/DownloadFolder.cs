using System.Text;
using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>The folder that a collection is saved in. It maps a manifest's paths to files inside it, and never follows a link.</summary>
internal sealed class DownloadFolder(string folder, Action<string>? warn)
{
    public const string PartPrefix = ".walrus-part-", LockName = ".walrus-lock";

    private readonly HashSet<string> _checkedFolders = [];
    private readonly PortablePaths? _portable = warn is null ? null : new();

    public string Root { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    public static bool IsLink(string path) => new FileInfo(path).LinkTarget is not null;

    public static FolderException Taken(string path, string by) => new($"'{path}' {by}.", "Remove it, or choose an empty folder.");

    public string PathOf(string path) => Path.Join(Root, path.Replace('/', Path.DirectorySeparatorChar));

    /// <summary>
    /// Checks the free disk space, because a small collection with repeated chunks can fill a disk. The space of <paramref name="saved"/>,
    /// the files that an earlier run may have written, counts as free.
    /// </summary>
    public void RequireRoom(long size, IEnumerable<FileInfo> saved)
    {
        long free = new DriveInfo(Root).AvailableFreeSpace;
        if (size > free && size > free + saved.Sum(static file => file.Length))
            throw new FolderException($"The files to write have {size} bytes, but only {free} are free.", "Choose a larger disk.");
    }

    /// <summary>
    /// Rejects invalid Windows names, which could lead outside the folder even though manifest paths are relative and contain no '..'.
    /// </summary>
    public void RequireValid(string path)
    {
        if (_portable?.Check(path) is { } warning)
            warn!(warning);
        if (OperatingSystem.IsWindows() && !PortablePaths.IsValidOnWindows(path))
            throw new FolderException($"'{path}' is not a valid path on Windows.", "Download the collection on another system.");
        if (path.StartsWith(PartPrefix, StringComparison.OrdinalIgnoreCase) || path.Equals(LockName, StringComparison.OrdinalIgnoreCase))
            throw new FolderException($"'{path}' has the name of a partial download.", "Read that file through the gateway.");
    }

    /// <summary>Keeps other updates out. They use the same parts, so one could rename a part that the other is writing.</summary>
    public FileStream Lock()
    {
        string path = PathOf(LockName);
        if (IsLink(path))
            throw Taken(path, "is a link");
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
        }
        catch (IOException ex)
        {
            throw new FolderException($"The folder cannot be locked: {ex.Message}", "If another update is running there, let it finish.");
        }
    }

    /// <summary>Creates the folders of a valid path, and returns its full path. It rejects links.</summary>
    public string Prepare(string path)
    {
        string target = Root;
        foreach (string name in path.Split('/'))
        {
            if (target != Root && _checkedFolders.Add(target))
                Directory.CreateDirectory(target);
            target = Path.Join(target, name);
            if (!_checkedFolders.Contains(target) && IsLink(target))
                throw Taken(target, "is a link");
        }

        return target;
    }

    /// <summary>Returns the temporary file for a path, or for null the one that small files share.</summary>
    public string PartOf(string? path)
    {
        string part = Path.Join(Root, PartPrefix + (path is null ? "small" : Chunk.HashOf(Encoding.UTF8.GetBytes(path)).ToString()));
        return IsLink(part) ? throw Taken(part, "is a link") : part;
    }
}
