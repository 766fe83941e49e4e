using Walrus.Hosting.Options;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Hosting.Hardware;

/// <summary>The folder layout of a disk. The data folder has the same layout, so it can be one of the disks.</summary>
internal static class DiskFolders
{
    private static readonly string[] StoreFiles = ["*.slivers", "ledger-?", "scrub-?", LogFormat.IdentityFile, LogFormat.LockFile];

    public static string Normalize(string folder) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    public static string Slivers(string disk) => Path.Combine(disk, "slivers");

    public static string Label(string disk) => Path.Combine(Slivers(disk), "disk.id");

    public static string Store(string disk, string node) => Path.Combine(Slivers(disk), node);

    public static string OwnIndex(string store) => Path.Combine(store, "index");

    public static bool AreSame(string disk, string other) => Mount.ResolveLinks(Slivers(disk)) == Mount.ResolveLinks(Slivers(other));

    /// <summary>Whether the disk has a folder for the node, or a link to one that may be missing.</summary>
    public static bool HasStore(string disk, string node) => Path.Exists(Store(disk, node));

    /// <summary>
    /// Returns whether a disk has no <c>disk.id</c> file and no sliver store. Lists the folders instead of testing for their existence, so
    /// that a read error throws and is not mistaken for a blank disk.
    /// </summary>
    /// <exception cref="IOException">The disk's folder does not exist or cannot be read.</exception>
    public static bool IsBlank(string disk) =>
        !Directory.GetFileSystemEntries(disk).Contains(Slivers(disk)) || Directory.GetFileSystemEntries(Slivers(disk)) is [];

    /// <summary>Whether a copy of a disk has each segment of the original at its full length. Segments only grow.</summary>
    public static bool HasAllSegments(string copy, string original) =>
        ListStoresOn(original).SelectMany(static store => new DirectoryInfo(store).EnumerateFiles("*.slivers")).All(segment =>
        {
            FileInfo copied = new(Path.Combine(Store(copy, segment.Directory!.Name), segment.Name));
            return copied.Exists && copied.Length >= segment.Length;
        });

    /// <summary>
    /// Whether a store's log ends before a position. The newest segment is never removed, so this is true only for an older copy.
    /// </summary>
    public static bool EndsBefore(string store, ulong position)
    {
        try
        {
            FileInfo? newest = new DirectoryInfo(store).EnumerateFiles("*.slivers")
                .Where(static file => LogFormat.TryParseName(file.Name, out _))
                .MaxBy(static file => file.Name, StringComparer.Ordinal);
            if (newest is null || !LogFormat.TryParseName(newest.Name, out uint number))
                return position > 0;
            return new LogPoint(number, (uint)newest.Length).Position < position;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // Ignore the failure. The store will also fail to open, and the server reports that.
            return false;
        }
    }

    /// <summary>Returns the length of all segments on a disk. It is zero if the disk cannot be read.</summary>
    public static long MeasureSegments(string disk)
    {
        try
        {
            return ListStoresOn(disk).SelectMany(static store => new DirectoryInfo(store).EnumerateFiles("*.slivers"))
                .Sum(static segment => segment.Length);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // The disk's stores will also fail to open, and the server reports that.
            return 0;
        }
    }

    /// <summary>Lists the store folders in the data folder, on the configured disks, and on the disks of the previous startup.</summary>
    public static string[] ListStores(ServerOptions options)
    {
        if (options.DataFolder is not { } data)
            return [];
        string[] disks = [data, .. options.Disks ?? [], .. DiskRecord.Read(data).Disks.Select(static disk => disk.Folder)];
        return [.. disks.Distinct().SelectMany(ListStoresOn).Order(StringComparer.Ordinal)];
    }

    /// <summary>Deletes only the store's own files, because its folder may be a link to a disk that contains other data.</summary>
    public static void DeleteStore(string store, string index)
    {
        if (Directory.Exists(index))
            Directory.Delete(index, recursive: true);
        foreach (string file in StoreFiles.SelectMany(pattern => Directory.GetFiles(store, pattern)))
            File.Delete(file);
        if (new DirectoryInfo(store).LinkTarget is not null || Directory.GetFileSystemEntries(store) is [])
            Directory.Delete(store);
    }

    /// <summary>Lists the store folders on a disk. The list is empty if the disk cannot be read.</summary>
    public static string[] ListStoresOn(string disk)
    {
        try
        {
            return Directory.Exists(Slivers(disk)) ? Directory.GetDirectories(Slivers(disk)) : [];
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // Ignore the failure. The disk's stores will also fail to open, and the server reports that.
            return [];
        }
    }
}
