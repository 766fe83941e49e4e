using Walrus.Hosting.Backups;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;

namespace Walrus.Hosting.Recovery;

/// <summary>
/// Updates the disk paths in a restored <c>DiskRecord</c>. The record is kept for two reasons: it reveals lost disks, and it says which
/// node capacities were chosen automatically.
/// </summary>
internal static class RecoveredDisks
{
    /// <summary>
    /// Copies the record, and replaces its disk paths with <c>folders</c>. The original paths may belong to a live server, which a restore
    /// drill must not touch.
    /// </summary>
    public static DiskRecord Relocate(DiskRecord record, IReadOnlyList<string> folders, string data, ProgressLog progress)
    {
        List<KnownDisk> lost = [.. record.Disks], placed = [];
        List<string> spare = [];
        foreach (string folder in folders)
        {
            Guid? label = FindLabel(folder);
            if (lost.Find(disk => disk.Id == label) is { } found)
                Place(found, folder);
            else
                spare.Add(folder);
        }

        // Use the unrecognized folders as replacements for the lost disks.
        foreach ((KnownDisk disk, string folder) in lost.FindAll(static disk => disk.Nodes is not []).Zip(spare))
            Place(disk, folder);

        // If --disks omits a disk, record that disk as missing, so that the next start still checks whether enough disks are left.
        foreach (KnownDisk unlisted in lost.FindAll(static disk => !disk.IsReleased))
        {
            progress.Warn($"disk-{unlisted.Number} was at {unlisted.Folder}, and is not listed. If it still works, add it to --disks.");
            Place(unlisted, DiskFolders.Normalize(new DataFolder(data).LostDisk(unlisted.Number)));
        }

        return record with { Disks = [.. placed.OrderBy(static disk => disk.Number)] };

        void Place(KnownDisk disk, string folder)
        {
            lost.Remove(disk);

            // A path that had a disk mounted needs one again. Otherwise its empty mount point would pass for a blank disk.
            string? mountPoint = record.Disks.FirstOrDefault(former => former.Folder == folder)?.MountPoint;
            placed.Add(disk with { Folder = folder, MountPoint = mountPoint });
        }
    }

    /// <summary>
    /// Reads a disk's <c>disk.id</c> file. Returns null for a blank, missing or unreadable disk. The server distinguishes and reports these
    /// cases at its next start.
    /// </summary>
    private static Guid? FindLabel(string folder)
    {
        try
        {
            return Guid.TryParse(File.ReadAllText(DiskFolders.Label(folder)), out Guid id) ? id : null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
