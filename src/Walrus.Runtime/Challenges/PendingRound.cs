using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Challenges;

/// <summary>A round of the storage challenge for which a quorum has revealed its nonces, but which nobody has opened yet.</summary>
/// <param name="OpensWithoutChainAt">
/// The time from which any account may open the round without the hash chain, or null if the round always needs the chain.
/// </param>
internal readonly record struct PendingRound(Epoch Epoch, byte Number, DateTimeOffset? OpensWithoutChainAt)
{
    /// <summary>Whether the network uses a hash chain. It does not once the committee orders the ledger.</summary>
    public bool UsesChain => OpensWithoutChainAt != DateTimeOffset.UnixEpoch;

    public static PendingRound? Find(LedgerMachine machine)
    {
        if (machine.RunningRound is not { Opening: null } round || machine.ChallengeSchedule is not { } schedule)
            return null;
        int revealed = round.Nonces.Keys.Sum(node => machine.CurrentCommittee.Find(node)?.Weight ?? 0);
        if (!ShardWeights.IsQuorum(revealed, machine.Genesis.Shards))
            return null;
        if (machine.ChallengeChainEnd == default)
            return new PendingRound(machine.Epoch, round.Number, DateTimeOffset.UnixEpoch);
        bool isLast = round.Number == ChallengeSchedule.MostRounds - 1;
        return new PendingRound(machine.Epoch, round.Number, isLast ? EpochDeadlines.At(schedule.AnybodyMs) : null);
    }
}
