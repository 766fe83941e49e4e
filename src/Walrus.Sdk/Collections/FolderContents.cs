using System.IO.Enumeration;
using Walrus.Client.Collections;
using Walrus.Client.Encryption;

namespace Walrus.Sdk;

/// <summary>The files and links that a folder holds before an update, and those of them that the wanted version does not have.</summary>
internal sealed class FolderContents
{
    private static readonly EnumerationOptions Everything = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    private readonly DownloadFolder _folder;
    private readonly FileSelection _selection;
    private readonly Dictionary<string, FileInfo> _entries;

    public FolderContents(DownloadFolder folder, IEnumerable<ManifestFile> wanted, FileSelection selection)
    {
        (_folder, _selection) = (folder, selection);
        FileSystemEnumerable<string> paths = new(folder.Root, static (ref FileSystemEntry entry) => entry.ToFullPath(), Everything)
        {
            ShouldIncludePredicate = static (ref FileSystemEntry entry) => !entry.IsDirectory || DownloadFolder.IsLink(entry.ToFullPath()),
            ShouldRecursePredicate = static (ref FileSystemEntry entry) => !DownloadFolder.IsLink(entry.ToFullPath()),
        };
        _entries = paths.Distinct().ToDictionary(
            path => Path.GetRelativePath(folder.Root, path).Replace(Path.DirectorySeparatorChar, '/'), static path => new FileInfo(path));

        // What publishing leaves out, such as .git, cannot be expected in a collection, so it is not a leftover of another version.
        Others =
        [
            .. _entries.Keys.Except(wanted.Select(static file => file.Path).Append(DownloadFolder.LockName))
                .Where(path => !IsPart(path) && selection.Contains(path) && !FolderScan.LeavesOutByDefault(path))
                .Order(CollectionPath.Order),
        ];
    }

    /// <summary>The selected paths that the wanted version does not have.</summary>
    public string[] Others { get; }

    /// <summary>The temporary files of earlier runs.</summary>
    public IEnumerable<FileInfo> Parts => _entries.Keys.Where(IsPart).Select(FindFile).OfType<FileInfo>();

    /// <summary>Returns the file at a path, or null if there is none or it is a link.</summary>
    public FileInfo? FindFile(string path) => _entries.GetValueOrDefault(path) is { Exists: true, LinkTarget: null } file ? file : null;

    /// <summary>Returns the other files that an update may delete. It spares ignored files, because no version has a copy.</summary>
    public string[] FindDeletable(ManifestRoot root)
    {
        if (root.FileCount == 0 && Others is not [])
            throw new FolderException("The collection is empty, so every file would be deleted.", "Nothing was changed. Check the id.");
        Predicate<string> isIgnored = FolderScan.ReadIgnored(_folder.Root);
        return Array.FindAll(Others, path => !isIgnored(path) && !_selection.MayBeMeantAsExcluded(path) && MayDelete(path, root.Key));
    }

    /// <summary>Checks that no link, file or folder is in the way of the files to write, once the given paths are deleted.</summary>
    public void RequireNoneInTheWay(IEnumerable<ManifestFile> files, IEnumerable<string> deleted)
    {
        HashSet<string> staying = [.. _entries.Keys.Except(deleted)];
        HashSet<string> folders = [.. staying.SelectMany(FoldersOf)];
        foreach (string path in files.Select(static file => file.Path))
        {
            if (staying.Contains(path) && FindFile(path) is null)
                throw DownloadFolder.Taken(_folder.PathOf(path), "is a link");
            if (folders.Contains(path))
                throw InTheWay(path, "is a folder, but the collection has a file there");
            if (FoldersOf(path).FirstOrDefault(staying.Contains) is { } above)
                throw InTheWay(above, $"is a {(FindFile(above) is null ? "link" : "file")}, but the collection has a folder there");
        }
    }

    /// <summary>Deletes files and links, and the folders that this leaves empty.</summary>
    public void Delete(string[] paths)
    {
        foreach (string path in paths.Select(_folder.PathOf))
        {
            if (OperatingSystem.IsWindows() && Directory.Exists(path))
                Directory.Delete(path);
            else
                File.Delete(path);
        }

        foreach (string above in FoldersAbove(paths).Select(_folder.PathOf).Where(IsEmpty))
            Directory.Delete(above);

        static bool IsEmpty(string folder) => !Directory.EnumerateFileSystemEntries(folder).Any();
    }

    /// <summary>Returns each folder above these paths once, because a large one is slow to list. It comes after its subfolders.</summary>
    public static IEnumerable<string> FoldersAbove(IEnumerable<string> paths) =>
        paths.SelectMany(FoldersOf).Distinct().OrderByDescending(static folder => folder.Length);

    /// <summary>Returns the folders above a path, from the top.</summary>
    public static IEnumerable<string> FoldersOf(string path) =>
        Enumerable.Range(0, path.Length).Where(index => path[index] == '/').Select(index => path[..index]);

    private static bool IsPart(string path) =>
        path.StartsWith(DownloadFolder.PartPrefix, StringComparison.Ordinal) && !path.Contains('/', StringComparison.Ordinal);

    /// <summary>
    /// Whether an update may delete a path. It spares secret keys, above all that of the collection, whatever its file is called. A name
    /// that is not valid UTF-8 cannot be deleted.
    /// </summary>
    private bool MayDelete(string path, CollectionKey? key)
    {
        if (FindFile(path) is not { Length: > 0 } file)
            return Path.Exists(_folder.PathOf(path));
        bool isOwnKey = key is not null && file.Length <= EncryptionKeyFile.MaxBytes
            && EncryptionKeyFile.Parse(File.ReadAllBytes(file.FullName)) is { } found && key.IsDerivedFrom(found);
        return !isOwnKey && !SecretContent.IsSecret(new CollectionFile(path, file.OpenRead));
    }

    private FolderException InTheWay(string path, string how) =>
        new($"'{_folder.PathOf(path)}' {how}.", "Nothing was changed. Remove it, or pass --delete if it is not excluded or ignored.");
}
