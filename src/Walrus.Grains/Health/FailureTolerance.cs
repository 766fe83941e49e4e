using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Parameters;

namespace Walrus.Grains.Health;

/// <summary>How many more nodes or disks may fail, in the worst case.</summary>
internal static class FailureTolerance
{
    public static ToleranceBody OfNodes(NodeStatusBody[] nodes, int shards) => OfDisks(nodes, shards, []);

    /// <summary>
    /// Assumes that a disk failure loses all shards of the nodes on that disk. A node with unknown disks counts as one disk.
    /// </summary>
    public static ToleranceBody OfDisks(NodeStatusBody[] nodes, int shards, NodeDeviceBody[] devices)
    {
        List<HashSet<string>> groups = GroupByDisk(nodes, devices);

        // Under load, many nodes briefly lack some blob. That alone does not mean that reads fail.
        int reads = Math.Max(CountReaders(static node => node.Repairs == 0), Math.Min(0, CountReaders(static _ => true)));

        // A store needs one quorum that votes and one that accepts slivers. A recovering node does both.
        int writes = Math.Min(CountWithout(NodeHandicaps.StopsVotes), CountWithout(NodeHandicaps.StopsUploads));
        return new ToleranceBody(writes, reads);

        int CountReaders(Func<NodeStatusBody, bool> counts) =>
            Count(nodes.Where(IsUpToDate).Where(counts), groups, new RedStuffParameters(shards).PrimarySymbols);

        int CountWithout(Func<string, bool> stops) => Count(
            nodes.Where(node => node.State != NodeStatusBody.Down && node.Problems?.Any(stops) != true),
            groups,
            ShardWeights.MinCorrect(shards));
    }

    /// <summary>
    /// Returns the sets of nodes that fail together. A subset of another disk's nodes is omitted, because it is never the worst case.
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

    /// <summary>How many groups may fail, the largest first, before fewer than the needed shards remain. Overlaps count twice.</summary>
    private static int Count(IEnumerable<NodeStatusBody> working, List<HashSet<string>> groups, int needed)
    {
        Dictionary<string, int> weights = working.ToDictionary(static node => node.Name, static node => node.Shards);
        int[] largestFirst = [.. groups.Select(names => names.Sum(name => weights.GetValueOrDefault(name))).OrderDescending()];
        int left = weights.Values.Sum(), failures = -1;
        for (int i = 0; left >= needed; left -= largestFirst[i++])
            failures++;
        return failures;
    }

    /// <summary>A node whose journal is stalled does not know which blobs it lacks.</summary>
    private static bool IsUpToDate(NodeStatusBody node) => node.State == NodeStatusBody.Up
        && !(node.Problems ?? []).Any(
            name => NodeHandicaps.StopsReads(name) || (name == NodeHandicaps.Stalled && node.BlocksBehind > 0));
}
