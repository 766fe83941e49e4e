namespace Walrus.Storage.Spooling;

/// <summary>The disk that a spool is on.</summary>
internal static class SpoolDisk
{
    // The ledger and the nodes may write to the same disk, and must be able to when uploads have filled it.
    private const long Reserve = 256L << 20;
    private const int ReserveShare = 20;

    // The system's error codes for a full disk or an exceeded quota.
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    /// <summary>Bytes that bodies may still take there; less than one when the disk is full.</summary>
    public static long FreeBytes(string folder)
    {
        // The folder is made when it is needed: until then, what it will be in is on the same disk.
        string place = Path.GetFullPath(folder);
        while (!Directory.Exists(place) && Path.GetDirectoryName(place) is { } parent)
            place = parent;
        DriveInfo disk = new(place);
        return disk.AvailableFreeSpace - Math.Min(Reserve, disk.TotalSize / ReserveShare);
    }

    /// <summary>Whether a write failed because the disk is full.</summary>
    public static bool IsFull(IOException failure) => failure.HResult is NoSpaceLeft or QuotaExceeded;
}
