using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Parameters;

namespace Walrus.Grains.Health;

/// <summary>Calculates how many more nodes or disks can fail in the worst case.</summary>
internal static class FailureTolerance
{
    public static ToleranceBody OfNodes(NodeStatusBody[] nodes, int shards, bool hasCompactBlobs) =>
        OfDisks(nodes, shards, [], hasCompactBlobs);

    /// <summary>
    /// Calculates how many more disks can fail before writes and reads fail. A disk failure is assumed to lose all shards of the nodes on
    /// that disk. A node whose disks are unknown counts as one disk.
    /// </summary>
    public static ToleranceBody OfDisks(NodeStatusBody[] nodes, int shards, NodeDeviceBody[] devices, bool hasCompactBlobs = false)
    {
        List<HashSet<string>> groups = GroupByDisk(nodes, devices);

        // Storing a blob requires a quorum of nodes that vote and a quorum that accept slivers. A recovering node counts toward both.
        int writes = Math.Min(CountWithout(NodeHandicaps.StopsVotes), CountWithout(NodeHandicaps.StopsUploads));
        return new ToleranceBody(writes, CountReads(hasCompactBlobs), FullReads: hasCompactBlobs ? CountReads(isCompact: false) : null);

        int CountReads(bool isCompact)
        {
            int needed = StoredEncodings.ShardsToRead(shards, isCompact);
            NodeStatusBody[] readers = Array.FindAll(nodes, IsUpToDate);
            int withoutRepairs = Count(readers.Where(static node => node.Repairs == 0), groups, needed);

            // Under load, many nodes are briefly missing a blob, which does not by itself make reads fail.
            return Math.Max(withoutRepairs, Math.Min(0, Count(readers, groups, needed)));
        }

        int CountWithout(Func<string, bool> stops) => Count(
            nodes.Where(node => node.State != NodeStatusBody.Down && node.Problems?.Any(stops) != true),
            groups,
            ShardWeights.MinCorrect(shards));
    }

    /// <summary>Names a node, disk or host whose loss full blobs would survive but compact blobs would not, or returns null.</summary>
    public static string? FindCompactRisk((string Name, int Shards)[] nodes, NodeDeviceBody[] devices)
    {
        int total = nodes.Sum(static node => node.Shards);
        int spare = ShardWeights.MaxFaulty(total);
        IEnumerable<(string Name, int Shards)> disks = Weigh("disk", devices.GroupBy(static device => device.Device));
        IEnumerable<(string Name, int Shards)> hosts =
            Weigh("host", devices.Where(static device => device.Host is not null).GroupBy(static device => device.Host!));
        return nodes.Concat(disks).Concat(hosts)
            .Where(unit => unit.Shards > spare && unit.Shards <= 2 * spare)
            .Select(unit => $"{unit.Name} holds {unit.Shards} of {total} shards, so compact blobs would not survive its loss.")
            .FirstOrDefault();

        IEnumerable<(string Name, int Shards)> Weigh(string kind, IEnumerable<IGrouping<string, NodeDeviceBody>> units) =>
            from unit in units
            let names = unit.Select(static device => device.Node).ToHashSet()
            let shards = nodes.Where(node => names.Contains(node.Name)).Sum(static node => node.Shards)
            select ($"The {kind} of {string.Join(", ", names.Order(StringComparer.Ordinal))}", shards);
    }

    /// <summary>
    /// Groups the nodes that fail together because they share a disk. A group that is a subset of another group is omitted, because it is
    /// never the worst case.
    /// </summary>
    private static List<HashSet<string>> GroupByDisk(NodeStatusBody[] nodes, NodeDeviceBody[] devices)
    {
        IEnumerable<HashSet<string>> shared = from use in devices group use.Node by use.Device into disk select disk.ToHashSet();
        IEnumerable<HashSet<string>> single = nodes.Select(static node => new HashSet<string> { node.Name });
        List<HashSet<string>> groups = [];
        foreach (HashSet<string> candidate in shared.Concat(single).OrderByDescending(static names => names.Count))
        {
            if (!groups.Exists(candidate.IsSubsetOf))
                groups.Add(candidate);
        }

        return groups;
    }

    /// <summary>
    /// Returns how many groups can fail, largest first, while the needed number of shards remains. A node that is in two groups is counted
    /// twice.
    /// </summary>
    private static int Count(IEnumerable<NodeStatusBody> working, List<HashSet<string>> groups, int needed)
    {
        Dictionary<string, int> weights = working.ToDictionary(static node => node.Name, static node => node.Shards);
        int[] largestFirst = [.. groups.Select(names => names.Sum(name => weights.GetValueOrDefault(name))).OrderDescending()];
        int left = weights.Values.Sum(), failures = -1;
        for (int i = 0; left >= needed; left -= largestFirst[i++])
            failures++;
        return failures;
    }

    /// <summary>
    /// Returns whether a node is up and can serve reads. A node that is stalled behind the ledger does not count, because it does not know
    /// which blobs it lacks.
    /// </summary>
    private static bool IsUpToDate(NodeStatusBody node) => node.State == NodeStatusBody.Up
        && !(node.Problems ?? []).Any(
            name => NodeHandicaps.StopsReads(name) || (name == NodeHandicaps.Stalled && node.BlocksBehind > 0));
}
