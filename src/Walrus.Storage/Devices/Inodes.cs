using System.Runtime.InteropServices;

namespace Walrus.Storage.Devices;

/// <summary>Detects a file system that has run out of inodes, and so cannot create files even if it has free space.</summary>
internal static partial class Inodes
{
    /// <summary>
    /// Returns true if no inodes are left. Returns false if the file system has no inode limit, or if the count is unavailable.
    /// </summary>
    public static bool AreExhausted(string folder) =>
        OperatingSystem.IsLinux() && Environment.Is64BitProcess
        && GetStatus(folder, out FileSystemStatus status) == 0 && status is { Total: > 0, Available: 0 };

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(string path, out FileSystemStatus status);

    /// <summary>The <c>statvfs</c> structure of 64-bit Linux. Only the counts of inodes are declared.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileSystemStatus
    {
        [FieldOffset(40)]
        public ulong Total;

        [FieldOffset(56)]
        public ulong Available;
    }
}
