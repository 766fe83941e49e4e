using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>Chooses committees and what they vote, from the state (control plane 2.7, 2.8, 4.2, 4.3).</summary>
internal static class CommitteeSelection
{
    /// <summary>The committee of the next epoch, as it would be chosen now.</summary>
    public static Committee Next(LedgerState state)
    {
        ActiveSet candidates = ActiveSetRules.Candidates(state);
        ulong[] stakes = [.. candidates.Entries.Select(static entry => entry.Stake)];
        int[] counts = state.IsActive(Feature.OpenNetwork)
            ? Apportionment.ApportionWithoutCap(stakes, state.Rules.Shards)
            : Apportionment.Apportion(stakes, state.Rules.Shards);
        List<ShardTarget> targets = [];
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

    /// <summary>As <see cref="Next"/>, but the current committee if the stakes select none.</summary>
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

    /// <summary>Capacity that <paramref name="committee"/> votes for, in encoded bytes.</summary>
    public static ulong VotedCapacity(LedgerState state, Committee committee) => WeightedVotes.Capacity(
        committee.Members.Select(member => new WeightedVote(
            WeightedVotes.WholeSystem(Node(state, member.Node).Votes.NodeCapacity, member.Weight, state.Rules.Shards), member.Weight)),
        state.Rules.Shards);

    /// <summary>Prices that <paramref name="committee"/> votes for.</summary>
    public static LedgerPrices VotedPrices(LedgerState state, Committee committee)
    {
        return new LedgerPrices(
            Vote(static votes => votes.StoragePrice),
            Vote(static votes => votes.WritePrice),
            Vote(static votes => votes.ReadPrice));

        ulong Vote(Func<NodeVotes, ulong> of) => WeightedVotes.Price(
            committee.Members.Select(member => new WeightedVote(of(Node(state, member.Node).Votes), member.Weight)), state.Rules.Shards);
    }

    // Frozen here: what a node announces later is for a later committee.
    private static BlsPublicKey KeyOf(StorageNode node) => node.NextBlsKey ?? node.BlsKey;

    private static StorageNode Node(LedgerState state, ObjectId id) =>
        state.Nodes.Find(id) ?? throw new InvalidOperationException($"The committee names node {id}, which the ledger does not know.");
}

/// <summary>A value and the shards behind it.</summary>
internal readonly record struct WeightedVote(ulong Value, int Weight);

/// <summary>Weighted percentiles by which committees vote on prices and capacity (control plane 2.7, 2.8).</summary>
internal static class WeightedVotes
{
    /// <summary>The smallest vote such that those for it or less form a quorum; 2^64 - 1 without votes.</summary>
    public static ulong Price(IEnumerable<WeightedVote> votes, int shards) =>
        FirstWithQuorum(votes.OrderBy(static vote => vote.Value), shards) ?? ulong.MaxValue;

    /// <summary>The largest vote such that those for it or more form a quorum; 0 without votes.</summary>
    public static ulong Capacity(IEnumerable<WeightedVote> votes, int shards) =>
        FirstWithQuorum(votes.OrderByDescending(static vote => vote.Value), shards) ?? 0;

    /// <summary>The capacity that the whole network could have, if every node were as large per shard as this one, in bytes.</summary>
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
