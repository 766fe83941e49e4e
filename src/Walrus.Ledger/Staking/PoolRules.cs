using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Staking;

/// <summary>Looks up and updates staking pools in the state, and advances them at an epoch change (control plane 3.3, 4.5).</summary>
internal static class PoolRules
{
    public static StakingPool Find(LedgerState state, ObjectId node) =>
        state.Pools.Find(node) ?? throw new LedgerException(Reason.EObjectNotFound);

    /// <summary>Returns the epoch and committee membership that determine when a staking operation on the node takes effect.</summary>
    public static StakeMoment Moment(LedgerState state, ObjectId node)
    {
        EpochState epochs = state.Epochs.Value;
        return new StakeMoment(
            state.Now, epochs.Next is not null, epochs.Current.Find(node) is not null, epochs.Next?.Find(node) is not null);
    }

    /// <summary>Saves a pool whose stake has changed, and updates the active set.</summary>
    public static void Put(LedgerState state, ObjectId node, StakingPool pool)
    {
        state.Pools.Set(node, pool);
        ActiveSetRules.Update(state, node);
    }

    /// <summary>
    /// Advances pools to the current epoch. The outgoing members advance first, in order, with their rewards and challenge penalties. New
    /// members follow without rewards. All other pools do not advance.
    /// </summary>
    public static void AdvanceAll(
        LedgerState state, IReadOnlyList<NodeReward> rewards, ChallengeSettled? challenge, IEnumerable<ObjectId> newcomers)
    {
        for (int i = 0; i < rewards.Count; i++)
            Advance(state, rewards[i].Node, rewards[i].Amount, challenge?.Members[i].Penalty ?? 0);
        foreach (ObjectId node in newcomers)
            Advance(state, node, reward: 0, penalty: 0);
    }

    /// <summary>Unblocks the commissions that were blocked at the last epoch change (control plane 3.8).</summary>
    public static void ClearBlocked(LedgerState state, Committee paid)
    {
        foreach (CommitteeMember member in paid.Members)
            state.Pools.Set(member.Node, Find(state, member.Node).ClearBlocked());
    }

    private static void Advance(LedgerState state, ObjectId id, ulong reward, ulong penalty)
    {
        Put(state, id, Find(state, id).Advance(state.Now, reward, penalty));
        StorageNode node = state.Nodes.Find(id)!;
        if (node.NextBlsKey is { } key)
            state.Nodes.Set(id, node with { BlsKey = key, NextBlsKey = null });
    }
}
