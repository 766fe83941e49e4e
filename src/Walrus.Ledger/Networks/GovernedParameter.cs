using System.Collections.Immutable;

namespace Walrus.Ledger.Networks;

/// <summary>The parameters that governance may change. New parameters can be added, but a number never changes its meaning.</summary>
public enum GovernedParameter : ushort
{
    /// <summary>The minimum duration of the sync phase before it may be forced to end, in thousandths of an epoch.</summary>
    SyncTimeoutPermille = 1,

    /// <summary>The maximum number of epochs for which a node keeps shards that it no longer owns.</summary>
    OldShardEpochs = 2,

    /// <summary>The minimum number of epochs between the adoption of a proposal and its taking effect.</summary>
    ProposalTimeLockEpochs = 3,

    /// <summary>The start of a storage challenge, in thousandths of an epoch.</summary>
    ChallengeStartPermille = 10,

    /// <summary>The latest end of a storage challenge, in thousandths of an epoch.</summary>
    ChallengeEndPermille = 11,

    /// <summary>The maximum number of windows in a storage challenge.</summary>
    ChallengeWindows = 12,

    /// <summary>Has no effect: all shards are challenged on the same blobs.</summary>
    ChallengeLanes = 13,

    /// <summary>The penalty in FROST that a failing node pays for each unproven shard.</summary>
    ChallengePenaltyFrost = 14,

    /// <summary>The maximum skew of a correct clock in milliseconds (σ).</summary>
    ChallengeSkewMillis = 15,

    /// <summary>The time allowed for answering a storage challenge, in microseconds per shard and window.</summary>
    ChallengeCommitMicros = 16,

    /// <summary>The maximum number of rounds in an epoch's storage challenge. Zero disables challenges.</summary>
    ChallengeRounds = 17,

    /// <summary>1 if the committee orders the ledger, 0 if one operator does. It cannot be set back to 0.</summary>
    CommitteeOrdering = 20,

    /// <summary>
    /// How far ledger time is ahead of the wall clock under committee ordering, in milliseconds. The offset can only increase, and a change
    /// takes effect as soon as its proposal passes.
    /// </summary>
    ClockOffsetMillis = 21,

    /// <summary>The price in FROST per million work units, and per million bytes of state, on an idle network.</summary>
    FeeFloorPrice = 30,

    /// <summary>The maximum fee of a transaction that does not specify one, in FROST.</summary>
    DefaultMaxFeeFrost = 31,

    /// <summary>The number of work units per day above which their price rises. Each journal byte is one unit.</summary>
    TargetUnitsPerDay = 32,

    /// <summary>The number of new state bytes per day above which their price rises.</summary>
    TargetStateBytesPerDay = 33,

    /// <summary>The disk speed from which <see cref="Feature.SizedChallenges"/> computes deadlines.</summary>
    ChallengeBytesPerSecond = 40,

    /// <summary>The maximum duration of a repair under <see cref="Feature.DeclaredRepairs"/>, in epochs.</summary>
    RepairEpochs = 41,
}

/// <summary>A governed parameter and its inclusive bounds.</summary>
/// <param name="Parameter">The parameter.</param>
/// <param name="Min">The minimum value.</param>
/// <param name="Max">The maximum value.</param>
/// <param name="Default">The value that applies if the genesis does not specify one.</param>
public sealed record GovernedParameterBounds(GovernedParameter Parameter, ulong Min, ulong Max, ulong Default);

/// <summary>The list of all governed parameters and their bounds.</summary>
internal static class GovernedParameters
{
    private const ulong WholeSupply = 5_000_000_000_000_000_000;

    /// <summary>All governed parameters, ordered by number.</summary>
    public static readonly ImmutableArray<GovernedParameterBounds> All =
    [
        new(GovernedParameter.SyncTimeoutPermille, 100, 100_000, 1000),
        new(GovernedParameter.OldShardEpochs, 1, 100, 5),
        new(GovernedParameter.ProposalTimeLockEpochs, 1, 52, 1),
        new(GovernedParameter.ChallengeStartPermille, 500, 900, 750),
        new(GovernedParameter.ChallengeEndPermille, 600, 990, 950),
        new(GovernedParameter.ChallengeWindows, 16, 65_536, 1024),
        new(GovernedParameter.ChallengeLanes, 1, 1000, 1),
        new(GovernedParameter.ChallengePenaltyFrost, 0, WholeSupply, 0),
        new(GovernedParameter.ChallengeSkewMillis, 5, 10_000, 1000),
        new(GovernedParameter.ChallengeCommitMicros, 10, 100_000, 250),
        new(GovernedParameter.ChallengeRounds, 0, 3, 0),
        new(GovernedParameter.CommitteeOrdering, 0, 1, 0),
        new(GovernedParameter.ClockOffsetMillis, 0, 10_000_000_000_000, 0),
        new(GovernedParameter.FeeFloorPrice, 1, 1_000_000_000_000_000, 40_000),
        new(GovernedParameter.DefaultMaxFeeFrost, 1_000_000, WholeSupply, 10_000_000_000),
        new(GovernedParameter.TargetUnitsPerDay, 100_000_000, 1_000_000_000_000_000, 2_000_000_000),
        new(GovernedParameter.TargetStateBytesPerDay, 10_000_000, 1_000_000_000_000_000, 256_000_000),
        new(GovernedParameter.ChallengeBytesPerSecond, 1_000_000, 100_000_000_000, 150_000_000),
        new(GovernedParameter.RepairEpochs, 1, 10_000, 30),
    ];

    /// <summary>Returns the bounds of a parameter, or null if the parameter is unknown.</summary>
    public static GovernedParameterBounds? Find(GovernedParameter parameter) => All.FirstOrDefault(bounds => bounds.Parameter == parameter);

    /// <summary>Returns the bounds of a known parameter.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The parameter is unknown.</exception>
    public static GovernedParameterBounds Of(GovernedParameter parameter) =>
        Find(parameter) ?? throw new ArgumentOutOfRangeException(nameof(parameter), parameter, "There is no such parameter.");

    /// <summary>
    /// Returns the feature that a parameter requires. While the feature is inactive, the ledger treats the parameter as unknown.
    /// </summary>
    internal static Feature? RequiredFeature(GovernedParameter parameter) => parameter switch
    {
        GovernedParameter.ChallengeBytesPerSecond => Feature.SizedChallenges,
        GovernedParameter.RepairEpochs => Feature.DeclaredRepairs,
        _ => null,
    };
}
