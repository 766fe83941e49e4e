using Walrus.Client.Json;
using Walrus.Hosting.Hardware;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Disks;

/// <summary>A node's store on a disk.</summary>
internal sealed record DiskTenant(string Node, DiskSet Set, DiskStore Part)
{
    public bool IsInService => Set.InService.Contains(Part);

    public long StoredBytes => IsInService ? ((ILocalStore)Part.Store).StoredBytes : 0;
}

/// <summary>
/// A folder that is listed in <c>--disks</c>, or that was removed from the list and is being emptied. When a disk is replaced, the new disk
/// gets a new instance with the same name.
/// </summary>
internal sealed class Disk(KnownDisk known, bool isListed, IDiskHardware hardware)
{
    private bool _isChecking;
    private volatile Dictionary<string, ulong> _logEnds = known.LogEnds;

    public KnownDisk Known { get; set; } = known;

    public bool IsListed => isListed;

    public string Name => $"disk-{Known.Number}";

    public string Folder => Known.Folder;

    /// <summary>The reason why the disk was not found at startup, or null if it was found.</summary>
    public string? Absence { get; init; }

    /// <summary>The disk's mount, or null if the disk is missing.</summary>
    public Mount? Mount { get; init; }

    /// <summary>The device under the mount, or the one that a missing disk had.</summary>
    public BlockDevice? Device => Absence is not null && Known.IsReleased ? null : Known.Device;

    /// <summary>Whether the disk had a label at startup.</summary>
    public bool HadLabel { get; init; }

    /// <summary>The disk's folder at the previous startup, if that folder still has a disk with the same label.</summary>
    public string? Original { get; init; }

    public DiskMonitor Monitor { get; } = new(hardware.HangTimeout);

    public DiskSpace Space { get; set; } = new(0, 0);

    /// <summary>The reason why one of the disk's stores failed to open.</summary>
    public string? OpenError { get; set; }

    /// <summary>The nodes' sliver stores on this disk. The list is complete before other threads see this disk.</summary>
    public List<DiskTenant> Tenants { get; } = [];

    public string? Failure => OpenError ?? FindFirst(static tenant => tenant.Part.Failure);

    /// <summary>Whether the disk is missing or has failed, and all nodes have stopped using it.</summary>
    public bool IsOutOfService => (Absence ?? Failure) is not null && !Tenants.Exists(static tenant => tenant.IsInService);

    /// <summary>Explains why the server refused a replacement disk at this path, and what the operator can do about it.</summary>
    public string? Refusal { get; set; }

    /// <summary>What the operator should do about a disk that does not work, or null. The text may contain the disk's path.</summary>
    public string? Advice => State switch
    {
        DiskBody.Hung => "If it does not recover, stop the server, unplug the disk, and start again.",
        DiskBody.Missing when !isListed => "Mount it there and restart, or wait until the nodes have healed its blobs.",
        DiskBody.Failed when !isListed => "Repair it and restart, or unmount it and restart to give up its blobs.",
        DiskBody.Missing or DiskBody.Failed when Refusal is not null => Refusal,
        DiskBody.Missing => $"Mount it and restart, or replace it: {DescribeReplacement(firstStep: "")}",
        DiskBody.Failed when IsOutOfService => $"Repair it and restart, or replace it: {DescribeReplacement("unmount it, ")}",
        DiskBody.Failed => $"Repair it and restart, or replace it: {DescribeReplacement("unmount it with `umount --lazy`, ")}",
        DiskBody.ReadOnly => "Repair it, or make room in the pool or quota below it, and restart. To replace it, leave it mounted, and "
            + "restart with a new disk instead of it in --disks.",
        _ => null,
    };

    public string? WriteError => FindFirst(static tenant => tenant.IsInService ? tenant.Part.WriteError : null);

    /// <summary>The bytes that still have to move to other disks.</summary>
    public long LeavingBytes => Tenants.Where(tenant => tenant.Part.IsLeaving || !isListed).Sum(static tenant => tenant.StoredBytes);

    public string State => this switch
    {
        { Known.IsReleased: true } => DiskBody.Empty,
        { Absence: not null } => DiskBody.Missing,
        { Failure: not null } => DiskBody.Failed,
        { Monitor.IsHung: true } => DiskBody.Hung,
        { IsListed: false } => DiskBody.Emptying,
        { WriteError: not null } => DiskBody.ReadOnly,
        _ => Tenants.Exists(static tenant => tenant.Part.IsFull) ? DiskBody.Full : DiskBody.Ok,
    };

    /// <summary>Whether the disk is full but its nodes have space on other disks. This is normal after a disk is added.</summary>
    public bool IsRelieved => State == DiskBody.Full && Tenants.TrueForAll(static tenant => tenant.Set.FindObstacle() is null);

    /// <summary>Releases an unlisted disk once its blobs have been moved or, if the disk was unreadable, rebuilt.</summary>
    public void ReleaseIfDone(bool nodesAreWhole)
    {
        bool isUnused = !isListed && Known.Nodes is [] && !Tenants.Exists(static tenant => tenant.IsInService);
        if (isUnused && (State == DiskBody.Emptying || (nodesAreWhole && Tenants is [])))
            Known = Known with { IsReleased = true };
    }

    /// <summary>Returns the state of the disk that is saved for the next startup.</summary>
    public KnownDisk ToRecord() => Known with
    {
        Leaving = [.. from tenant in Tenants where tenant.Part.IsLeaving && tenant.IsInService select tenant.Node],
        OutOfService = [.. Known.Nodes.Where(node => !Tenants.Exists(tenant => tenant.Node == node && tenant.IsInService))],
        LogEnds = _logEnds,
    };

    /// <summary>Records the durable position of each log, without accessing the disk.</summary>
    /// <param name="includesGrowth">If false, a position is recorded only if a wipe has shortened the log.</param>
    public void RecordLogEnds(bool includesGrowth)
    {
        Dictionary<string, ulong> ends = new(_logEnds);
        foreach (DiskTenant tenant in Tenants.Where(tenant => tenant.IsInService && !tenant.Part.IsLeaving && !Monitor.IsHung))
        {
            ulong end = ((IDiskStore)tenant.Part.Store).Mark.Durable;
            if (includesGrowth || end < ends.GetValueOrDefault(tenant.Node))
                ends[tenant.Node] = end;
        }

        _logEnds = ends;
    }

    /// <summary>Runs <see cref="Check"/>, unless the last check is still waiting for the disk.</summary>
    public void CheckUnlessBusy()
    {
        if (Interlocked.Exchange(ref _isChecking, true))
            return;
        try
        {
            Check();
        }
        finally
        {
            Volatile.Write(ref _isChecking, false);
        }
    }

    /// <summary>
    /// Measures the space, and disables stores whose files are gone. Writes to their open files would otherwise still succeed.
    /// </summary>
    public void Check()
    {
        foreach ((_, DiskSet set, DiskStore part) in Tenants.Where(static tenant => tenant.IsInService))
        {
            try
            {
                using (Monitor.Reads.Begin())
                {
                    hardware.Probe(part.Folder);
                    Space = Measure(part.Folder);
                }

                part.Room = Space.Room;
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                set.Fail(part, ex.Message);
            }
        }
    }

    private DiskSpace Measure(string folder)
    {
        // Slivers may be written or erased during the measurement. Use the smaller count, so that no byte is both free and used.
        Dictionary<string, long> slivers = Tenants.ToDictionary(static tenant => tenant.Node, static tenant => tenant.StoredBytes);
        DiskSpace space = hardware.Measure(folder);
        foreach (DiskTenant tenant in Tenants)
            slivers[tenant.Node] = Math.Min(slivers[tenant.Node], tenant.StoredBytes);
        return space with { Slivers = slivers };
    }

    /// <summary>Returns instructions for replacing this disk.</summary>
    private string DescribeReplacement(string firstStep)
    {
        // If the folder is bind-mounted into a service or container, the server must restart before it can see a replacement disk.
        if (Mount is { IsSubfolder: true } own && own.Point == Folder)
            return $"mount a blank disk in its place, create {Folder} on it, and restart the server, which cannot see a new mount there.";
        string steps = Known.MountPoint == Folder
            ? $"mount a blank disk at {Folder}, and let the server's user write to it"
            : $"mount a blank disk in its place, and create {Folder} on it";
        return $"{firstStep}{steps}. The server takes the new disk into service within a minute. If it does not, restart the server.";
    }

    private string? FindFirst(Func<DiskTenant, string?> find) => Tenants.Select(find).FirstOrDefault(static text => text is not null);
}
