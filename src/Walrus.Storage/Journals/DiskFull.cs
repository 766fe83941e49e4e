namespace Walrus.Storage.Journals;

/// <summary>Distinguishes out-of-space errors from other device errors.</summary>
internal static class DiskFull
{
    // ENOSPC, EDQUOT and EFBIG of Linux; ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL of Windows.
    private static readonly int[] Codes = [28, 122, 27, unchecked((int)0x80070070), unchecked((int)0x80070027)];

    /// <summary>
    /// Returns whether the error means that the disk is full or that the process has reached a limit. The runtime reports the file size
    /// limit as an argument that is out of range.
    /// </summary>
    public static bool Is(Exception error) =>
        error is IOException && (Codes.Contains(error.HResult) || error.InnerException is ArgumentOutOfRangeException);
}
