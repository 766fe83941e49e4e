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

        ILookup<KnownDisk, string> kept = GiveEachNodeOneDisk(keepsDisks: true), balanced = GiveEachNodeOneDisk(keepsDisks: false);
        return kept.Count == disks.Count && WorstLoss(kept) <= WorstLoss(balanced) ? kept : balanced;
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

    private ILookup<KnownDisk, string> GiveEachNodeOneDisk(bool keepsDisks)
    {
        Dictionary<string, KnownDisk> homes = [];
        foreach (string node in keepsDisks ? _heaviestFirst : [])
        {
            if (disks.FirstOrDefault(disk => disk.Nodes.Contains(node)) is { } former)
                homes[node] = former;
        }

        foreach (string node in _heaviestFirst.Where(node => !homes.ContainsKey(node)))
            homes[node] = disks.MinBy(disk => (Load(disk), !disk.Nodes.Contains(node), -disk.Size))!;
        return homes.ToLookup(static pair => pair.Value, static pair => pair.Key);

        int Load(KnownDisk disk) => homes.Where(pair => pair.Value == disk).Sum(pair => shards[pair.Key]);
    }

    private int WorstLoss(ILookup<KnownDisk, string> plan) => plan.Max(nodes => nodes.Sum(node => shards[node]));
}
