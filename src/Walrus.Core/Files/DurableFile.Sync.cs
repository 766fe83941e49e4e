using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Core.Files;

// This file calls the operating system directly, because on Linux .NET's Flush(true) and FlushToDisk do not report a failed fsync.
internal static partial class DurableFile
{
    private const int Interrupted = 4, InvalidArgument = 22, NoSuchControl = 25, NotSupportedOnMacOS = 45;
    private const int FullSync = 51;

    /// <summary>Flushes a stream's buffer to its file, and makes the file durable.</summary>
    /// <exception cref="IOException">The data may not have reached the disk.</exception>
    internal static void Sync(FileStream stream)
    {
        stream.Flush();
        Sync(stream.SafeFileHandle, stream.Name);
    }

    /// <summary>
    /// Makes a file's contents durable. After a failure, the caller must write the data again or treat it as lost. Retrying the sync is not
    /// enough: the system reports a lost write only once, and reads may still return the lost data from the cache.
    /// </summary>
    /// <param name="name">The file's name, for the error message.</param>
    /// <param name="includesTimes">Whether the file's timestamps must become durable too.</param>
    /// <exception cref="IOException">The data may not have reached the disk. The HResult is the system's error code.</exception>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "On Windows, the runtime reports the failure.")]
    internal static void Sync(SafeFileHandle file, string name, bool includesTimes = true)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        int error;
        do
        {
            error = TrySync(file, includesTimes);
        }
        while (error == Interrupted);
        if (error != 0)
            throw Failure("fsync", name, error);
    }

    /// <summary>Returns 0 on success, otherwise the system's error code.</summary>
    private static int TrySync(SafeFileHandle file, bool includesTimes)
    {
        // On macOS, use F_FULLFSYNC, because fsync leaves the data in the drive's cache. Fall back to fsync on file systems without it.
        if (OperatingSystem.IsMacOS())
        {
            int error = Control(file, FullSync) == 0 ? 0 : Marshal.GetLastPInvokeError();
            if (error is not (InvalidArgument or NoSuchControl or NotSupportedOnMacOS))
                return error;
        }

        int result = includesTimes || !OperatingSystem.IsLinux() ? SyncFile(file) : SyncData(file);
        return result == 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int SyncFile(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);
}
