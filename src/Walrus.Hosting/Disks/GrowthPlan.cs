using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Disks;

/// <summary>A listed disk, with the nodes that it had at the previous start.</summary>
/// <param name="Usable">The bytes that slivers use or could use.</param>
/// <param name="Device">Equal for folders that fail together. Null if the disk is missing.</param>
internal sealed record SizedDisk(KnownDisk Known, long Usable, string? Device);

/// <summary>What a start changes about the nodes of a server.</summary>
/// <param name="Added">The number of new nodes.</param>
/// <param name="Leaving">The nodes that leave together with their disks.</param>
/// <param name="Unused">The listed disks that get no node.</param>
internal sealed record NodeChange(int Added, string[] Leaving, KnownDisk[] Unused)
{
    public static readonly NodeChange None = new(0, [], []);
}

/// <summary>
/// Decides how the nodes follow a change of the disks. Every node stores the same share, so the node with the least space decides what
/// fits. The plan compares that room for each choice. It changes nothing unless a disk is new or has been taken off the list.
/// </summary>
/// <param name="nodes">The nodes that are not being retired already.</param>
/// <param name="shards">The number of shards in the network.</param>
internal sealed class GrowthPlan(SizedDisk[] listed, string[] nodes, int shards)
{
    /// <summary>With fewer nodes, a compact blob survives no failure.</summary>
    public const int MinNodes = 4;

    // Disks that are sold as equal differ by a few percent.
    private const double NearlyAll = 0.95;

    private readonly SizedDisk[] _used = [.. listed.Where(disk => disk.Known.Nodes.Intersect(nodes).Any())];

    // The largest come first.
    private readonly SizedDisk[] _new =
    [
        .. from disk in listed where disk.Device is not null && !disk.Known.Nodes.Intersect(nodes).Any()
           orderby disk.Usable descending
           select disk,
    ];

    /// <summary>The nodes that had a disk of their own which is no longer listed, and whether that disk is still there.</summary>
    public (string Node, bool IsPresent)[] Bereft { get; init; } = [];

    /// <summary>The bytes of all slivers.</summary>
    public long StoredBytes { get; init; }

    private SizedDisk[] Available => [.. _used, .. _new];

    private bool HasEveryNodeADisk => nodes.All(node => SpaceOf(node) > 0);

    public NodeChange Make()
    {
        if (nodes is [] || Available is [])
            return NodeChange.None;
        string[] leaving = ChooseLeaving();
        int added = leaving is [] ? CountAdded() : 0;
        IEnumerable<SizedDisk> used = added == 0 && HasEveryNodeADisk ? [.. _used, .. _new[..CountHarmless()]] : Available;
        return new NodeChange(added, leaving, [.. listed.Except(used).Select(static disk => disk.Known)]);
    }

    /// <summary>
    /// A new disk inherits a node. The other nodes leave if they would have to share a disk, or if the disks that remain for them are so
    /// small that the server has more room without them.
    /// </summary>
    private string[] ChooseLeaving()
    {
        // A node whose disk is gone stores nothing until its shards have moved, so the others must be a quorum.
        IEnumerable<string> dead = Bereft.Where(static node => !node.IsPresent).Select(static node => node.Node);
        IEnumerable<string> living = Bereft.Where(static node => node.IsPresent).Select(static node => node.Node);
        int most = Math.Min(Bereft.Length - _new.Length, nodes.Length - MinNodes);
        string[] candidates = [.. living.Concat(dead.Take((nodes.Length - 1) / 3)).OrderBy(SpaceOf).Take(most)];
        if (candidates is [])
            return [];

        int least = Math.Clamp(nodes.Length - Available.Length, 0, candidates.Length);
        (int Count, double Room)[] choices =
        [
            .. from count in Enumerable.Range(least, candidates.Length - least + 1)
               select (count, MeasureRoom(Available, [.. nodes.Except(candidates[..count])])),
        ];
        return candidates[..choices.First(choice => choice.Room >= NearlyAll * choices.Max(static other => other.Room)).Count];
    }

    /// <summary>Of the choices with nearly the most room, the one with the most nodes survives the most failures.</summary>
    private int CountAdded()
    {
        int devices = Available.DistinctBy(static disk => disk.Device ?? $"{disk.Known.Number}").Count();
        int most = Math.Min(_new.Length, Math.Min(devices, Math.Min(shards, OptionTable.MaxNodes)) - nodes.Length);
        if (most <= 0)
            return 0;

        double before = Math.Max(StoredBytes, HasEveryNodeADisk ? MeasureRoom(_used, nodes) : 0);
        double[] rooms = [.. Enumerable.Range(0, most + 1).Select(count => MeasureRoom(Available, [.. nodes, .. NameNewNodes(count)]))];
        return Math.Max(0, Array.FindLastIndex(rooms, room => room > before && room >= NearlyAll * rooms.Max()));

        static IEnumerable<string> NameNewNodes(int count) => Enumerable.Range(0, count).Select(static number => $"new node {number}");
    }

    /// <summary>
    /// Where nodes share disks, a new disk takes whole nodes over, so a small one would cost room. Up to half of the room may go for more
    /// redundancy, if the stored data still fits.
    /// </summary>
    private int CountHarmless()
    {
        double before = MeasureRoom(_used, nodes);
        return Enumerable.Range(0, _new.Length + 1).Last(count =>
        {
            SizedDisk[] disks = [.. _used, .. _new[..count]];
            double room = MeasureRoom(disks, nodes);
            bool isSafer = CountNodesPerDisk(disks) < CountNodesPerDisk(_used);
            return room >= NearlyAll * before || (isSafer && room >= Math.Max(NearlyAll * before / 2, StoredBytes));
        });

        int CountNodesPerDisk(SizedDisk[] disks) => (nodes.Length + disks.Length - 1) / disks.Length;
    }

    private long SpaceOf(string node) => _used.Where(disk => disk.Known.Nodes.Contains(node)).Sum(static disk => Math.Max(1, disk.Usable));

    /// <summary>Returns the bytes of slivers that fit if these nodes are assigned to these disks.</summary>
    private double MeasureRoom(SizedDisk[] disks, string[] members)
    {
        KnownDisk[] known = Array.ConvertAll(disks, static disk => disk.Known);
        ILookup<KnownDisk, string> plan = new DiskAssignment(known, members.ToDictionary(static node => node, static _ => 1)).Plan();
        double least = members.Min(node =>
            disks.Where(disk => plan[disk.Known].Contains(node)).Sum(disk => (double)disk.Usable / plan[disk.Known].Count()));
        return least * shards / Math.Ceiling((double)shards / members.Length);
    }
}
