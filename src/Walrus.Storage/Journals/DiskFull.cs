namespace Walrus.Storage.Journals;

/// <summary>Tells an error for want of room from any other of a device.</summary>
internal static class DiskFull
{
    // ENOSPC, EDQUOT and EFBIG of Linux; ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL of Windows.
    private static readonly int[] Codes = [28, 122, 27, unchecked((int)0x80070070), unchecked((int)0x80070027)];

    /// <summary>
    /// Whether there was no room: on the disk, or in what the process may use of it, which the runtime calls an argument out of range.
    /// </summary>
    public static bool Is(Exception error) =>
        error is IOException && (Codes.Contains(error.HResult) || error.InnerException is ArgumentOutOfRangeException);
}
