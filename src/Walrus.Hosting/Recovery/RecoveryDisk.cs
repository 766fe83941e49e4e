using Walrus.Hosting.Disks;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Recovery;

/// <summary>A disk that may hold a recovery copy and a share of the keys. The properties do not access the disk.</summary>
/// <param name="disk">The disk's state, or null for a data folder that is not one of the process's disks.</param>
internal sealed class RecoveryDisk(string folder, Disk? disk, IDiskHardware hardware)
{
    public RecoveryFolder Folder { get; } = new(folder);

    public string Name => disk?.Name ?? "the data folder";

    /// <summary>An identifier that is equal for folders on one device.</summary>
    public required string Device { get; init; }

    /// <summary>Whether the disk stays in use, and would outlast what it protects.</summary>
    public required bool IsEligible { get; init; }

    public bool Works => disk is null or { Absence: null, Failure: null, WriteError: null, Monitor.IsHung: false };

    public DiskSpace? Space => disk?.Space;

    /// <summary>
    /// Opens a folder on the disk, and creates it if necessary. The disk's monitor does not see these calls, because it would make uploads
    /// wait for a slow one.
    /// </summary>
    public IStorageDevice Open(string path)
    {
        RequireMounted();
        return hardware.Open(path);
    }

    /// <summary>Checks the label, so that nothing is written below an empty mount point or onto another disk.</summary>
    public void RequireMounted()
    {
        if (disk is not null && !(Guid.TryParse(File.ReadAllText(DiskFolders.Label(folder)), out Guid id) && id == disk.Known.Id))
            throw new IOException($"Another disk is mounted at {folder}.");
    }

    /// <summary>Throws unless these bytes fit. A full disk still has a reserve, and half of that is for deletions.</summary>
    /// <param name="mayUseReserve">Whether the bytes keep an existing copy current.</param>
    public void RequireRoom(long bytes, bool mayUseReserve)
    {
        DiskSpace space = hardware.Measure(folder);
        long room = mayUseReserve ? (space.Room + space.Free) / 2 : space.Room - space.Total / 100;
        if (bytes > room)
            throw new IOException($"{folder} is too full.");
    }
}
