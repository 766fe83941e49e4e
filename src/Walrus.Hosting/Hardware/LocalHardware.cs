using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Hosting.Hardware;

/// <summary>The disks of this machine.</summary>
internal sealed class LocalHardware : IDiskHardware
{
    // errno EIO.
    private const int InputOutputError = 5;

    public static readonly LocalHardware Instance = new();

    public TimeSpan HangTimeout => DiskMonitor.DefaultHangTimeout;

    public IStorageDevice Open(string folder) => new LocalDevice(folder);

    public Mount FindMount(string folder) => Mount.Of(folder);

    public DiskSpace Measure(string folder) => DiskSpace.Of(folder);

    public void Probe(string store)
    {
        // Either file is sufficient, because a wipe replaces the identity file, and a read-only disk has no lock file.
        string identity = Path.Combine(store, LogFormat.IdentityFile);
        if (!File.Exists(Path.Combine(store, LogFormat.LockFile)) && !File.Exists(identity))
            throw new IOException($"The files in {store} are gone or unreadable.");
        try
        {
            // The byte comes from the cache, but the read fails if the file system has shut down after an error.
            using SafeFileHandle file = File.OpenHandle(identity, share: FileShare.ReadWrite | FileShare.Delete);
            RandomAccess.Read(file, stackalloc byte[1], fileOffset: 0);
        }
        catch (Exception ex) when (ex is UnauthorizedAccessException or IOException { HResult: not InputOutputError })
        {
            // A wipe, a lack of handles or a changed permission does not indicate a disk failure.
        }
    }
}
