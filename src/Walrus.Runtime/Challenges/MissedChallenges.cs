using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Challenges;

/// <summary>
/// Detects a storage challenge that was due but did not take place. In that case no node loses its reward, but no data was proven either.
/// The ledger forgets the missed challenge when the epoch ends, so this class remembers it until the next challenge takes place. Callers
/// must hold the replica's lock.
/// </summary>
internal sealed class MissedChallenges(NetworkClock clock)
{
    private Epoch? _missed;
    private bool _lackedRoom;

    /// <summary>
    /// Returns whether members with half of the shards have answered in this epoch. If fewer have, the ledger ignores the challenge.
    /// </summary>
    public static bool IsHeld(LedgerMachine machine) =>
        2 * machine.Challenge.Answered.Keys.Sum(node => machine.CurrentCommittee.Find(node)?.Weight ?? 0) >= machine.Genesis.Shards;

    public string? Explain(LedgerMachine machine)
    {
        if (IsHeld(machine) || machine.ChallengeSettings.Rounds == 0 || _missed?.Plus(1) < machine.Epoch)
            _missed = null;
        else if (IsOver(machine))
            (_missed, _lackedRoom) = (machine.Epoch, machine.Challenge.Rounds.Any(static round => round.Opening is { Windows: 0 }));
        string cause = _lackedRoom
            ? "The epoch is too short to read the sampled blobs. If the disks allow it, vote for a higher ChallengeBytesPerSecond."
            : "Too few nodes took part in time. Check that all operators are up, and check their load and clocks.";
        return _missed is { } epoch
            ? $"The storage challenge of epoch {epoch} was not held, so no node has proven its data. {cause}"
            : null;
    }

    /// <summary>
    /// Returns whether the time for the challenge has passed. This excludes a network that was offline until the epoch ended, because it
    /// never started the challenge.
    /// </summary>
    private bool IsOver(LedgerMachine machine) => machine is { ChallengeSchedule: { } schedule, RunningRound: null, EligibleBlobs: > 0 }
        && machine.Head.Header.TimestampMs >= schedule.OpenUntilMs(schedule.Rounds - 1)
        && (!machine.Challenge.Rounds.IsEmpty || clock.GetUnixMilliseconds() < machine.EpochStatus.EndMs);
}
