using System.Runtime.InteropServices;
using Walrus.Core.Files;

namespace Walrus.Storage.Devices;

/// <summary>
/// The path of a file that this process has just opened. Writes to an open file succeed even after it has lost its name, so a writer must
/// check that the path still leads to that file.
/// </summary>
internal sealed partial class OpenFilePath(string path)
{
    private const int CurrentFolder = -100;
    private const uint InodeField = 0x100;

    private readonly FileStatus? _opened = Identify(path);

    /// <summary>
    /// Returns whether the file was deleted or moved. On Linux, this also notices another file in its place. An I/O error does not count.
    /// </summary>
    public bool IsGone() => PortableFile.IsGone(path) || (_opened is { } opened && Identify(path) is { } found && !found.IsSame(opened));

    private static FileStatus? Identify(string path)
    {
        try
        {
            return OperatingSystem.IsLinux() && GetStatus(CurrentFolder, path, 0, InodeField, out FileStatus status) == 0 ? status : null;
        }
        catch (EntryPointNotFoundException)
        {
            // This version of the C library does not have statx.
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(int folder, string path, int flags, uint mask, out FileStatus status);

    /// <summary>The fields of the <c>statx</c> structure that identify a file.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(136)]
        public ulong Device;

        public readonly bool IsSame(FileStatus other) => (Inode, Device) == (other.Inode, other.Device);
    }
}
