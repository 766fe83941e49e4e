using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Computes how many more disks and nodes can fail, in the worst case. The status, <c>/health</c>, the dashboard and the alerts all use
/// this class. It assumes that when a disk fails, every node on that disk loses all its shards.
/// </summary>
/// <param name="Members">The nodes that have shards.</param>
/// <param name="Shards">The number of shards in the network.</param>
/// <param name="Weakest">Of the encodings of the <see cref="NeededBlobs"/>, the one that takes the most shards to read.</param>
/// <param name="Layout">The disks of the nodes.</param>
internal sealed record Margin(MemberState[] Members, int Shards, EncodingType Weakest, DiskLayout Layout)
{
    /// <summary>
    /// Whether the nodes have found unreadable blobs, and in which encoding. This can happen even when enough shards are online.
    /// </summary>
    public UnreadableKind Unreadable { get; init; }

    /// <summary>The number of shards that are reachable and hold their data.</summary>
    public int Held => Members.Sum(static member => member.Held);

    /// <summary>
    /// The number of shards available for storing a blob. A write needs nodes that vote on ledger blocks, and nodes that accept uploads.
    /// This is the shard count of whichever group has fewer shards.
    /// </summary>
    public int Writable => Math.Min(CountShards(static member => member.Votes), CountShards(static member => member.AcceptsUploads));

    /// <summary>The number of shards needed to read every stored blob.</summary>
    public int ToRead => StoredEncodings.ShardsToRead(Shards, Weakest);

    /// <summary>Whether every shard holds its data, no disk is out of service, and no node is rebuilding.</summary>
    public bool IsWhole => Held == Shards && !Layout.IsIncomplete;

    /// <summary>Whether some blobs cannot be read now.</summary>
    public bool IsBroken => Held < ToRead || Unreadable != UnreadableKind.None;

    /// <summary>
    /// Whether failures have used up all redundancy. This is false for a healthy server that never had any, such as one with a single disk.
    /// </summary>
    public bool IsExhausted => IsBroken || IsUsedUp(GroupByDisk(Layout.Devices)) || IsUsedUp(GroupByDisk([]));

    /// <summary>Whether failures have used up all redundancy, or fewer than a quorum of shards hold their data.</summary>
    public bool IsLow => IsExhausted || Held < ShardWeights.MinCorrect(Shards);

    public int CountShards(Func<MemberState, bool> counts) => Members.Where(counts).Sum(static member => member.Shards);

    /// <summary>Decides whether reads and writes work. Nothing else does.</summary>
    /// <param name="ledgerWorks">Whether the ledger makes blocks, which every write needs.</param>
    public VerdictBody Judge(bool ledgerWorks)
    {
        int toReadFull = StoredEncodings.ShardsToRead(Shards, EncodingType.RS2);
        // A node that lacks some of its data may still have what a read needs.
        string readable = CountShards(static member => member.ReturnsData) < toReadFull ? VerdictBody.None
            : Held < toReadFull || Unreadable == UnreadableKind.Any ? VerdictBody.Some
            : !IsBroken ? VerdictBody.All
            : Weakest.HasColumns() ? VerdictBody.Full
            : VerdictBody.Some;
        bool canWrite = ledgerWorks && Writable >= ShardWeights.MinCorrect(Shards);
        return new VerdictBody(canWrite, readable, IsAtLimit: canWrite && Writable < Shards && OfNodes().Writes == 0);
    }

    public ToleranceBody OfNodes() => Tolerate(GroupByDisk([]));

    /// <summary>Returns how many disks can fail. A node whose disks are unknown counts as one disk.</summary>
    public ToleranceBody OfDisks() => Tolerate(GroupByDisk(Layout.Devices));

    /// <summary>
    /// Returns a warning if losing one node, disk or host would destroy the blobs of an encoding, while full blobs would survive. Otherwise
    /// returns null.
    /// </summary>
    public static string? FindRisk(EncodingType type, (string Name, int Shards)[] nodes, NodeDeviceBody[] devices)
    {
        int total = nodes.Sum(static node => node.Shards);
        if (total == 0)
            return null;
        IEnumerable<(string Name, int Shards)> disks = Weigh("disk", devices.GroupBy(static device => device.Device));
        IEnumerable<(string Name, int Shards)> hosts =
            Weigh("host", devices.Where(static device => device.Host is not null).GroupBy(static device => device.Host!));
        return nodes.Concat(disks).Concat(hosts)
            .Where(unit => unit.Shards > MayLose(type) && unit.Shards <= MayLose(EncodingType.RS2))
            .Select(unit => $"{unit.Name} holds {unit.Shards} of {total} shards, so {type.ToName()} blobs would not survive its loss.")
            .FirstOrDefault();

        int MayLose(EncodingType encoding) => total - StoredEncodings.ShardsToRead(total, encoding);

        IEnumerable<(string Name, int Shards)> Weigh(string kind, IEnumerable<IGrouping<string, NodeDeviceBody>> units) =>
            from unit in units
            let names = unit.Select(static device => device.Node).ToHashSet()
            let shards = nodes.Where(node => names.Contains(node.Name)).Sum(static node => node.Shards)
            select ($"The {kind} of {string.Join(", ", names.Order(StringComparer.Ordinal))}", shards);
    }

    /// <summary>
    /// Returns true if the failure of one more group of nodes could make blobs unreadable. A node with a backlog of routine repairs counts
    /// as intact, because such backlogs are normal under load.
    /// </summary>
    private bool IsUsedUp(List<HashSet<string>> groups) =>
        Count(groups, ToRead, member => Layout.Rebuilding.Contains(member.Name) ? 0 : member.Held) <= 0
        && (Layout.IsIncomplete || Count(groups, ToRead, static member => member.Shards) > 0);

    /// <summary>
    /// A node that fetches shards checks all its blobs in the same pass, and does not count until that ends. After a retirement, that is
    /// every node. The count stays on the safe side, but must not be reported as a danger if nothing has failed.
    /// </summary>
    private ToleranceBody Tolerate(List<HashSet<string>> groups)
    {
        ToleranceBody now = CountFailures(groups);
        if (now.Reads != 0 || !IsWhole || !Members.All(static member => member.ServesReads))
            return now;
        MemberState[] arrived = [.. Members.Select(static member => member.IsFetching ? member with { HasRepairs = false } : member)];
        return (this with { Members = arrived }).CountFailures(groups).Reads > 0 ? now with { IsMoving = true } : now;
    }

    private ToleranceBody CountFailures(List<HashSet<string>> groups)
    {
        // An upload needs two quorums: one to order the ledger's blocks, and one to accept slivers. A recovering node can do both.
        int quorum = ShardWeights.MinCorrect(Shards);
        int writes = Math.Min(CountOf(quorum, static member => member.Votes), CountOf(quorum, static member => member.AcceptsUploads));
        int reads = CountReads(Weakest);
        int? fullReads = Weakest.HasColumns() ? CountReads(EncodingType.RS2) : null;
        bool? isBalanced = Weakest == EncodingType.Balanced ? true : null;
        if (Unreadable == UnreadableKind.None)
            return new ToleranceBody(writes, reads, fullReads, isBalanced);

        // Nodes report only a sample of their unreadable blobs. Even if all of those have columns, blobs with the full encoding may be
        // affected. So call them intact only if they still have redundancy.
        bool areFullIntact = fullReads is null || (Unreadable == UnreadableKind.Columns && fullReads > 0);
        return new ToleranceBody(writes, Reads: -1, areFullIntact ? fullReads : -1, isBalanced);

        int CountReads(EncodingType type)
        {
            int needed = StoredEncodings.ShardsToRead(Shards, type);
            int complete = CountOf(
                needed, member => member is { ServesReads: true, HasRepairs: false } && !Layout.Rebuilding.Contains(member.Name));

            // Nodes under repair add no redundancy, but they still serve reads. If reads work only with their help, report that 0 more
            // failures are tolerated. A negative number would mean that reads already fail.
            return Math.Max(complete, Math.Min(0, CountOf(needed, static member => member.ServesReads)));
        }

        int CountOf(int needed, Func<MemberState, bool> works) => Count(groups, needed, member => works(member) ? member.Shards : 0);
    }

    /// <summary>
    /// Groups the nodes that fail together because they share a disk. A group that is a subset of another group is omitted, because it is
    /// never the worst case.
    /// </summary>
    private List<HashSet<string>> GroupByDisk(NodeDeviceBody[] devices)
    {
        IEnumerable<HashSet<string>> shared = from use in devices group use.Node by use.Device into disk select disk.ToHashSet();
        IEnumerable<HashSet<string>> single = Members.Select(static member => new HashSet<string> { member.Name });
        List<HashSet<string>> groups = [];
        foreach (HashSet<string> candidate in shared.Concat(single).OrderByDescending(static names => names.Count))
        {
            if (!groups.Exists(candidate.IsSubsetOf))
                groups.Add(candidate);
        }

        return groups;
    }

    /// <summary>
    /// Returns how many groups of nodes can fail before fewer than <c>needed</c> shards remain. It assumes the worst case: the largest
    /// groups fail first, and a node in two groups counts twice.
    /// </summary>
    private int Count(List<HashSet<string>> groups, int needed, Func<MemberState, int> weigh)
    {
        ILookup<string, int> weights = Members.ToLookup(static member => member.Name, weigh);
        int[] largestFirst = [.. groups.Select(names => names.Sum(name => weights[name].Sum())).OrderDescending()];
        int left = Members.Sum(weigh), failures = -1;
        for (int i = 0; left >= needed; left -= largestFirst[i++])
            failures++;
        return failures;
    }
}

/// <summary>Describes which encodings are affected when blobs are unreadable.</summary>
internal enum UnreadableKind
{
    None,
    Columns,
    Any,
}
