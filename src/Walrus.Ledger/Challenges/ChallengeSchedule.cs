namespace Walrus.Ledger.Challenges;

/// <summary>
/// When the rounds of an epoch's storage challenge begin and end, and how much they ask. Times are network time in
/// milliseconds since 1970; one that cannot be counted stands at the end of time, and is never reached.
/// </summary>
/// <param name="Settings">The network's numbers.</param>
/// <param name="EpochStartMs">When the epoch's sync ended.</param>
public sealed record ChallengeSchedule(ChallengeSettings Settings, ulong EpochStartMs)
{
    /// <summary>Rounds that an epoch has at most.</summary>
    public const int MostRounds = 3;

    /// <summary>Windows below which a challenge proves too little to be held.</summary>
    public const int FewestWindows = 16;

    private const ulong RoundPermille = 50;
    private const ulong MinSkewsPerEpoch = 600;
    private const ulong MaxGatheringMs = 10_000;
    private const ulong UsualAnswerMs = 5000;
    private const ulong ShortestAnswerMs = 1000;
    private const ulong ProposalAllowanceMs = 1500;
    private const int FewestShortWindows = 4;

    /// <summary>How many rounds there may be; 0 when the epoch has no challenge.</summary>
    public int Rounds => FitsEpoch ? Math.Min(Settings.Rounds, RoundsThatFit) : 0;

    /// <summary>W, the windows that can be answered in time.</summary>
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

    /// <summary>From when on nothing is disputed.</summary>
    public ulong EndMs => Later(EpochStartMs, Part(Settings.EndPermille, 1000));

    /// <summary>From when on a node that does not show its answers counts as wrong.</summary>
    public ulong SilenceMs => EndMs - Math.Min(EndMs, Part(1, 40));

    /// <summary>Longest time from an opening to the last commitment.</summary>
    public ulong LongestCommitMs => Settings.BytesPerSecond is null ? CommitMs(MostWindows) : RoomMs;

    /// <summary>When the nodes stop serving eligible blobs.</summary>
    public ulong PauseMs(int round) => Later(EpochStartMs, Part(StartPermille(Existing(round)), 1000));

    /// <summary>The last round that has started; null before the first.</summary>
    public int? RoundAt(ulong nowMs)
    {
        for (int round = Rounds - 1; round >= 0; round--)
        {
            if (PauseMs(round) <= nowMs)
                return round;
        }

        return null;
    }

    /// <summary>When the pause has started on every correct clock, and members reveal their nonces.</summary>
    public ulong RevealMs(int round) => Later(PauseMs(round), 2 * Settings.SkewMs);

    /// <summary>
    /// The time from which any account may open the last round without a preimage, so that challenges survive a lost chain.
    /// </summary>
    public ulong AnybodyMs => Later(RevealMs(MostRounds - 1), GatheringMs / 2);

    /// <summary>When a round is over that was not opened.</summary>
    public ulong OpenUntilMs(int round) => Later(RevealMs(round), GatheringMs);

    /// <summary>When a round is over on every correct clock, however late it was opened.</summary>
    public ulong ForgottenMs(int round) => Later(OpenUntilMs(round), LongestCommitMs + 2 * Settings.SkewMs);

    /// <summary>K, the windows of a round. With sized challenges, large blobs can make them fewer.</summary>
    /// <param name="round">The round.</param>
    /// <param name="eligible">M, how many blobs are eligible.</param>
    public int Windows(int round, ulong eligible) =>
        (int)Math.Min(MostWindows, (long)ChallengeWindow.CountFor(eligible, MostWindows) << Existing(round));

    /// <summary>The deadline of an opened round. With sized challenges, it is the earliest possible one.</summary>
    public ulong CommitByMs(ulong openedMs, int windows) => Later(openedMs, CommitMs(windows));

    /// <summary>Whether an epoch is long enough for a useful sample, and for the error of the clocks.</summary>
    internal bool FitsEpoch => MostWindows >= (Settings.AllowsShortEpochs ? FewestShortWindows : FewestWindows)
        && Settings.EpochDurationMs / MinSkewsPerEpoch >= Settings.SkewMs;

    /// <summary>The time that the schedule has for the answers to one round.</summary>
    internal ulong RoomMs => Settings.EpochDurationMs / 30;

    /// <summary>The part of a deadline that does not depend on the sample.</summary>
    internal ulong AnswerMs => MisdatingMs
        + (Settings.AllowsShortEpochs ? Math.Clamp(Settings.EpochDurationMs / 60, ShortestAnswerMs, UsualAnswerMs) : UsualAnswerMs);

    /// <summary>The time that proposers can take from the nodes, by dating the opening early and the last block late.</summary>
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
