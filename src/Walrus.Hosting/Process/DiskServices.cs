using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Growth;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Health;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;

namespace Walrus.Hosting.Process;

/// <summary>Adds a server's disks to its status. With <c>--disks</c>, it also registers the disk maintenance jobs.</summary>
internal static class DiskServices
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";

    // Identify the machine by its boot id, because containers on one machine have different host names.
    private static readonly string Machine = File.Exists(BootIdFile) ? File.ReadAllText(BootIdFile) : Environment.MachineName;
    private static readonly string Host = Anonymize(Machine);

    public static void AddDisks(this IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (parts.Nodes is not [] && (parts.Disks is not null || options.Capacity is not null))
        {
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<CapacityVoter>(provider, options, parts));
            services.AddJob<CapacityVoter>();
        }

        if (options.Slivers != StorageKind.Local || parts.Nodes is [])
            return;
        if (parts.Disks is not { } listed)
        {
            services.AddSingleton(ReportOnDataFolder(options, parts));
            return;
        }

        services.AddSingleton(provider => ReportOn(listed, provider.GetRequiredService<RebuildMonitor>(), options.Hardware));
        services.AddSingleton(listed);
        services.AddJob<DiskHealthMonitor>().AddJob<DiskMoves>().AddJob<DiskSwaps>().AddJob<HealingRecorder>();
        services.AddGrowth(options, listed);
    }

    private static DiskReport ReportOn(ProcessDisks disks, RebuildMonitor rebuilds, IDiskHardware hardware)
    {
        // A store's folder may be a symbolic link to another disk, so look up its mount. Folders that the server creates later are never
        // links, and need no entry.
        ConditionalWeakTable<DiskStore, Mount> mounts = [];
        foreach (DiskTenant tenant in disks.All.SelectMany(static disk => disk.Tenants))
            mounts.Add(tenant.Part, hardware.FindMount(tenant.Part.Folder));
        return new DiskReport(
            () =>
            [
                .. from disk in disks.All
                   from tenant in disk.Tenants
                   where tenant.IsInService
                   select new NodeDeviceBody(tenant.Node, DeviceOf(mounts.GetValue(tenant.Part, _ => disk.Mount!)), Host),
            ],
            () => [.. disks.All.Select(disk => Describe(disk) with { Rebuild = rebuilds.Find(disk) })],
            () => MeasureFreeSpace(disks));
    }

    private static FreeSpace[] MeasureFreeSpace(ProcessDisks disks) =>
    [
        .. from disk in disks.All
           from tenant in disk.Tenants
           where tenant is { IsInService: true, Part: { IsLeaving: false, IsReadOnly: false } }
           group (disk.Space, Tenant: tenant) by disk.Mount!.FileSystem into sharing
           let free = ToFreeSpace(sharing.Key, sharing.First().Space, sharing.Select(static use => use.Tenant.Node).Distinct())
           select free with { Unused = free.Unused - sharing.Sum(static use => CountBytesSince(use.Space, use.Tenant)) },
    ];

    /// <summary>Counts the slivers that a measurement has missed. A snapshot or a burst of uploads can fill a disk between two.</summary>
    private static long CountBytesSince(DiskSpace space, DiskTenant tenant) =>
        space.Slivers.TryGetValue(tenant.Node, out long measured) ? Math.Max(tenant.StoredBytes - measured, 0) : 0;

    private static FreeSpace ToFreeSpace(string fileSystem, DiskSpace space, IEnumerable<string> nodes) =>
        new(Math.Max(0, space.Room), [.. nodes])
        {
            FileSystem = Anonymize($"{Machine} {fileSystem}"),
            Unused = space.Free,
            Reserve = space.Reserve,
        };

    private static DiskReport ReportOnDataFolder(ServerOptions options, ProcessParts parts)
    {
        (LocalNode Node, Mount Mount)[] placed =
        [
            .. from hosted in parts.Nodes
               select (hosted.Node, options.Hardware.FindMount(StorageFactory.SliverFolder(options, hosted.Node.Name))),
        ];
        NodeDeviceBody[] devices = [.. placed.Select(static entry => new NodeDeviceBody(entry.Node.Name, DeviceOf(entry.Mount), Host))];
        ILookup<string, LocalNode> sharing = placed.ToLookup(static entry => entry.Mount.FileSystem, static entry => entry.Node);
        return new DiskReport(() => devices, static () => null, Measure);

        FreeSpace[]? Measure() => sharing.All(static nodes => nodes.First().Disk is { IsReady: true })
            ? [.. from nodes in sharing select ToFreeSpace(nodes.Key, SpaceOf(nodes.First().Disk!), nodes.Select(NameOf))]
            : null;

        static DiskSpace SpaceOf(DriveInfo drive) => new(drive.TotalSize, drive.AvailableFreeSpace);

        static string NameOf(LocalNode node) => node.Name;
    }

    private static DiskBody Describe(Disk disk)
    {
        string[] serving = [.. from tenant in disk.Tenants where tenant.IsInService select tenant.Node];
        return new DiskBody(
            disk.Name,
            disk.State,
            [.. disk.Known.Nodes.Union(serving).Order(StringComparer.Ordinal)],
            (ulong)disk.Tenants.Sum(static tenant => tenant.StoredBytes),
            (ulong)disk.LeavingBytes,
            serving is [] ? 0 : (ulong)disk.Space.Free,
            (ulong)disk.Known.Size,
            disk.Tenants.Sum(static tenant => tenant.IsInService ? tenant.Part.Store.GetStatistics().DamagedRecords : 0),
            disk.Folder,
            Advice: disk.Advice,
            Device: disk.Device?.Path,
            Serial: disk.Device?.Serial);
    }

    private static string DeviceOf(Mount mount) => Anonymize($"{Machine} {mount.Disk}");

    private static string Anonymize(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 8);
}
