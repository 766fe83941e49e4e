using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Hosting.Disks;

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
        // Either file will do, because a wipe replaces the identity, and a read-only disk takes no lock.
        string identity = Path.Combine(store, LogFormat.IdentityFile);
        if (!File.Exists(Path.Combine(store, LogFormat.LockFile)) && !File.Exists(identity))
            throw new IOException($"The files in {store} are gone or unreadable.");
        try
        {
            // The byte comes from the cache, but a file system that has shut down after an error refuses it.
            using SafeFileHandle file = File.OpenHandle(identity, share: FileShare.ReadWrite | FileShare.Delete);
            RandomAccess.Read(file, stackalloc byte[1], fileOffset: 0);
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException { HResult: not InputOutputError })
        {
            // A wipe, a lack of handles or a changed permission says nothing about the disk.
        }
    }
}
