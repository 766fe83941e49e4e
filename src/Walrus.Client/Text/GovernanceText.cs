using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;

namespace Walrus.Client.Text;

/// <summary>Puts governed parameters, features and changes to them into words.</summary>
internal static class GovernanceText
{
    public static string Describe(GovernedChange change) => change switch
    {
        GovernedChange.SetParameter set => $"{NameOf(set.Parameter)}: {ValueOf(set.Parameter, set.Value)}",
        GovernedChange.Activate activate => $"Feature {activate.Feature} is enabled",
        _ => throw new ArgumentException($"Unknown kind of change: {change?.GetType().Name}.", nameof(change)),
    };

    /// <summary>Says in one sentence what a feature does.</summary>
    public static string Explain(Feature feature) => feature switch
    {
        Feature.DeniedBlobsEnd => "A blob that is denied ends at once, and cannot be stored again.",
        Feature.ShortChallenges => "Storage challenges fit into epochs of about a minute.",
        Feature.OpenNetwork => "Shards follow stake without a cap, absent nodes leave, and a ledger that the committee orders has fees.",
        Feature.AssuredRenewals => "Stored blobs can be renewed even when space is sold out, and a price spike cannot drain their funds.",
        Feature.SizedChallenges => "The deadline of a storage challenge depends on the bytes that nodes must read for it.",
        Feature.DeclaredRepairs => "A node that rebuilds its shards keeps them for a limited time, without rewards.",
        Feature.CompactBlobs => "Blobs may use the compact encoding, which takes a third of the space and needs every node to store.",
        Feature.GradualExpiry => "Expired blobs are removed over many blocks.",
        Feature.BoundedAttributes => "An object's attributes may have at most 64 KiB, and their fee depends on their size.",
        Feature.ImmediateCapacity => "Added capacity applies as soon as a quorum has voted for it.",
        Feature.KeptShards => "An absent node keeps its shards, without rewards, while moving them is unsafe.",
        Feature.BalancedBlobs => "Blobs may use the balanced encoding, which survives the loss of half of the shards.",
        Feature.OneBlockStores => "A server or cluster that has all nodes may register and certify a new blob in one transaction.",
        _ => throw new ArgumentOutOfRangeException(nameof(feature), feature, "There is no such feature."),
    };

    public static string NameOf(GovernedParameter parameter) => parameter switch
    {
        GovernedParameter.SyncTimeoutPermille => "Shard transfer timeout",
        GovernedParameter.OldShardEpochs => "Retention of moved shards after a restore",
        GovernedParameter.ProposalTimeLockEpochs => "Delay of adopted changes",
        GovernedParameter.ChallengeStartPermille => "Challenges start at",
        GovernedParameter.ChallengeEndPermille => "Challenges end at",
        GovernedParameter.ChallengeWindows => "Maximum samples per challenge",
        GovernedParameter.ChallengePenaltyFrost => "Penalty per unproven shard",
        GovernedParameter.ChallengeSkewMillis => "Allowed clock skew",
        GovernedParameter.ChallengeCommitMicros => "Time to answer, per shard and sample",
        GovernedParameter.ChallengeRounds => "Maximum rounds per challenge",
        GovernedParameter.CommitteeOrdering => "Ledger ordered by",
        GovernedParameter.ClockOffsetMillis => "Ledger clock offset",
        GovernedParameter.FeeFloorPrice => "Minimum fee, per million units",
        GovernedParameter.DefaultMaxFeeFrost => "Default maximum fee",
        GovernedParameter.TargetUnitsPerDay => "Target for units, per day",
        GovernedParameter.TargetStateBytesPerDay => "Target for new state, per day",
        GovernedParameter.ChallengeBytesPerSecond => "Disk speed for challenge deadlines",
        GovernedParameter.RepairEpochs => "Longest repair",
        _ => parameter.ToString(),
    };

    public static string ValueOf(GovernedParameter parameter, ulong value) => parameter switch
    {
        GovernedParameter.SyncTimeoutPermille => $"{value / 10.0:0.#}% of an epoch",
        GovernedParameter.ChallengeStartPermille or GovernedParameter.ChallengeEndPermille => $"{value / 10.0:0.#}% of the epoch",
        GovernedParameter.OldShardEpochs or GovernedParameter.ProposalTimeLockEpochs => HumanText.Count((long)value, "epoch"),
        GovernedParameter.ChallengePenaltyFrost => value == 0 ? "none" : HumanText.Wal(value),
        GovernedParameter.ChallengeSkewMillis or GovernedParameter.ClockOffsetMillis => $"{HumanText.Number(value)} ms",
        GovernedParameter.CommitteeOrdering => value == 0 ? "one operator" : "the committee",
        GovernedParameter.ChallengeCommitMicros => $"{HumanText.Number(value)} µs",
        GovernedParameter.ChallengeRounds => value == 0 ? "off" : HumanText.Number(value),
        GovernedParameter.FeeFloorPrice => HumanText.Frost(value),
        GovernedParameter.DefaultMaxFeeFrost => HumanText.Wal(value),
        GovernedParameter.TargetStateBytesPerDay => HumanText.Size(value, "B"),
        GovernedParameter.ChallengeBytesPerSecond => $"{HumanText.Size(value, "B")}/s",
        GovernedParameter.RepairEpochs => HumanText.Count((long)value, "epoch"),
        _ => HumanText.Number(value),
    };
}
