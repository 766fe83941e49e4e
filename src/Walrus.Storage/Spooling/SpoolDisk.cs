namespace Walrus.Storage.Spooling;

/// <summary>The disk that a spool is on.</summary>
internal static class SpoolDisk
{
    // The ledger and the nodes may share this disk, so uploads must leave some space for them.
    private const long Reserve = 256L << 20;
    private const int ReserveShare = 20;

    // The system's error codes for a full disk or an exceeded quota.
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    /// <summary>Returns the number of bytes still available for bodies. The result is zero or negative if the disk is full.</summary>
    public static long FreeBytes(string folder)
    {
        // The folder is created on demand. Until then, use its nearest existing ancestor, which is on the same disk.
        string place = Path.GetFullPath(folder);
        while (!Directory.Exists(place) && Path.GetDirectoryName(place) is { } parent)
            place = parent;
        DriveInfo disk = new(place);
        return disk.AvailableFreeSpace - Math.Min(Reserve, disk.TotalSize / ReserveShare);
    }

    /// <summary>Whether a write failed because the disk is full.</summary>
    public static bool IsFull(IOException failure) => failure.HResult is NoSpaceLeft or QuotaExceeded;
}
