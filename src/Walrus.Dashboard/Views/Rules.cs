using Walrus.Dashboard.Watching;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;

namespace Walrus.Dashboard.Views;

/// <summary>Governed parameters and their changes in words.</summary>
public static class Rules
{
    /// <summary>Those that have an effect, with their values.</summary>
    public static IEnumerable<(string Name, string Value)> Of(LedgerFacts ledger)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return from parameter in ledger.Parameters
               where parameter.Bounds.Parameter != GovernedParameter.ChallengeLanes
               select (NameOf(parameter.Bounds.Parameter), ValueOf(parameter.Bounds.Parameter, parameter.Value));
    }

    /// <summary>Describes a proposed change.</summary>
    public static string Describe(GovernedChange change) => change switch
    {
        GovernedChange.SetParameter set => $"{NameOf(set.Parameter)}: {ValueOf(set.Parameter, set.Value)}",
        GovernedChange.Activate activate => $"Feature {activate.Feature} is switched on",
        _ => throw new ArgumentException($"Unknown kind of change: {change?.GetType().Name}.", nameof(change)),
    };

    private static string NameOf(GovernedParameter parameter) => parameter switch
    {
        GovernedParameter.SyncTimeoutPermille => "Moving shards may be forced to end after",
        GovernedParameter.OldShardEpochs => "Nodes keep shards that they lost for up to",
        GovernedParameter.ProposalTimeLockEpochs => "Adopted changes wait for at least",
        GovernedParameter.ChallengeStartPermille => "Storage challenges begin at",
        GovernedParameter.ChallengeEndPermille => "Storage challenges end at",
        GovernedParameter.ChallengeWindows => "Samples in a challenge, at most",
        GovernedParameter.ChallengePenaltyFrost => "Fine for each shard that a failing node cannot prove",
        GovernedParameter.ChallengeSkewMillis => "Clocks may be off by",
        GovernedParameter.ChallengeCommitMicros => "Time to answer, for each shard and sample",
        GovernedParameter.ChallengeRounds => "Rounds of a challenge, at most",
        GovernedParameter.CommitteeOrdering => "The ledger is ordered by",
        GovernedParameter.ClockOffsetMillis => "Ledger time is ahead of the clocks by",
        _ => parameter.ToString(),
    };

    private static string ValueOf(GovernedParameter parameter, ulong value) => parameter switch
    {
        GovernedParameter.SyncTimeoutPermille => $"{value / 10.0:0.#} % of an epoch",
        GovernedParameter.ChallengeStartPermille or GovernedParameter.ChallengeEndPermille => $"{value / 10.0:0.#} % of the epoch",
        GovernedParameter.OldShardEpochs or GovernedParameter.ProposalTimeLockEpochs => Words.Count((long)value, "epoch"),
        GovernedParameter.ChallengePenaltyFrost => value == 0 ? "none" : Words.Wal(value),
        GovernedParameter.ChallengeSkewMillis or GovernedParameter.ClockOffsetMillis => $"{Words.Number((long)value)} ms",
        GovernedParameter.CommitteeOrdering => value == 0 ? "one operator" : "the committee",
        GovernedParameter.ChallengeCommitMicros => $"{Words.Number((long)value)} µs",
        GovernedParameter.ChallengeRounds => value == 0 ? "none are held" : Words.Number((long)value),
        _ => Words.Number((long)value),
    };
}
