using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;

namespace Walrus.Ledger.Committees;

/// <summary>The number of shards that a node should hold.</summary>
internal readonly record struct ShardTarget(ObjectId Node, int Count);

/// <summary>A node and the shards it is assigned, in order.</summary>
internal readonly record struct ShardAssignment(ObjectId Node, ImmutableArray<ShardIndex> Shards);

/// <summary>Reassigns shards between committees while moving as few as possible (control plane 4.3).</summary>
internal static class CommitteeTransition
{
    /// <summary>Computes the next assignment, ordered by node id.</summary>
    /// <param name="current">The current assignment, ordered by node id. It is empty before the first committee.</param>
    /// <param name="targets">The members and their shard counts, in active-set order. All counts must be positive.</param>
    /// <exception cref="LedgerException"><c>EInvalidShardAssignment</c> if the counts do not add up to the number of shards.</exception>
    public static IReadOnlyList<ShardAssignment> Next(IReadOnlyList<ShardAssignment> current, IReadOnlyList<ShardTarget> targets) =>
        current.Count == 0 ? Deal(targets) : Move(current, targets);

    private static List<ShardAssignment> Deal(IReadOnlyList<ShardTarget> targets)
    {
        List<ShardAssignment> dealt = [];
        int next = 0;
        foreach (ShardTarget target in targets.OrderBy(static target => target.Node))
        {
            IEnumerable<int> shards = Enumerable.Range(next, target.Count);
            dealt.Add(new ShardAssignment(target.Node, [.. shards.Select(static shard => new ShardIndex(shard))]));
            next += target.Count;
        }

        return dealt;
    }

    private static List<ShardAssignment> Move(IReadOnlyList<ShardAssignment> current, IReadOnlyList<ShardTarget> targets)
    {
        int shards = current.Sum(static member => member.Shards.Length);
        LedgerException.Require(targets.Sum(static target => target.Count) == shards, Reason.EInvalidShardAssignment);
        Dictionary<ObjectId, int> wanted = targets.ToDictionary(static target => target.Node, static target => target.Count);
        SortedDictionary<ObjectId, List<ShardIndex>> next = [];
        Stack<ShardIndex> free = new();
        List<ObjectId> growing = [];
        foreach (ShardAssignment member in current)
        {
            List<ShardIndex> kept = Release(member.Shards, wanted.GetValueOrDefault(member.Node), free);
            if (kept.Count > 0)
                next.Add(member.Node, kept);
            if (wanted.GetValueOrDefault(member.Node) > member.Shards.Length)
                growing.Add(member.Node);
        }

        // Assign shards to new members first, in active-set order. Then assign shards to existing members whose share grows, ordered by id.
        IEnumerable<ObjectId> newcomers = targets.Select(static target => target.Node).Where(node => !next.ContainsKey(node)).ToList();
        foreach (ObjectId node in newcomers.Concat(growing))
            Take(next, node, wanted[node], free);
        return [.. next.Select(static member => new ShardAssignment(member.Key, [.. member.Value]))];
    }

    /// <summary>
    /// Returns the shards that a member keeps, and pushes the others onto the stack. A leaving member releases all shards from the front of
    /// its list, and a shrinking member releases its surplus from the back.
    /// </summary>
    private static List<ShardIndex> Release(ImmutableArray<ShardIndex> shards, int wanted, Stack<ShardIndex> free)
    {
        if (wanted == 0)
        {
            foreach (ShardIndex shard in shards)
                free.Push(shard);
            return [];
        }

        for (int i = shards.Length - 1; i >= wanted; i--)
            free.Push(shards[i]);
        return [.. shards.Take(wanted)];
    }

    private static void Take(SortedDictionary<ObjectId, List<ShardIndex>> next, ObjectId node, int count, Stack<ShardIndex> free)
    {
        if (!next.TryGetValue(node, out List<ShardIndex>? shards))
            next.Add(node, shards = []);
        while (shards.Count < count)
            shards.Add(free.Pop());
    }
}
