using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>Applies the results of a challenge right after the rewards of its epoch are computed (proof of storage 5).</summary>
internal static class ChallengeSettlement
{
    /// <summary>
    /// Burns the penalties and closes the epoch's challenge. The pools pay the penalties when they advance to the next epoch.
    /// </summary>
    /// <param name="state">The state before the pools advance.</param>
    /// <param name="verdict">The members' results, or null if no round was held.</param>
    /// <param name="split">The rewards that the members earned or forfeited.</param>
    public static ChallengeSettled? Settle(LedgerState state, ChallengeVerdict? verdict, ChallengeForfeiture split)
    {
        ChallengeSettled? settled = verdict is null ? null : new ChallengeSettled(
            state.Now, verdict.Applies, [.. verdict.Members.Select((member, i) => new ChallengeOutcome(
                member.Member.Node, (ushort)member.Proven, member.Unproven, split.Lost[i],
                PenaltyOf(state, verdict, member, split.Paid[i])))]);
        if (settled is not null)
            WalRules.Destroy(state, settled.Members.Aggregate(0UL, static (sum, member) => sum + member.Penalty));
        if (!state.Challenge.Value.IsNone)
            state.Challenge.Value =
                state.Challenge.Value.Ended(verdict?.Members.Where(verdict.IsFailing).Select(static member => member.Member.Node) ?? []);
        state.Certified.Value = state.Certified.Value.InNewEpoch();
        return settled;
    }

    /// <summary>Emits events for the settlement and for the members that are no longer candidates.</summary>
    public static void Report(LedgerState state, ChallengeSettled? settled, Action<EventBody> emit)
    {
        if (settled is null)
            return;
        emit(settled);
        foreach (ObjectId node in state.Challenge.Value.Suspended)
            emit(new ActiveSetUpdated(state.Now, node, 0));
    }

    private static ulong PenaltyOf(LedgerState state, ChallengeVerdict verdict, MemberVerdict member, ulong reward)
    {
        // A node that has attested its shards must not escape the penalty by declaring a repair once it is caught.
        bool hasAttested = state.Nodes.Find(member.Member.Node)!.LastSyncDone == state.Now;
        if (!verdict.IsFailing(hasAttested ? member with { IsRepairing = false } : member))
            return 0;
        UInt128 asked = (UInt128)state.Parameter(GovernedParameter.ChallengePenaltyFrost) * (UInt128)member.Unproven.Length;
        return (ulong)UInt128.Min(asked, (UInt128)state.Pools.Find(member.Member.Node)!.Commission + reward);
    }
}
