using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Tests.Invariants;

/// <summary>Checks the invariants K2 and T2 to T4 of control plane 9.1 against the effects of a single transaction.</summary>
internal static class EffectInvariants
{
    /// <summary>Returns a message for each violation of K2 and T3.</summary>
    public static IEnumerable<string> Check(IEnumerable<EventBody> events)
    {
        foreach (EventBody body in events)
        {
            if (body is StakeWithdrawn paid && paid.Payout < paid.Principal)
                yield return $"K2: {paid.Payout} FROST were paid for a principal of {paid.Principal}";
            if (body is EpochRewardsPaid rewards && Differs(rewards))
                yield return $"T3: the bucket of epoch {rewards.Epoch} held {rewards.Bucket} FROST, which is not what became of it";
        }
    }

    /// <summary>Checks T2: the supply never increases.</summary>
    public static IEnumerable<string> CheckSupply(ulong before, ulong after)
    {
        if (after > before)
            yield return $"T2: the supply rose from {before} to {after} FROST";
    }

    /// <summary>Checks T4: an aborted transaction has no effects. Both hashes must be computed with the same sender nonce.</summary>
    public static IEnumerable<string> CheckAbort(TransactionEffects effects, Bytes32 stateBefore, Bytes32 stateAfter)
    {
        if (effects.Status.IsOk)
            yield break;
        if (!effects.Events.IsEmpty)
            yield return $"T4: transaction {effects.Digest} aborted and emitted {effects.Events.Length} events";
        if (stateBefore != stateAfter)
            yield return $"T4: transaction {effects.Digest} aborted and changed the state";
    }

    private static bool Differs(EpochRewardsPaid paid)
    {
        UInt128 rewards = paid.Rewards.Aggregate(UInt128.Zero, static (sum, reward) => sum + reward.Amount);
        // The remainder of the division is less than the number of members, unless no member earned anything.
        bool carriesTooMuch = rewards > 0 && paid.Carried >= (ulong)paid.Rewards.Length;
        return carriesTooMuch || paid.Burned + rewards + paid.Carried != paid.Bucket;
    }
}
