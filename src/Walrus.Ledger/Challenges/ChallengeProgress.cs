using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The state of an epoch's challenge at a given network time (proof of storage 1).</summary>
internal static class ChallengeProgress
{
    // The minimum time that an opened round keeps running while nonces are missing. A member that sees the opening late can still reveal
    // its nonce in this time, and the round then waits for that member's answers.
    private const ulong MinAnswerMs = 1000;

    // An idle ledger produces blocks at this interval during a round, so that the nodes see the round's current state.
    private const ulong BlockEveryMs = 1000;

    /// <summary>
    /// Returns the schedule of the current epoch's challenge, or null during shard sync or if the epoch has no challenge.
    /// </summary>
    public static ChallengeSchedule? ScheduleOf(LedgerState state)
    {
        EpochPhase phase = state.Epochs.Value.Phase;
        if (phase.Kind == EpochPhaseKind.ChangeSync || state.Parameter(GovernedParameter.ChallengeRounds) == 0)
            return null;
        ChallengeSchedule schedule = new(ChallengeSettings.Of(state), phase.DoneMs);
        return schedule.Rounds > 0 ? schedule : null;
    }

    /// <summary>Returns the round that is in progress, or null.</summary>
    public static ChallengeRound? Running(LedgerState state, ulong nowMs)
    {
        if (ScheduleOf(state) is not { } schedule || schedule.RoundAt(nowMs) is not { } number)
            return null;
        ChallengeRound round = state.Challenge.Value.FindRound(number) ?? new ChallengeRound((byte)number);
        bool runs = round.Opening is { } opening
            ? nowMs < opening.CommitByMs && !IsAnswered(state, round, nowMs)
            : nowMs < schedule.OpenUntilMs(number) && IsHeld(state);
        return runs ? round : null;
    }

    /// <summary>
    /// Returns the time at which an idle ledger must produce its next block so that all nodes see the state of the challenge.
    /// <paramref name="headMs"/> is the timestamp of the latest block.
    /// </summary>
    public static ulong? NextBlockMs(LedgerState state, ulong headMs)
    {
        if (ScheduleOf(state) is not { } schedule)
            return null;
        if (Running(state, headMs) is not null)
            return headMs + Math.Min(BlockEveryMs, ulong.MaxValue - headMs);
        int next = schedule.RoundAt(headMs) + 1 ?? 0;
        return next < schedule.Rounds && IsHeld(state) ? schedule.PauseMs(next) : null;
    }

    private static bool IsHeld(LedgerState state) =>
        state.Certified.Value.Eligible > 0 && state.Challenge.Value.Answered.Count < state.Epochs.Value.Current.Members.Count;

    private static bool IsAnswered(LedgerState state, ChallengeRound round, ulong nowMs)
    {
        Committee committee = state.Epochs.Value.Current;
        bool isComplete = round.Nonces.Count == committee.Members.Count || nowMs - round.Opening!.AtMs >= MinAnswerMs;
        return isComplete && round.Nonces.Keys.All(state.Challenge.Value.Answered.ContainsKey);
    }
}
