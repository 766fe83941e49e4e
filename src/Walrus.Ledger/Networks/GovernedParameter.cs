using System.Collections.Immutable;

namespace Walrus.Ledger.Networks;

/// <summary>Numbers of the parameters that governance may change. They never change their meaning; new ones are added.</summary>
public enum GovernedParameter : ushort
{
    /// <summary>Least time in Sync, in thousandths of an epoch, after which sync may be forced.</summary>
    SyncTimeoutPermille = 1,

    /// <summary>Epochs for which a node keeps shards that it no longer owns, at most.</summary>
    OldShardEpochs = 2,

    /// <summary>Epochs between the adoption of a proposal and its effect, at least.</summary>
    ProposalTimeLockEpochs = 3,

    /// <summary>When a storage challenge starts, in thousandths of an epoch.</summary>
    ChallengeStartPermille = 10,

    /// <summary>When a storage challenge ends at the latest, in thousandths of an epoch.</summary>
    ChallengeEndPermille = 11,

    /// <summary>Most windows of a storage challenge.</summary>
    ChallengeWindows = 12,

    /// <summary>Has no effect: all shards are challenged on the same blobs.</summary>
    ChallengeLanes = 13,

    /// <summary>FROST that a failing node pays for each unproven shard.</summary>
    ChallengePenaltyFrost = 14,

    /// <summary>σ, how far a correct clock may be off, in milliseconds.</summary>
    ChallengeSkewMillis = 15,

    /// <summary>Time to answer a storage challenge, for each shard and window, in microseconds.</summary>
    ChallengeCommitMicros = 16,

    /// <summary>Rounds of an epoch's storage challenge, at most; 0 for no challenges.</summary>
    ChallengeRounds = 17,

    /// <summary>1 if the committee orders the ledger, 0 if one operator does. It cannot be set back to 0.</summary>
    CommitteeOrdering = 20,

    /// <summary>
    /// How far ledger time is ahead of the wall clock while the committee orders, in milliseconds. It only grows, and a proposal
    /// takes effect as soon as it passes.
    /// </summary>
    ClockOffsetMillis = 21,

    /// <summary>FROST for a million units, and for a million bytes of state, on a quiet network.</summary>
    FeeFloorPrice = 30,

    /// <summary>The highest fee of a transaction that names none, in FROST.</summary>
    DefaultMaxFeeFrost = 31,

    /// <summary>Units a day above which their price rises. Each byte of journal is a unit.</summary>
    TargetUnitsPerDay = 32,

    /// <summary>Bytes of new state a day above which their price rises.</summary>
    TargetStateBytesPerDay = 33,

    /// <summary>The disk speed from which <see cref="Feature.SizedChallenges"/> computes deadlines.</summary>
    ChallengeBytesPerSecond = 40,

    /// <summary>The longest repair under <see cref="Feature.DeclaredRepairs"/>, in epochs.</summary>
    RepairEpochs = 41,
}

/// <summary>A governed parameter with its bounds, both included.</summary>
/// <param name="Parameter">Which one.</param>
/// <param name="Min">Least value.</param>
/// <param name="Max">Largest value.</param>
/// <param name="Default">Value of a genesis that does not say otherwise.</param>
public sealed record GovernedParameterBounds(GovernedParameter Parameter, ulong Min, ulong Max, ulong Default);

/// <summary>The one list of what is governed.</summary>
public static class GovernedParameters
{
    private const ulong WholeSupply = 5_000_000_000_000_000_000;

    /// <summary>Every governed parameter, by number.</summary>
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

    /// <summary>The bounds of a parameter, or null if there is none with this number.</summary>
    public static GovernedParameterBounds? Find(GovernedParameter parameter) => All.FirstOrDefault(bounds => bounds.Parameter == parameter);

    /// <summary>The bounds of a parameter that exists.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is none with this number.</exception>
    public static GovernedParameterBounds Of(GovernedParameter parameter) =>
        Find(parameter) ?? throw new ArgumentOutOfRangeException(nameof(parameter), parameter, "There is no such parameter.");

    /// <summary>The feature without which the ledger treats a parameter as unknown.</summary>
    internal static Feature? RequiredFeature(GovernedParameter parameter) => parameter switch
    {
        GovernedParameter.ChallengeBytesPerSecond => Feature.SizedChallenges,
        GovernedParameter.RepairEpochs => Feature.DeclaredRepairs,
        _ => null,
    };
}
