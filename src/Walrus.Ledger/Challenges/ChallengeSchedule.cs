namespace Walrus.Ledger.Challenges;

/// <summary>
/// The timing and sample sizes of the rounds in an epoch's storage challenge. Times are network time in Unix milliseconds. A time that
/// would overflow saturates, and is never reached.
/// </summary>
/// <param name="Settings">The network's challenge settings.</param>
/// <param name="EpochStartMs">The time when the epoch's shard sync ended.</param>
public sealed record ChallengeSchedule(ChallengeSettings Settings, ulong EpochStartMs)
{
    /// <summary>The maximum number of rounds in an epoch.</summary>
    public const int MostRounds = 3;

    /// <summary>The minimum number of windows. With fewer windows, the sample would be too small, so the challenge is skipped.</summary>
    public const int FewestWindows = 16;

    private const ulong RoundPermille = 50;
    private const ulong MinSkewsPerEpoch = 600;
    private const ulong MaxGatheringMs = 10_000;
    private const ulong UsualAnswerMs = 5000;
    private const ulong ShortestAnswerMs = 1000;
    private const ulong ProposalAllowanceMs = 1500;
    private const int FewestShortWindows = 4;

    /// <summary>The maximum number of rounds in this epoch, or 0 if the epoch has no challenge.</summary>
    public int Rounds => FitsEpoch ? Math.Min(Settings.Rounds, RoundsThatFit) : 0;

    /// <summary>The maximum number of windows that can be answered in time (W).</summary>
    public int MostWindows
    {
        get
        {
            UInt128 answered = RoomMs <= AnswerMs
                ? 0
                : (UInt128)(RoomMs - AnswerMs) * 1000 / ((UInt128)Settings.Shards * Settings.CommitMicros);
            return (int)UInt128.Min(UInt128.Min(Settings.Windows, answered), int.MaxValue);
        }
    }

    /// <summary>The time from which disputes are no longer accepted.</summary>
    public ulong EndMs => Later(EpochStartMs, Part(Settings.EndPermille, 1000));

    /// <summary>The time from which a node that has not revealed its answers is treated as having answered incorrectly.</summary>
    public ulong SilenceMs => EndMs - Math.Min(EndMs, Part(1, 40));

    /// <summary>The maximum time between the opening of a round and its last commitment.</summary>
    public ulong LongestCommitMs => Settings.BytesPerSecond is null ? CommitMs(MostWindows) : RoomMs;

    /// <summary>Returns the time when the nodes stop serving eligible blobs for a round.</summary>
    public ulong PauseMs(int round) => Later(EpochStartMs, Part(StartPermille(Existing(round)), 1000));

    /// <summary>Returns the latest round that has started, or null if none has.</summary>
    public int? RoundAt(ulong nowMs)
    {
        for (int round = Rounds - 1; round >= 0; round--)
        {
            if (PauseMs(round) <= nowMs)
                return round;
        }

        return null;
    }

    /// <summary>Returns the time when members reveal their nonces. By then, the pause has started on every correct clock.</summary>
    public ulong RevealMs(int round) => Later(PauseMs(round), 2 * Settings.SkewMs);

    /// <summary>
    /// The time from which any account may open the last round without a preimage. This keeps challenges working if the secret of the hash
    /// chain is lost.
    /// </summary>
    public ulong AnybodyMs => Later(RevealMs(MostRounds - 1), GatheringMs / 2);

    /// <summary>Returns the time when a round ends if it has not been opened.</summary>
    public ulong OpenUntilMs(int round) => Later(RevealMs(round), GatheringMs);

    /// <summary>Returns the time by which a round has ended on every correct clock, however late it was opened.</summary>
    public ulong ForgottenMs(int round) => Later(OpenUntilMs(round), LongestCommitMs + 2 * Settings.SkewMs);

    /// <summary>Returns the number of windows in a round (K). With sized challenges, large blobs can reduce this number.</summary>
    /// <param name="eligible">The number of eligible blobs (M).</param>
    public int Windows(int round, ulong eligible) =>
        (int)Math.Min(MostWindows, (long)ChallengeWindow.CountFor(eligible, MostWindows) << Existing(round));

    /// <summary>Returns the deadline of an opened round. With sized challenges, this is the earliest possible deadline.</summary>
    public ulong CommitByMs(ulong openedMs, int windows) => Later(openedMs, CommitMs(windows));

    /// <summary>Whether an epoch is long enough for a useful sample and for the allowed clock skew.</summary>
    internal bool FitsEpoch => MostWindows >= (Settings.AllowsShortEpochs ? FewestShortWindows : FewestWindows)
        && Settings.EpochDurationMs / MinSkewsPerEpoch >= Settings.SkewMs;

    /// <summary>The maximum time that the schedule allows for answering one round.</summary>
    internal ulong RoomMs => Settings.EpochDurationMs / 30;

    /// <summary>The fixed part of the time allowed for answering, which does not depend on the sample size.</summary>
    internal ulong AnswerMs => MisdatingMs
        + (Settings.AllowsShortEpochs ? Math.Clamp(Settings.EpochDurationMs / 60, ShortestAnswerMs, UsualAnswerMs) : UsualAnswerMs);

    /// <summary>
    /// The answering time that nodes can lose if proposers backdate the opening block and postdate the round's last block.
    /// </summary>
    private ulong MisdatingMs => Settings.OrdersByCommittee ? (4 * Settings.SkewMs) + ProposalAllowanceMs : 0;

    private int RoundsThatFit =>
        Enumerable.Range(0, MostRounds).Count(round => StartPermille(round) + 2 * RoundPermille <= Settings.EndPermille);

    private ulong GatheringMs => Math.Min(MaxGatheringMs, Settings.EpochDurationMs / 100);

    private ulong StartPermille(int round) => Settings.StartPermille + RoundPermille * (ulong)round;

    internal ulong CommitMs(int windows) =>
        AnswerMs + Saturated((UInt128)Settings.Shards * (UInt128)windows * Settings.CommitMicros / 1000);

    private ulong Part(ulong numerator, ulong denominator) => Saturated((UInt128)Settings.EpochDurationMs * numerator / denominator);

    private static int Existing(int round)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(round);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(round, MostRounds);
        return round;
    }

    private static ulong Saturated(UInt128 value) => (ulong)UInt128.Min(value, ulong.MaxValue / 2);

    internal static ulong Later(ulong timeMs, ulong durationMs) =>
        timeMs > ulong.MaxValue - durationMs ? ulong.MaxValue : timeMs + durationMs;
}
