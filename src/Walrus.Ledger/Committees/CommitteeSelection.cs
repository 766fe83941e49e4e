using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>Selects committees and computes their voted prices and capacity (control plane 2.7, 2.8, 4.2, 4.3).</summary>
internal static class CommitteeSelection
{
    /// <summary>Selects the committee of the next epoch from the current stakes.</summary>
    public static Committee Next(LedgerState state)
    {
        ActiveSet candidates = ActiveSetRules.Candidates(state);
        ulong[] stakes = [.. candidates.Entries.Select(static entry => entry.Stake)];
        List<ShardTarget> targets =
            [.. KeepingRules.FindKept(state, candidates).Select(static kept => new ShardTarget(kept.Node, kept.Shards))];
        int[] counts = state.IsActive(Feature.OpenNetwork)
            ? Apportionment.ApportionWithoutCap(stakes, state.Rules.Shards - targets.Sum(static kept => kept.Count))
            : Apportionment.Apportion(stakes, state.Rules.Shards);
        for (int i = 0; i < counts.Length; i++)
        {
            if (counts[i] > 0)
                targets.Add(new ShardTarget(candidates.Entries[i].Node, counts[i]));
        }

        Committee current = state.Epochs.Value.Current;
        IReadOnlyList<ShardAssignment> next = CommitteeTransition.Next(
            [.. current.Members.Select(static member => new ShardAssignment(member.Node, member.Shards))], targets);
        return new Committee(
            current.Epoch.Plus(1),
            next.Select(assignment => new CommitteeMember(assignment.Node, KeyOf(Node(state, assignment.Node)), assignment.Shards)));
    }

    /// <summary>Like <see cref="Next"/>, but returns the current committee if no committee can be selected from the stakes.</summary>
    public static Committee Forecast(LedgerState state)
    {
        try
        {
            return Next(state);
        }
        catch (LedgerException)
        {
            return state.Epochs.Value.Current;
        }
    }

    /// <summary>Returns the capacity that <paramref name="committee"/> votes for, in encoded bytes.</summary>
    public static ulong VotedCapacity(LedgerState state, Committee committee) => WeightedVotes.Capacity(
        committee.Members.Select(member => new WeightedVote(
            WeightedVotes.WholeSystem(Node(state, member.Node).Votes.NodeCapacity, member.Weight, state.Rules.Shards), member.Weight)),
        state.Rules.Shards);

    /// <summary>Returns the prices that <paramref name="committee"/> votes for.</summary>
    public static LedgerPrices VotedPrices(LedgerState state, Committee committee)
    {
        return new LedgerPrices(
            Vote(static votes => votes.StoragePrice),
            Vote(static votes => votes.WritePrice),
            Vote(static votes => votes.ReadPrice));

        ulong Vote(Func<NodeVotes, ulong> of) => WeightedVotes.Price(
            committee.Members.Select(member => new WeightedVote(of(Node(state, member.Node).Votes), member.Weight)), state.Rules.Shards);
    }

    // The key is fixed at selection. A key that the node announces afterwards applies to a later committee.
    private static BlsPublicKey KeyOf(StorageNode node) => node.NextBlsKey ?? node.BlsKey;

    private static StorageNode Node(LedgerState state, ObjectId id) =>
        state.Nodes.Find(id) ?? throw new InvalidOperationException($"The committee names node {id}, which the ledger does not know.");
}

/// <summary>A value and the number of shards that vote for it.</summary>
internal readonly record struct WeightedVote(ulong Value, int Weight);

/// <summary>Weighted percentiles by which committees vote on prices and capacity (control plane 2.7, 2.8).</summary>
internal static class WeightedVotes
{
    /// <summary>Returns the lowest price such that a quorum voted for that price or less, or 2^64 - 1 if there are no votes.</summary>
    public static ulong Price(IEnumerable<WeightedVote> votes, int shards) =>
        FirstWithQuorum(votes.OrderBy(static vote => vote.Value), shards) ?? ulong.MaxValue;

    /// <summary>Returns the highest capacity such that a quorum voted for that capacity or more, or 0 if there are no votes.</summary>
    public static ulong Capacity(IEnumerable<WeightedVote> votes, int shards) =>
        FirstWithQuorum(votes.OrderByDescending(static vote => vote.Value), shards) ?? 0;

    /// <summary>Returns the network's capacity in bytes if every node had the same capacity per shard as this node.</summary>
    public static ulong WholeSystem(ulong nodeCapacity, int weight, int shards) =>
        (ulong)UInt128.Min((UInt128)nodeCapacity * (UInt128)shards / (UInt128)weight, ulong.MaxValue);

    private static ulong? FirstWithQuorum(IEnumerable<WeightedVote> ordered, int shards)
    {
        int weight = 0;
        foreach (WeightedVote vote in ordered)
        {
            weight += vote.Weight;
            if (ShardWeights.IsQuorum(weight, shards))
                return vote.Value;
        }

        return null;
    }
}
