using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>The reason why an absent or suspended member keeps its shards.</summary>
internal enum KeepReason
{
    /// <summary>The receiving nodes do not have enough disk space for the shards.</summary>
    NoRoom,

    /// <summary>A receiving node would hold at least a third of all shards.</summary>
    Third,
}

/// <summary>An absent or suspended member that stays in the committee, because moving its shards would do harm.</summary>
/// <param name="Shards">The number of shards that it keeps.</param>
/// <param name="Receiver">A node that would have received shards, but lacks space or would hold too many.</param>
internal sealed record KeptNode(ObjectId Node, int Shards, KeepReason Reason, ObjectId Receiver);

/// <summary>
/// Lets an absent or suspended committee member keep its shards while other nodes cannot safely take them over (control plane 4.11). The
/// member earns no rewards during that time.
/// </summary>
internal static class KeepingRules
{
    public static bool Apply(LedgerState state) =>
        state.IsActive(Feature.KeptShards) && state.IsActive(Feature.OpenNetwork) && !state.OrdersByCommittee;

    /// <summary>
    /// Returns the absent or suspended members that would keep their shards if a committee were selected now. A member's shards can move
    /// only if other nodes have space for them. Members are evaluated one at a time, so that this space is not counted twice.
    /// </summary>
    public static IReadOnlyList<KeptNode> FindKept(LedgerState state, ActiveSet candidates)
    {
        if (!Apply(state) || candidates.Entries.IsEmpty)
            return [];
        Committee seated = state.Epochs.Value.Next ?? state.Epochs.Value.Current;
        ShardTarget[] excluded = ListExcluded(state, seated, candidates);
        int heldBack = excluded.Sum(static member => member.Count);
        List<KeptNode> kept = [];
        foreach (ShardTarget member in excluded)
        {
            int[] before = Divide(candidates.Entries, state.Rules.Shards - heldBack);
            int[] after = Divide(candidates.Entries, state.Rules.Shards - heldBack + member.Count);
            IEnumerable<ShardTarget> receivers = candidates.Entries
                .Select((entry, i) => new ShardTarget(entry.Node, after[i]))
                .Where((target, i) => target.Count > Math.Max(before[i], seated.Find(target.Node)?.Weight ?? 0));
            if (FindObstacle(state, member, receivers) is { } obstacle)
                kept.Add(obstacle);
            else
                heldBack -= member.Count;
        }

        return kept;
    }

    /// <summary>Whether the next committee has been selected, and omits at least one current member.</summary>
    public static bool IsMemberLeaving(LedgerState state) => state.Epochs.Value is { Next: { } next } epochs
        && Apply(state)
        && epochs.Current.Members.Any(member => next.Find(member.Node) is null);

    /// <summary>
    /// Whether a member forfeits this epoch's reward, because it is absent or has failed two storage challenges in a row.
    /// </summary>
    public static bool IsUnpaid(LedgerState state, ObjectId node, bool isFailing) =>
        Apply(state) && (state.Attendance.Value.Absent.Contains(node) || (isFailing && state.Challenge.Value.Failing.Contains(node)));

    /// <summary>Lists the absent or suspended committee members, ordered by id, with the number of shards that each may keep.</summary>
    private static ShardTarget[] ListExcluded(LedgerState state, Committee seated, ActiveSet candidates)
    {
        Epoch horizon = ActiveSetRules.Horizon(state);
        ActiveSetEntry[] excluded =
        [
            .. from member in seated.Members
               where ActiveSetRules.IsBarred(state, member.Node) && !state.Nodes.Find(member.Node)!.IsRetired
               select new ActiveSetEntry(member.Node, state.Pools.Find(member.Node)!.BalanceAt(horizon)),
        ];
        if (excluded is [])
            return [];
        return
        [
            // A member may keep at most the shards that its stake justifies, plus one. The extra shard absorbs rounding as rewards increase
            // the other members' stakes.
            .. excluded.Zip(Divide([.. excluded, .. candidates.Entries], state.Rules.Shards))
                .Select(static pair => new ShardTarget(pair.First.Node, pair.Second))
                .Where(static earned => earned.Count > 0)
                .Select(earned => earned with { Count = Math.Min(seated.Find(earned.Node)!.Weight, earned.Count + 1) }),
        ];
    }

    private static KeptNode? FindObstacle(LedgerState state, ShardTarget member, IEnumerable<ShardTarget> receivers)
    {
        int shards = state.Rules.Shards;
        ulong needed = CapacityNeeded(state);
        List<ShardTarget> crowded = [];
        foreach (ShardTarget receiver in receivers)
        {
            if (!ShardWeights.IsQuorum(shards - receiver.Count, shards))
                return new KeptNode(member.Node, member.Count, KeepReason.Third, receiver.Node);
            if (WeightedVotes.WholeSystem(state.Nodes.Find(receiver.Node)!.Votes.NodeCapacity, receiver.Count, shards) < needed)
                crowded.Add(receiver);
        }

        // Anyone can add a tiny node cheaply, so such nodes must not be able to block the move. Block it only if the nodes that lack space
        // would hold at least a quarter as many shards as the leaving member.
        bool isHarmful = 4 * crowded.Sum(static receiver => receiver.Count) >= member.Count;
        return isHarmful ? new KeptNode(member.Node, member.Count, KeepReason.NoRoom, crowded[0].Node) : null;
    }

    /// <summary>Returns the sold space plus a margin for uploads that arrive while shards move.</summary>
    private static ulong CapacityNeeded(LedgerState state)
    {
        ulong sold = state.System.Value.UsedCapacity;
        ulong unsold = Math.Max(SpaceMarket.Capacity(state), sold) - sold;

        // Require some extra space for growth, but at most half of the unsold space. A replacement node of the same size then qualifies
        // even in a nearly full network.
        return sold + Math.Min(sold / 8, unsold / 2);
    }

    private static int[] Divide(IEnumerable<ActiveSetEntry> entries, int shards) =>
        Apportionment.ApportionWithoutCap([.. entries.Select(static entry => entry.Stake)], shards);
}
