using Walrus.Dashboard.Watching;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;

namespace Walrus.Dashboard.Views;

/// <summary>Describes governed parameters and changes to them.</summary>
public static class Rules
{
    /// <summary>Returns the names and values of the parameters that are in effect.</summary>
    public static IEnumerable<(string Name, string Value)> Of(LedgerFacts ledger)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return from parameter in ledger.Parameters
               where parameter.Bounds.Parameter != GovernedParameter.ChallengeLanes
               where ledger.Fees.IsCharged || !IsOfFees(parameter.Bounds.Parameter)
               select (NameOf(parameter.Bounds.Parameter), ValueOf(parameter.Bounds.Parameter, parameter.Value));
    }

    /// <summary>Describes a proposed change.</summary>
    public static string Describe(GovernedChange change) => change switch
    {
        GovernedChange.SetParameter set => $"{NameOf(set.Parameter)}: {ValueOf(set.Parameter, set.Value)}",
        GovernedChange.Activate activate => $"Feature {activate.Feature} is enabled",
        _ => throw new ArgumentException($"Unknown kind of change: {change?.GetType().Name}.", nameof(change)),
    };

    private static bool IsOfFees(GovernedParameter parameter) =>
        parameter is >= GovernedParameter.FeeFloorPrice and <= GovernedParameter.TargetStateBytesPerDay;

    private static string NameOf(GovernedParameter parameter) => parameter switch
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

    private static string ValueOf(GovernedParameter parameter, ulong value) => parameter switch
    {
        GovernedParameter.SyncTimeoutPermille => $"{value / 10.0:0.#}% of an epoch",
        GovernedParameter.ChallengeStartPermille or GovernedParameter.ChallengeEndPermille => $"{value / 10.0:0.#}% of the epoch",
        GovernedParameter.OldShardEpochs or GovernedParameter.ProposalTimeLockEpochs => Words.Count((long)value, "epoch"),
        GovernedParameter.ChallengePenaltyFrost => value == 0 ? "none" : Words.Wal(value),
        GovernedParameter.ChallengeSkewMillis or GovernedParameter.ClockOffsetMillis => $"{Words.Number((long)value)} ms",
        GovernedParameter.CommitteeOrdering => value == 0 ? "one operator" : "the committee",
        GovernedParameter.ChallengeCommitMicros => $"{Words.Number((long)value)} µs",
        GovernedParameter.ChallengeRounds => value == 0 ? "off" : Words.Number((long)value),
        GovernedParameter.FeeFloorPrice => Words.Price(value),
        GovernedParameter.DefaultMaxFeeFrost => Words.Wal(value),
        GovernedParameter.TargetStateBytesPerDay => Words.Bytes(value),
        GovernedParameter.ChallengeBytesPerSecond => $"{Words.Bytes(value)}/s",
        GovernedParameter.RepairEpochs => Words.Count((long)value, "epoch"),
        _ => Words.Number((long)value),
    };
}
