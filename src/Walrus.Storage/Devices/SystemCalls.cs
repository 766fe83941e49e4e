using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Devices;

/// <summary>System calls that a storage engine needs and the runtime does not offer.</summary>
internal static partial class SystemCalls
{
    private const int PunchHoleKeepSize = 0x01 | 0x02;
    private const int NotNeeded = 4;
    private const uint WriteOnly = 2;
    private const int ReadOnly = 0, ReadWrite = 2;
    private const int CloseOnExec = 0x80000;
    private const int LockExclusive = 2;
    private const int LockNoWait = 4;
    private const int EmptyPath = 0x1000;
    private const uint Blocks = 0x400;
    private const int BlockLength = 512;

    /// <summary>Takes an exclusive lock on an open file without waiting. Succeeds if this handle already holds the lock.</summary>
    /// <returns>0 on success, otherwise the system's error code.</returns>
    public static int TryLock(SafeFileHandle handle) => Lock(handle, LockExclusive | LockNoWait) == 0 ? 0 : Marshal.GetLastPInvokeError();

    /// <summary>Opens a temporary second handle to the file and returns whether it is denied the lock.</summary>
    public static bool RefusesSecondLock(string path)
    {
        int second = OpenDescriptor(path, ReadWrite);
        if (second < 0)
            return false;
        try
        {
            return LockDescriptor(second, LockExclusive | LockNoWait) != 0;
        }
        finally
        {
            _ = CloseDescriptor(second);
        }
    }

    /// <summary>Frees the blocks of a range, if the operating system and file system support it.</summary>
    public static bool TryPunchHole(SafeFileHandle handle, long offset, long length)
    {
        // This entry point takes 64-bit offsets only on 64-bit systems.
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
            return false;
        return AllocateRange(handle, PunchHoleKeepSize, offset, length) == 0;
    }

    /// <summary>Returns the end of the hole at an offset, or <see cref="long.MaxValue"/> if no data follows the hole.</summary>
    public static long FindData(SafeFileHandle handle, long offset)
    {
        const int SeekData = 3, NoSuchAddress = 6;
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
            return offset;
        long found = Seek(handle, offset, SeekData);
        if (found >= 0)
            return found;
        return Marshal.GetLastPInvokeError() == NoSuchAddress ? long.MaxValue : offset;
    }

    /// <summary>Returns the disk space that an open file uses, or null if the system does not report it.</summary>
    public static long? FindAllocatedBytes(SafeFileHandle handle)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            var status = default(FileStatus);
            return GetStatus(handle, "", EmptyPath, Blocks, ref status) == 0 ? status.Blocks * BlockLength : null;
        }
        catch (EntryPointNotFoundException)
        {
            // This version of the C library does not have statx.
            return null;
        }
    }

    /// <summary>Hints that a range of a file will not be read soon. Failures are ignored.</summary>
    public static void AdviseUnneeded(SafeFileHandle handle, long offset, long length)
    {
        // This entry point takes 64-bit offsets only on 64-bit systems.
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            _ = Advise(handle, offset, length, NotNeeded);
    }

    /// <summary>Asks the system to start reading a range into its cache, without waiting.</summary>
    public static void AdviseNeeded(SafeFileHandle handle, long offset, long length)
    {
        const int WillNeed = 3;
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            _ = Advise(handle, offset, length, WillNeed);
    }

    /// <summary>Returns whether an entire range is in the page cache, or null if the system does not report it.</summary>
    public static bool? IsCached(SafeFileHandle handle, long offset, int length)
    {
        const int NoAccess = 0, Shared = 1;
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
            return null;
        int page = Environment.SystemPageSize, head = (int)(offset % page), count = (head + length + page - 1) / page;
        nint mapping = Map(0, head + length, NoAccess, Shared, handle, offset - head);
        if (mapping == -1)
            return null;
        Span<byte> pages = count <= 1024 ? stackalloc byte[count] : new byte[count];
        bool isKnown = FindCachedPages(mapping, head + length, pages) == 0;
        _ = Unmap(mapping, head + length);
        return isKnown ? !pages.Contains((byte)0) : null;
    }

    /// <summary>Asks the system to start writing a range back, without waiting. Failures are ignored.</summary>
    public static void BeginWriteBack(SafeFileHandle handle, long offset, long length)
    {
        // Any I/O error is reported by the next sync.
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            _ = SyncRange(handle, offset, length, WriteOnly);
    }

    /// <summary>Opens a second handle to an open file that bypasses the page cache. Returns null if direct I/O is not supported.</summary>
    public static SafeFileHandle? TryOpenDirect(SafeFileHandle handle, bool writes = false)
    {
        int direct = RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => 0x4000, Architecture.Arm64 => 0x10000, _ => 0 };
        if (!OperatingSystem.IsLinux() || direct == 0)
            return null;
        bool isHeld = false;
        try
        {
            // Holding a reference keeps the descriptor number from being reused for another file.
            handle.DangerousAddRef(ref isHeld);
            int flags = (writes ? ReadWrite : ReadOnly) | CloseOnExec | direct;
            int descriptor = OpenDescriptor($"/proc/self/fd/{handle.DangerousGetHandle()}", flags);
            return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
        }
        finally
        {
            if (isHeld)
                handle.DangerousRelease();
        }
    }

    /// <summary>Writes once to a handle from <see cref="TryOpenDirect"/>. Returns the number of bytes written, or 0 on error.</summary>
    public static int TryWrite(SafeFileHandle handle, ReadOnlySpan<byte> bytes, long offset) =>
        (int)Math.Max(WriteAt(handle, bytes, bytes.Length, offset), 0);

    /// <summary>Reads once from a direct I/O handle. Returns the number of bytes read, or the negated error code.</summary>
    public static int TryRead(SafeFileHandle handle, Span<byte> bytes, long offset) =>
        ReadAt(handle, bytes, bytes.Length, offset) is >= 0 and var read ? (int)read : -Marshal.GetLastPInvokeError();

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    private static partial long Seek(SafeFileHandle handle, long offset, int origin);

    [LibraryImport("libc", EntryPoint = "pread", SetLastError = true)]
    private static partial nint ReadAt(SafeFileHandle handle, Span<byte> bytes, nint length, long offset);

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint Map(nint address, nint length, int protection, int flags, SafeFileHandle handle, long offset);

    [LibraryImport("libc", EntryPoint = "mincore")]
    private static partial int FindCachedPages(nint mapping, nint length, Span<byte> pages);

    [LibraryImport("libc", EntryPoint = "munmap")]
    private static partial int Unmap(nint mapping, nint length);

    [LibraryImport("libc", EntryPoint = "pwrite")]
    private static partial nint WriteAt(SafeFileHandle handle, ReadOnlySpan<byte> bytes, nint length, long offset);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(SafeFileHandle handle, int operation);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int LockDescriptor(int descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenDescriptor(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int CloseDescriptor(int descriptor);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int AllocateRange(SafeFileHandle handle, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(SafeFileHandle handle, string path, int flags, uint mask, ref FileStatus status);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncRange(SafeFileHandle handle, long offset, long length, uint flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle handle, long offset, long length, int advice);

    /// <summary>The <c>statx</c> structure, whose layout is the same on all architectures. Only the block count is declared.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(48)]
        public long Blocks;
    }
}
