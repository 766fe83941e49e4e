using System.Collections.Concurrent;
using Walrus.Hosting.Hardware;
using Walrus.Network.Support.Server;
using Walrus.Storage.Devices;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>
/// Simulates disks that can fail for a <see cref="HostedServer"/>. Each disk is a real folder that is reported as a separate file system.
/// All other paths use the machine's real disks. Call <see cref="ResumeAll"/> before stopping the server, because shutdown waits for
/// pending disk calls.
/// </summary>
/// <param name="root">The folder that holds the mount points and the unplugged disks.</param>
internal sealed class SimulatedDisks(string root) : IDiskHardware
{
    private readonly ConcurrentQueue<SimulatedDisk> _disks = new();

    public IReadOnlyCollection<SimulatedDisk> All => _disks;

    /// <summary>The devices of some disks, by the disk's id.</summary>
    public ConcurrentDictionary<string, BlockDevice> Devices { get; } = [];

    /// <summary>The time after which a disk counts as hung. A change takes effect at the next server start.</summary>
    public TimeSpan HangTimeout { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>Returns the <c>--disks</c> option for the given disks.</summary>
    public static string[] Option(params IEnumerable<SimulatedDisk> disks) =>
        ["--disks", string.Join(',', disks.Select(static disk => disk.Folder))];

    /// <summary>Plugs in a blank disk at a path below the root.</summary>
    public SimulatedDisk Add(string path, long size = 1L << 30)
    {
        SimulatedDisk disk = new(Path.Combine(root, "unplugged", $"{Guid.NewGuid():N}"), size);
        disk.PlugIn(Path.Combine(root, path));
        _disks.Enqueue(disk);
        return disk;
    }

    public void ResumeAll()
    {
        foreach (SimulatedDisk disk in _disks)
            disk.Resume();
    }

    public IStorageDevice Open(string folder) => Find(folder) is { } disk ? new SimulatedDevice(disk, folder) : new LocalDevice(folder);

    public Mount FindMount(string folder) =>
        Find(folder) is { } disk ? new Mount(disk.Folder, disk.Pool ?? disk.Id, disk.Id) : Mount.Of(folder);

    public BlockDevice? FindDevice(Mount mount) => Devices.GetValueOrDefault(mount.Disk) ?? BlockDevice.Find(mount);

    public DiskSpace Measure(string folder)
    {
        if (Find(folder) is not { } disk)
            return DiskSpace.Of(folder);
        disk.Require(DiskCalls.Listing);
        return new DiskSpace(disk.Size, disk.MeasureFree());
    }

    /// <summary>
    /// Simulates a file system that has shut down and fails even cached reads. The real probe does not detect a failing device while its
    /// file system still works.
    /// </summary>
    public void Probe(string store)
    {
        if (Find(store) is { IsProbeCached: true })
            return;
        Find(store)?.Require(DiskCalls.Listing);
        Find(store)?.Require(DiskCalls.Opens);
        Find(store)?.Require(DiskCalls.Reads);
        LocalHardware.Instance.Probe(store);
    }

    private SimulatedDisk? Find(string path) => _disks
        .Where(disk => disk.IsPluggedIn && $"{path}{Path.DirectorySeparatorChar}".StartsWith(
            $"{disk.Folder}{Path.DirectorySeparatorChar}", StringComparison.Ordinal))
        .MaxBy(static disk => disk.Folder.Length);
}
