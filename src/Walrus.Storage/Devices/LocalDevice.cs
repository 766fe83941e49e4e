using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Files;

namespace Walrus.Storage.Devices;

/// <summary>A folder of the local file system.</summary>
internal sealed class LocalDevice : IStorageDevice
{
    // errno EAGAIN on Linux and macOS; sharing and lock violation on Windows.
    private static readonly int[] LockedErrors = [11, 35, 32, 33];

    private readonly DiskReader _reader = new();

    /// <summary>Creates a device for the given folder. The folder is created if it does not exist.</summary>
    /// <exception cref="IOException">The folder cannot be created.</exception>
    public LocalDevice(string folder)
    {
        Location = Path.GetFullPath(folder);
        DurableFile.CreateFolder(Location);
    }

    /// <inheritdoc/>
    public string Location { get; }

    /// <inheritdoc/>
    public IReadOnlyList<string> List()
    {
        List<string> names = [.. Directory.EnumerateFiles(Location).Select(path => Path.GetFileName(path))];
        names.Sort(StringComparer.Ordinal);
        return names;
    }

    /// <inheritdoc/>
    public IStorageFile Create(string name) => Open(name, FileMode.CreateNew, FileAccess.ReadWrite);

    /// <inheritdoc/>
    public IStorageFile Open(string name, FileAccess access) => Open(name, FileMode.Open, access);

    /// <inheritdoc/>
    public void Delete(string name) => PortableFile.Delete(PathOf(name));

    /// <inheritdoc/>
    public void Rename(string name, string newName) => PortableFile.Move(PathOf(name), PathOf(newName), overwrite: true);

    /// <inheritdoc/>
    public void SyncNames() => DurableFile.SyncFolder(Location);

    /// <inheritdoc/>
    [SuppressMessage("Reliability", "CA2000", Justification = "The handle is what is returned.")]
    public IDisposable Lock(string name)
    {
        SafeFileHandle handle = OpenExclusively(PathOf(name));
        try
        {
            RequireLock(handle, PathOf(name));
            return handle;
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    private LocalFile Open(string name, FileMode mode, FileAccess access) =>
        new(name, File.OpenHandle(PathOf(name), mode, access, FileShare.ReadWrite | FileShare.Delete), _reader);

    private SafeFileHandle OpenExclusively(string path)
    {
        try
        {
            // On Unix, FileShare.None takes an advisory lock (flock), which excludes other handles and is released on process exit.
            return File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException ex) when (LockedErrors.Contains(ex.HResult & 0xFFFF))
        {
            throw new DeviceLockedException(Location, ex, LockHolder.Find(path));
        }
    }

    /// <summary>
    /// Takes the lock explicitly and verifies that it works, because two writers would destroy each other's records. The runtime silently
    /// skips the lock if the system does not support it or <c>DOTNET_SYSTEM_IO_DISABLEFILELOCKING</c> is set.
    /// </summary>
    private void RequireLock(SafeFileHandle handle, string path)
    {
        if (OperatingSystem.IsWindows())
            return;
        int error = SystemCalls.TryLock(handle);
        if (LockedErrors.Contains(error))
            throw new DeviceLockedException(Location, inner: null, LockHolder.Find(path));
        if (error != 0)
            throw new DeviceLockMissingException(Location, Marshal.GetPInvokeErrorMessage(error));
        if (!SystemCalls.RefusesSecondLock(path))
            throw new DeviceLockMissingException(Location, "a second lock on the same file was granted");
    }

    private string PathOf(string name) => Path.Combine(Location, name);
}

/// <summary>The file system does not support locks that exclude a second writer.</summary>
/// <param name="location">The location of the device.</param>
/// <param name="reason">How locking failed.</param>
internal sealed class DeviceLockMissingException(string location, string reason)
    : StorageException(
        $"{location} is on a file system without file locks ({reason}), so a second server could write there at the same time. "
            + "Choose a folder on another file system.");
