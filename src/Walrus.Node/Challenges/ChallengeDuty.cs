using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;

namespace Walrus.Node.Challenges;

/// <summary>A member's next step in an epoch's storage challenge.</summary>
internal enum ChallengeStep
{
    /// <summary>Nothing, until the ledger moves or it is time.</summary>
    Wait,

    /// <summary>Reveal its nonce.</summary>
    Reveal,

    /// <summary>Compute its answers and commit to them.</summary>
    Answer,

    /// <summary>Compare the answers of others with its own.</summary>
    Compare,
}

/// <summary>A member's next task, according to the ledger and its clock (proof of storage 2 and 4).</summary>
/// <param name="Step">The step to take.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="Member">The member.</param>
/// <param name="Schedule">Times of the epoch's rounds.</param>
internal sealed record ChallengeDuty(ChallengeStep Step, Epoch Epoch, CommitteeMember Member, ChallengeSchedule Schedule)
{
    /// <summary>The round that runs, for <see cref="ChallengeStep.Reveal"/> and <see cref="ChallengeStep.Answer"/>.</summary>
    public ChallengeRound? Round { get; private init; }

    /// <summary>When there is more to do though the ledger does not move, in milliseconds since 1970.</summary>
    public ulong? DueMs { get; private init; }

    /// <summary>The duty of a node at a time; null when it has no part in the challenge, or there is none.</summary>
    public static ChallengeDuty? Of(LedgerMachine machine, string node, ulong nowMs)
    {
        if (machine.ChallengeSchedule is not { } schedule
            || machine.CurrentCommittee.Members.FirstOrDefault(member => machine.FindNode(member.Node)?.Name == node) is not { } me)
            return null;
        ChallengeDuty wait = new(ChallengeStep.Wait, machine.Epoch, me, schedule);
        if (machine.RunningRound is { } round)
            return wait.In(round, machine.Challenge, nowMs);
        bool isComparing = !machine.Challenge.Commitments.IsEmpty && nowMs < schedule.EndMs;
        return isComparing ? wait with { Step = ChallengeStep.Compare } : wait;
    }

    private ChallengeDuty In(ChallengeRound round, EpochChallenge challenge, ulong nowMs)
    {
        if (!round.Nonces.ContainsKey(Member.Node))
        {
            ulong due = Schedule.RevealMs(round.Number);
            return round.Opening is null && nowMs < due
                ? this with { DueMs = due }
                : this with { Step = ChallengeStep.Reveal, Round = round };
        }

        return round.Opening is null || challenge.Answered.ContainsKey(Member.Node)
            ? this
            : this with { Step = ChallengeStep.Answer, Round = round };
    }
}
