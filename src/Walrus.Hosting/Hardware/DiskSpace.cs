using Walrus.Storage.Devices;

namespace Walrus.Hosting.Hardware;

/// <summary>The total size and the free space of a file system, in bytes.</summary>
internal sealed record DiskSpace(long Total, long Free)
{
    private const long MaxReserve = 256L << 20;

    /// <summary>The space that is reserved for uploads in progress and for deletion records.</summary>
    public long Reserve => Math.Min(MaxReserve, Total / 20);

    /// <summary>The space available for new blobs.</summary>
    public long Room => LacksInodes ? 0 : Free - Reserve;

    /// <summary>Whether the file system has free space, but cannot create another file.</summary>
    public bool LacksInodes { get; init; }

    /// <summary>The space that each node's slivers used on the disk when <see cref="Free"/> was measured.</summary>
    public Dictionary<string, long> Slivers { get; init; } = [];

    public bool IsNearlyFull => Room < Total / 100;

    public static DiskSpace Of(string folder)
    {
        DriveInfo drive = new(folder);
        DiskSpace space = new(drive.TotalSize, drive.AvailableFreeSpace);

        // Some file systems also report no free inodes when they are simply full. Report a lack of inodes only if there is free space.
        return space with { LacksInodes = space.Room > 0 && Inodes.AreExhausted(folder) };
    }
}
