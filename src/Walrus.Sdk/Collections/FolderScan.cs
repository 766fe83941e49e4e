using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>Thrown when a file or folder cannot be published or saved. The advice tells the user how to fix it.</summary>
internal sealed class FolderException(string message, string advice) : IOException(message)
{
    public string Advice => advice;
}

/// <summary>Lists the files under a folder. Links are followed, but by default they must not point outside the folder.</summary>
internal sealed class FolderScan
{
    private static readonly string[] Defaults = [.. SecretContent.PrivateNames, ".DS_Store", "Thumbs.db", IgnoreFile.Name];

    private static readonly IgnoreRules DefaultRules = new(Defaults);

    // Hidden entries such as .well-known are included, and an unreadable folder is an error.
    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly string _root;
    private readonly IgnoreRules _rules;
    private readonly SiteResources _site;
    private readonly bool _followsLinks;

    private FolderScan(string root, IEnumerable<string> ignored, bool followsLinks)
    {
        string[] own = IgnoreFile.Read(root)?.Split('\r', '\n') ?? [];
        _rules = new IgnoreRules([.. Defaults, .. own, .. ignored]);
        (_root, _site, _followsLinks) = (root, new SiteResources(root), followsLinks);
    }

    public List<CollectionFile> Files { get; } = [];

    /// <summary>The files and folders that the ignore rules exclude.</summary>
    public List<string> LeftOut { get; } = [];

    public long Size { get; private set; }

    /// <summary>The folder's path, with links resolved.</summary>
    public string Root => _root;

    public string Name => Path.GetFileName(_root);

    /// <exception cref="IOException">The folder is missing, or contains an invalid name or link.</exception>
    public static FolderScan Of(string folder, IEnumerable<string> ignored, bool followsLinks)
    {
        if (!Directory.Exists(folder))
            throw new FolderException($"There is no folder '{folder}'.", "Check the path. `walrus store` stores single files.");

        string root = Resolve(Path.GetFullPath(folder));
        FolderScan scan = new(root, ignored, followsLinks);
        scan.Add(root, prefix: "", open: []);
        return scan;
    }

    /// <summary>Whether publishing leaves a file out even without ignore rules.</summary>
    public static bool LeavesOutByDefault(string path) => DefaultRules.Ignores(path, isFolder: false)
        || FolderContents.FoldersOf(path).Any(static folder => DefaultRules.Ignores(folder, isFolder: true));

    /// <summary>Reads a folder's ignore rules, and returns a test of whether publishing leaves out the file or link at a path.</summary>
    /// <exception cref="IOException">The rules cannot be read.</exception>
    public static Predicate<string> ReadIgnored(string root)
    {
        FolderScan scan = new(root, ignored: [], followsLinks: false);
        return path => scan.Ignores(path, isFolder: Directory.Exists(Path.Join(root, path)))
            || FolderContents.FoldersOf(path).Any(folder => scan.Ignores(folder, isFolder: true));
    }

    /// <summary>Returns a file that the ignore rules exclude, or null if the folder has none at this path.</summary>
    public CollectionFile? FindLeftOut(string path)
    {
        bool isLeftOut = LeftOut.Exists(left => left == path || (left is [.., '/'] && path.StartsWith(left, StringComparison.Ordinal)));
        bool isSafe = !OperatingSystem.IsWindows() || PortablePaths.IsValidOnWindows(path);
        FileInfo? file = isLeftOut && isSafe ? new(Path.Join(_root, path)) : null;
        return file is { Exists: true } ? new CollectionFile(path, () => Open(file.FullName, file.Length)) : null;
    }

    /// <summary>Resolves the links in every segment of an absolute path.</summary>
    public static string Resolve(string path, int links = 0)
    {
        const int MaxLinks = 40;
        string resolved = Path.GetPathRoot(path)!;
        foreach (string name in path[resolved.Length..].Split([Path.DirectorySeparatorChar, '/'], StringSplitOptions.RemoveEmptyEntries))
        {
            string next = name switch
            {
                "." => resolved,
                ".." => Path.GetDirectoryName(resolved) ?? resolved,
                _ => Path.Join(resolved, name),
            };
            if (new FileInfo(next).LinkTarget is not { } target)
                resolved = next;
            else if (++links < MaxLinks)
                resolved = Resolve(Path.Combine(resolved, target), links);
            else
                throw new FolderException($"The link '{next}' forms a loop.", "Remove it, or leave it out.");
        }

        return resolved;
    }

    private static Stream Open(string path, long size) =>
        // A pipe or a device has no size, and opening it could block.
        size == 0 && new FileInfo(path).Length == 0
            ? new MemoryStream([])
            : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private bool Ignores(string path, bool isFolder) => _rules.Ignores(path, isFolder) || _site.Ignores(path, isFolder);

    /// <summary>Adds a folder recursively. <paramref name="open"/> holds its ancestors, to detect cycles.</summary>
    private void Add(string folder, string prefix, HashSet<string> open)
    {
        if (!open.Add(folder))
            throw new FolderException($"The link '{prefix.TrimEnd('/')}' points to a folder above it.", "Remove it, or leave it out.");

        foreach (FileSystemInfo entry in new DirectoryInfo(folder).EnumerateFileSystemInfos("*", Everything))
        {
            string path = prefix + entry.Name;
            if (Ignores(path, isFolder: entry is DirectoryInfo))
            {
                LeftOut.Add(entry is DirectoryInfo ? $"{path}/" : path);
                continue;
            }

            switch (Follow(entry, path))
            {
                case DirectoryInfo below:
                    Add(below.FullName, $"{path}/", open);
                    break;
                case FileInfo { FullName: string source, Length: long size }:
                    Files.Add(new CollectionFile(path, () => Open(source, size)));
                    Size += size;
                    break;
            }
        }

        open.Remove(folder);
    }

    private FileSystemInfo Follow(FileSystemInfo entry, string path)
    {
        if ((entry.Exists ? CollectionPath.FindFault(path) : "its name is not valid UTF-8, or it has just been removed") is { } fault)
            throw new FolderException($"'{path}' cannot be published: {fault}.", "Rename it, or leave it out.");
        if (!entry.Attributes.HasFlag(FileAttributes.ReparsePoint) || entry.LinkTarget is null)
            return entry;

        string target = Resolve(entry.FullName);
        if (!Path.Exists(target))
            throw new FolderException($"The link '{path}' points to nothing.", "Remove it, or leave it out.");
        char slash = Path.DirectorySeparatorChar;
        if (!_followsLinks && !$"{target}{slash}".StartsWith($"{_root}{slash}", StringComparison.Ordinal))
            throw new FolderException($"The link '{path}' points outside the folder.", "Leave it out, or pass --follow-links.");
        return Directory.Exists(target) ? new DirectoryInfo(target) : new FileInfo(target);
    }
}
