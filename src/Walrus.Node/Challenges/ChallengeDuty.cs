using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;

namespace Walrus.Node.Challenges;

/// <summary>A member's next step in an epoch's storage challenge.</summary>
internal enum ChallengeStep
{
    /// <summary>Wait until the ledger advances or the next step is due.</summary>
    Wait,

    /// <summary>Reveal the member's nonce.</summary>
    Reveal,

    /// <summary>Compute the answers and commit to them.</summary>
    Answer,

    /// <summary>Compare the other members' answers with this member's.</summary>
    Compare,
}

/// <summary>A member's next task, according to the ledger and its clock (proof of storage 2 and 4).</summary>
/// <param name="Schedule">The times of the epoch's rounds.</param>
internal sealed record ChallengeDuty(ChallengeStep Step, Epoch Epoch, CommitteeMember Member, ChallengeSchedule Schedule)
{
    /// <summary>The running round, for <see cref="ChallengeStep.Reveal"/> and <see cref="ChallengeStep.Answer"/>.</summary>
    public ChallengeRound? Round { get; private init; }

    /// <summary>The time at which the next step is due even if the ledger does not advance, in Unix milliseconds.</summary>
    public ulong? DueMs { get; private init; }

    /// <summary>Returns a node's duty at the given time, or null if there is no challenge or the node does not take part.</summary>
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
