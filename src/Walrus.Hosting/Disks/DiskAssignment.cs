using Walrus.Hosting.Hardware;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Assigns disks to the nodes of a process so that a disk failure affects as few shards as possible. Nodes keep their current disks where
/// possible, because every change moves data.
/// </summary>
/// <param name="disks">The disks, with their previously assigned nodes.</param>
/// <param name="shards">The nodes, with their number of shards.</param>
internal sealed class DiskAssignment(IReadOnlyList<KnownDisk> disks, IReadOnlyDictionary<string, int> shards)
{
    private readonly string[] _heaviestFirst = [.. shards.Keys.OrderByDescending(node => shards[node])];

    /// <summary>The disks that are nearly full. New disks are assigned first to nodes whose disks are all nearly full.</summary>
    public IReadOnlyCollection<KnownDisk> Full { get; init; } = [];

    /// <summary>Returns the nodes assigned to each disk.</summary>
    public ILookup<KnownDisk, string> Plan()
    {
        if (disks.Count >= shards.Count)
            return GiveEachDiskOneNode().ToLookup(static pair => pair.Key, static pair => pair.Value);

        Dictionary<string, KnownDisk> homes = GiveEachNodeOneDisk(keepsDisks: true);
        Rebalance(homes, goal: WorstLoss(GiveEachNodeOneDisk(keepsDisks: false)));
        return homes.ToLookup(static pair => pair.Value, static pair => pair.Key);
    }

    private Dictionary<KnownDisk, string> GiveEachDiskOneNode()
    {
        Dictionary<KnownDisk, string> owners = [];
        foreach (KnownDisk disk in disks)
        {
            if (_heaviestFirst.Intersect(disk.Nodes).MinBy(SpacePerShard) is { } former)
                owners[disk] = former;
        }

        foreach (KnownDisk free in disks.Where(disk => !owners.ContainsKey(disk)).OrderByDescending(static disk => disk.Size))
            owners[free] = _heaviestFirst.MinBy(node => (DisksOf(node).Except(Full).Any(), SpacePerShard(node)))!;

        foreach (string diskless in _heaviestFirst.Where(node => !owners.ContainsValue(node)))
        {
            string richest = _heaviestFirst.MaxBy(node => DisksOf(node).Count())!;
            owners[DisksOf(richest).Last()] = diskless;
        }

        return owners;

        IEnumerable<KnownDisk> DisksOf(string node) => from pair in owners where pair.Value == node select pair.Key;

        double SpacePerShard(string node) => DisksOf(node).Sum(static disk => (double)disk.Size) / shards[node];
    }

    private Dictionary<string, KnownDisk> GiveEachNodeOneDisk(bool keepsDisks)
    {
        Dictionary<string, KnownDisk> homes = [];
        foreach (string node in keepsDisks ? _heaviestFirst : [])
        {
            if (disks.FirstOrDefault(disk => disk.Nodes.Contains(node)) is { } former)
                homes[node] = former;
        }

        foreach (string node in _heaviestFirst.Where(node => !homes.ContainsKey(node)))
            homes[node] = FindLightest(homes);
        return homes;
    }

    /// <summary>
    /// Moves nodes to the least loaded disk, aiming to use every disk and to have at most <c>goal</c> shards on each. Two nodes never swap
    /// disks. Halfway through a swap, each disk would hold data of both nodes, so one disk failure would damage both.
    /// </summary>
    private void Rebalance(Dictionary<string, KnownDisk> homes, int goal)
    {
        while (WorstLoss(homes) > goal || disks.Any(disk => !homes.ContainsValue(disk)))
        {
            KnownDisk target = FindLightest(homes);
            IEnumerable<string> helpful =
                from node in _heaviestFirst
                let source = Load(homes, homes[node])
                let grown = Load(homes, target) + shards[node]
                where grown < source
                orderby source descending, Math.Max(source - shards[node], grown), shards[node]
                select node;
            if (helpful.FirstOrDefault() is not { } moved)
                return;
            homes[moved] = target;
        }
    }

    private KnownDisk FindLightest(Dictionary<string, KnownDisk> homes) => disks.MinBy(disk => (Load(homes, disk), -disk.Size))!;

    private int WorstLoss(Dictionary<string, KnownDisk> homes) => disks.Max(disk => Load(homes, disk));

    private int Load(Dictionary<string, KnownDisk> homes, KnownDisk disk) =>
        homes.Where(pair => pair.Value == disk).Sum(pair => shards[pair.Key]);
}
