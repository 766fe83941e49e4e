using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The governed parameters and network constants that storage challenges depend on.</summary>
/// <param name="Shards">The number of shards (n).</param>
/// <param name="EpochDurationMs">The duration of an epoch in milliseconds (D).</param>
public sealed record ChallengeSettings(int Shards, ulong EpochDurationMs)
{
    /// <summary>The maximum number of rounds in an epoch. Zero disables challenges.</summary>
    public int Rounds { get; init; } = ChallengeSchedule.MostRounds;

    /// <summary>The start of the first round, in thousandths of the epoch.</summary>
    public ulong StartPermille { get; init; } = Default(GovernedParameter.ChallengeStartPermille);

    /// <summary>The end of the dispute period, in thousandths of the epoch.</summary>
    public ulong EndPermille { get; init; } = Default(GovernedParameter.ChallengeEndPermille);

    /// <summary>The maximum number of windows.</summary>
    public ulong Windows { get; init; } = Default(GovernedParameter.ChallengeWindows);

    /// <summary>The maximum skew of a correct clock in milliseconds (σ).</summary>
    public ulong SkewMs { get; init; } = Default(GovernedParameter.ChallengeSkewMillis);

    /// <summary>The time allowed for answering, in microseconds per shard and window.</summary>
    public ulong CommitMicros { get; init; } = Default(GovernedParameter.ChallengeCommitMicros);

    /// <summary>The penalty in FROST that a failing node pays for each unproven shard.</summary>
    public ulong PenaltyFrost { get; init; } = Default(GovernedParameter.ChallengePenaltyFrost);

    /// <summary>Whether the network has the feature <see cref="Feature.ShortChallenges"/>.</summary>
    public bool AllowsShortEpochs { get; init; }

    /// <summary>Whether the committee orders the ledger, so that a proposer chooses each block's timestamp.</summary>
    internal bool OrdersByCommittee { get; init; }

    /// <summary>The assumed disk read speed, which governance sets. It is null without <see cref="Feature.SizedChallenges"/>.</summary>
    internal ulong? BytesPerSecond { get; init; }

    /// <summary>Whether the epochs are so short that challenges are possible only with <see cref="Feature.ShortChallenges"/>.</summary>
    public bool NeedsShortChallenges => !FitsEpoch && (this with { AllowsShortEpochs = true }).FitsEpoch;

    private bool FitsEpoch => new ChallengeSchedule(this, EpochStartMs: 0).FitsEpoch;

    /// <summary>Creates the settings of a network from the values of its governed parameters.</summary>
    public static ChallengeSettings Of(int shards, ulong epochDurationMs, Func<GovernedParameter, ulong> valueOf)
    {
        ArgumentNullException.ThrowIfNull(valueOf);
        bool byCommittee = valueOf(GovernedParameter.CommitteeOrdering) != 0;
        return new ChallengeSettings(shards, epochDurationMs)
        {
            OrdersByCommittee = byCommittee,
            AllowsShortEpochs = byCommittee,
            Rounds = (int)valueOf(GovernedParameter.ChallengeRounds),
            StartPermille = valueOf(GovernedParameter.ChallengeStartPermille),
            EndPermille = valueOf(GovernedParameter.ChallengeEndPermille),
            Windows = valueOf(GovernedParameter.ChallengeWindows),
            SkewMs = valueOf(GovernedParameter.ChallengeSkewMillis),
            CommitMicros = valueOf(GovernedParameter.ChallengeCommitMicros),
            PenaltyFrost = valueOf(GovernedParameter.ChallengePenaltyFrost),
        };
    }

    /// <summary>Returns the challenge settings that a network starts with.</summary>
    internal static ChallengeSettings Of(Genesis genesis)
    {
        Dictionary<GovernedParameter, ulong> given = genesis.Parameters.ToDictionary(static set => set.Parameter, static set => set.Value);
        return Of(genesis.Shards, genesis.EpochDurationMs, parameter => given.GetValueOrDefault(parameter, Default(parameter)));
    }

    internal static ChallengeSettings Of(LedgerState state) => Of(state.Rules.Shards, state.Rules.EpochDurationMs, state.Parameter) with
    {
        AllowsShortEpochs = state.OrdersByCommittee || state.IsActive(Feature.ShortChallenges),
        BytesPerSecond = state.IsActive(Feature.SizedChallenges) ? state.Parameter(GovernedParameter.ChallengeBytesPerSecond) : null,
    };

    /// <summary>Explains why these settings disable challenges and how to enable them. Returns null if challenges are enabled.</summary>
    internal string? ExplainAbsence()
    {
        const string Off = "Storage challenges are off, so a node that loses data is still paid";
        if (new ChallengeSchedule(this, EpochStartMs: 0).Rounds > 0)
            return null;
        if (FitsEpoch)
            return $"{Off}: the network's parameters allow no round. The nodes can vote to change them.";

        (ulong usual, ulong least) = (ShortestEpochSeconds(), (this with { AllowsShortEpochs = true }).ShortestEpochSeconds());
        string feature = least < usual ? $", or {least}s with the feature {Feature.ShortChallenges}" : "";
        return $"{Off}: they need epochs of at least {usual}s{feature}.";
    }

    private ulong ShortestEpochSeconds()
    {
        (ulong tooShort, ulong enough) = (0, uint.MaxValue);
        while (enough - tooShort > 1)
        {
            ulong middle = (tooShort + enough) / 2;
            (tooShort, enough) = (this with { EpochDurationMs = middle * 1000 }).FitsEpoch ? (tooShort, middle) : (middle, enough);
        }

        return enough;
    }

    private static ulong Default(GovernedParameter parameter) => GovernedParameters.Of(parameter).Default;
}
