using Walrus.Core.Identifiers;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Rejects a change of disks that would make blobs unreadable. Such a change usually means that the wrong disk is mounted. The check
/// compares the current disks with the saved list of disks, and runs before anything is written.
/// </summary>
/// <param name="estimates">The nodes of this process, each with a shard count to use if no count was recorded.</param>
/// <param name="total">The number of shards in the network.</param>
internal sealed class DiskReplacement(DiskRecord record, IReadOnlyList<Disk> found, IReadOnlyDictionary<string, int> estimates, int total)
{
    private const string Flag = "--disks-were-replaced";

    private int Needed => StoredEncodings.ShardsToRead(total, record.GetWeakestEncoding());

    /// <summary>Lists the nodes that have lost a sliver store since the record of the disks was saved.</summary>
    public string[] ListNewLosses() =>
        [.. record.Disks.SelectMany(disk => ListNodesWithoutStore(disk).Except(disk.OutOfService)).Distinct()];

    /// <summary>
    /// Verifies that the data on the replaced disks can be recovered from the other disks and from the nodes of other processes.
    /// </summary>
    /// <exception cref="OptionException">Too few shards are left.</exception>
    public void RequireEnoughShards()
    {
        KnownDisk[] gone = [.. record.Disks.Where(disk => ListNodesWithoutStore(disk).Any())];
        if (gone.All(IsAwaited) || FindShortage(ListNewLosses()) is not { } shortage)
            return;
        string names = string.Join(", ", gone.Select(static disk => $"disk-{disk.Number} ({disk.Folder})"));
        string earlier = gone.Any(IsReplacedByUsedDisk)
            ? " That flag also brings back earlier disks or copies, but blobs that were stored since their last use are then lost. To keep "
                + "everything, mount both sets of disks, and list them all in --disks."
            : "";
        throw new OptionException(
            $"--disks: these disks are blank, missing, older or different from the last start: {names}. {shortage} Mount the disks of the "
            + $"last start. If they are lost for good, start once with {Flag}.{earlier}");
    }

    /// <summary>
    /// Lists the disks that may have been replaced too early, before the other disks had healed. The server checks them again once its
    /// nodes are running.
    /// </summary>
    public KnownDisk[] ListEarlyReplacements()
    {
        if (ListNewLosses() is not [] || FindShortage(newLosses: []) is null)
            return [];
        int lost = record.Disks.SelectMany(ListNodesWithoutStore).Distinct().Sum(CountShards);
        return total - lost < Needed ? [] : Array.FindAll(record.Disks, IsReplacedByBlankDisk);
    }

    /// <summary>
    /// Checks whether the out-of-service disks may be replaced while the server runs. Returns null if so, and the reason if not.
    /// </summary>
    public string? FindObstacleToSwap() => FindShortage(newLosses: []) is { } shortage
        ? $"{shortage} Mount the original disks, and restart. If they are lost for good, restart once with {Flag}."
        : null;

    /// <summary>Checks that a copy that replaces a disk is complete, if the original is still available for comparison.</summary>
    /// <exception cref="OptionException">The original has slivers that the copy lacks.</exception>
    public void RequireCurrentCopies()
    {
        foreach (Disk copy in found.Where(static disk => disk.Original is not null))
        {
            if (DiskFolders.HasAllSegments(copy.Folder, copy.Original!))
                continue;
            throw new OptionException(
                $"--disks: {copy.Folder} is an outdated copy of {copy.Original}, so it may lack blobs. Move "
                + $"{DiskFolders.Slivers(copy.Folder)} aside and start again; the server then moves the blobs itself. "
                + $"To use the copy as it is, start once with {Flag}.");
        }
    }

    /// <summary>Returns a message if too few shards are left to read the blobs. Otherwise returns null.</summary>
    private string? FindShortage(string[] newLosses)
    {
        // Assume that a newly missing disk was still working when it was removed.
        // Release 1.3 is a special case: if it listed the node as healing, the disk may already have been dead. Its records can be
        // recognized by their lack of shard counts.
        bool takesWorkingDisk = newLosses.Any(node => record.Shards.Count > 0 || !record.Healing.Contains(node));

        // Leave out the nodes that are rebuilding a lost disk. If the operator is removing a working disk, be more careful, and also leave
        // out the nodes that lack only a few slivers.
        string[] unhealed = [.. record.Rebuilding.Union(takesWorkingDisk ? record.Healing : [])];
        int left = Math.Max(0, total - unhealed.Union(newLosses).Sum(CountShards));
        if (left >= Needed)
            return null;
        string healing = unhealed is [] ? "" : $"These nodes have not healed yet: {string.Join(", ", unhealed)}. ";
        string read = record.GetWeakestEncoding() is not EncodingType.RS2 and var type ? $"a {type.ToName()} blob" : "a read";
        return $"{healing}That leaves {left} of {total} shards, and {read} needs {Needed}.";
    }

    private int CountShards(string node) => record.Shards.GetValueOrDefault(node, estimates.GetValueOrDefault(node));

    /// <summary>Whether the disk is missing but has not been replaced. Such a disk keeps its nodes.</summary>
    private bool IsAwaited(KnownDisk known) => FindSuccessor(known) is { IsListed: true, Absence: not null };

    private bool IsReplacedByBlankDisk(KnownDisk known) => known.OutOfService is not []
        && FindSuccessor(known) is { IsListed: true, Absence: null, HadLabel: false } now
        && !known.Nodes.Any(node => DiskFolders.HasStore(now.Folder, node));

    private bool IsReplacedByUsedDisk(KnownDisk known) =>
        FindSuccessor(known) is { HadLabel: true } now && record.Rosters.Keys.Any(node => DiskFolders.HasStore(now.Folder, node));

    private Disk? FindSuccessor(KnownDisk known) =>
        found.FirstOrDefault(disk => disk.Known.Id == known.Id) ?? found.FirstOrDefault(disk => disk.Known.Number == known.Number);

    /// <summary>
    /// Lists the nodes whose store on this disk is missing or is an older copy. A disk that has only lost its label is still the same disk.
    /// </summary>
    private IEnumerable<string> ListNodesWithoutStore(KnownDisk known)
    {
        Disk? now = FindSuccessor(known);
        bool isSame = now is { Absence: null } && (now.Known.Id == known.Id || !now.HadLabel);

        // Startup deletes an emptied store before saving the record. If the label is present, a missing store that was being emptied is not
        // a loss.
        string[] leaving = isSame && now!.HadLabel ? [] : known.Leaving;
        IEnumerable<string> nodes = known.Nodes.Union(leaving).Where(record.Rosters.ContainsKey);
        return isSame ? nodes.Where(node => !HasCurrentStore(now!.Folder, node)) : nodes;

        bool HasCurrentStore(string folder, string node) => DiskFolders.HasStore(folder, node)
            && !DiskFolders.EndsBefore(DiskFolders.Store(folder, node), known.LogEnds.GetValueOrDefault(node));
    }
}
