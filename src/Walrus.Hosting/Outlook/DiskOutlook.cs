using Walrus.Client.Text;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Maintenance;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Outlook;

/// <summary>A part of the process that writes to a folder.</summary>
internal sealed record DiskUser(string Name, string Folder, bool IsNode = false)
{
    /// <summary>The disk, if the folder is listed in <c>--disks</c>.</summary>
    public Disk? Listed { get; init; }

    /// <summary>The bytes that the renewal of one blob adds to the folder permanently.</summary>
    public int BytesPerRenewal { get; init; }

    /// <summary>Whether those bytes are dropped again, as long as one operator orders the ledger.</summary>
    public bool IsPruned { get; init; }
}

/// <summary>
/// Reports the free space on each file system that this process writes to. The report labels each file system with the name of the first
/// component that uses it.
/// </summary>
/// <param name="users">The components whose folders are not listed in <c>--disks</c>.</param>
internal sealed class DiskOutlook(DiskUser[] users, ProcessDisks? listed, LedgerReplica replica, NetworkClock clock)
    : IOutlookSource, ISliverDisks
{
    private DiskUser[] _working = [];
    private DiskUser[][]? _disks;

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        DiskUser[] working = ListWorkingDisks();
        if (_disks is null || !working.SequenceEqual(_working))
            (_working, _disks) = (working, GroupByDisk([.. working, .. users]));
        LedgerGrowth growth = replica.Read(machine => LedgerGrowth.Of(machine, clock.GetUtcNow()));
        return new(Array.ConvertAll(_disks, disk => growth.AddTo(Describe(disk), disk.Sum(CountLastingBytes))));

        int CountLastingBytes(DiskUser user) => user.IsPruned && !replica.OrdersByCommittee ? 0 : user.BytesPerRenewal;
    }

    public bool ShareSpaceWith(string folder)
    {
        DiskUser[] all = [.. ListWorkingDisks(), .. users.Where(HasSlivers), new("other", folder)];
        return GroupByDisk(all).Any(static disk => disk.Any(HasSlivers) && !disk.All(HasSlivers));
    }

    /// <summary>Groups the components by file system. Skips network shares on Windows, which have no <see cref="DriveInfo"/>.</summary>
    internal static DiskUser[][] GroupByDisk(DiskUser[] users) =>
    [
        .. from user in users
           let folder = user.Listed is null ? FindExisting(Mount.ResolveLinks(user.Folder)) : user.Folder
           where !folder.StartsWith(@"\\", StringComparison.Ordinal)
           group user with { Folder = folder } by (user.Listed?.Mount ?? Mount.Of(folder)).FileSystem into disk
           select disk.ToArray(),
    ];

    /// <summary>
    /// Lists the working disks. Failed and missing disks have no space to forecast, and are reported as a separate problem.
    /// </summary>
    private DiskUser[] ListWorkingDisks() =>
    [
        .. from disk in listed?.All ?? []
           where disk is { IsListed: true, Absence: null, Failure: null }
           select new DiskUser(disk.Name, disk.Folder) { Listed = disk },
    ];

    private static bool HasSlivers(DiskUser user) => user.IsNode || user.Listed is not null;

    private static string FindExisting(string folder) =>
        !Directory.Exists(folder) && Path.GetDirectoryName(folder) is { } parent ? FindExisting(parent) : folder;

    private static OutlookEntry Describe(DiskUser[] sharing)
    {
        DiskUser first = sharing[0];
        string title = sharing.Count(static user => user.IsNode) switch
        {
            0 when first.Listed is not null => $"The space on {first.Name}",
            0 => $"The {first.Name} disk",
            1 => $"The disk of {first.Name}",
            int nodes => $"The disk of {first.Name} and {HumanText.Count(nodes - 1, "other node")}",
        };
        OutlookEntry entry = new(OutlookKind.Disk, first.Name, title, "Its free space cannot be read.");
        if (first.Listed is null && !new DriveInfo(first.Folder).IsReady)
            return entry with { IsAtRisk = true, Remedy = "Check that it is mounted." };

        // A listed disk is measured by its own check, so that the outlook does not wait for it if it hangs.
        DiskSpace space = first.Listed?.Space ?? DiskSpace.Of(first.Folder);
        string state = $"{HumanText.Size(space.Free)} of {HumanText.Size(space.Total)} free.";
        if (sharing.All(static user => user.Listed is { IsRelieved: true }))
            return entry with { State = $"{state} New blobs go to other disks." };
        return entry with
        {
            State = state,
            Left = space.Free,
            HoldsSlivers = sharing.Any(HasSlivers),
            IsAtRisk = space.Room < 0,
            Consequence = "A full disk takes no uploads.",
            Remedy = first switch
            {
                { Listed: not null } => "Free some space, enlarge the disk, or replace it with a larger one.",
                { IsNode: true } => "Free some space, enlarge the disk, or add one with --disks.",
                _ => "Free some space, or enlarge it.",
            },
        };
    }
}
