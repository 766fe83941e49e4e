using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Hosting.Disks;

/// <summary>The disks of this machine.</summary>
internal sealed class LocalHardware : IDiskHardware
{
    public static readonly LocalHardware Instance = new();

    public IStorageDevice Open(string folder) => new LocalDevice(folder);

    public Mount FindMount(string folder) => Mount.Of(folder);

    public DiskSpace Measure(string folder) => DiskSpace.Of(folder);

    /// <summary>Either file will do, because a wipe replaces the identity, and a read-only disk takes no lock.</summary>
    public void Probe(string store)
    {
        if (!File.Exists(Path.Combine(store, LogFormat.LockFile)) && !File.Exists(Path.Combine(store, LogFormat.IdentityFile)))
            throw new IOException($"The files in {store} are gone or unreadable.");
    }
}
