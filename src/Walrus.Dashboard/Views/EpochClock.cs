using System.Collections.Immutable;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Challenges;

namespace Walrus.Dashboard.Views;

/// <summary>The stages of an epoch.</summary>
public enum StageKind
{
    /// <summary>Stake and votes still count for the next epoch.</summary>
    Voting,

    /// <summary>The next committee has been chosen and is preparing.</summary>
    Chosen,

    /// <summary>Nodes prove that they still have the data that they are paid to store.</summary>
    Challenge,

    /// <summary>The nodes' answers can still be disputed, until the epoch ends.</summary>
    Closing,
}

/// <summary>A stage of an epoch.</summary>
/// <param name="Kind">The kind of stage.</param>
/// <param name="Title">A short title.</param>
/// <param name="Meaning">A one-sentence description.</param>
/// <param name="From">The start of the stage, as a fraction of the epoch from 0 to 1.</param>
/// <param name="To">The end of the stage, as a fraction of the epoch.</param>
/// <param name="Begins">The time when the stage starts.</param>
public sealed record EpochStage(StageKind Kind, string Title, string Meaning, double From, double To, DateTimeOffset Begins);

/// <summary>The epoch's progress and its upcoming steps.</summary>
/// <param name="Epoch">The epoch number.</param>
/// <param name="Title">A short title for the current activity.</param>
/// <param name="Meaning">A one-sentence description of the current activity.</param>
/// <param name="Stages">The epoch's stages. This is empty while shards are moving, because the epoch's clock has not started.</param>
/// <param name="Fraction">The fraction of the epoch that has passed, from 0 to 1.</param>
/// <param name="Ends">The time when the epoch ends, or null while shards are moving.</param>
/// <param name="Left">The time until the epoch ends.</param>
/// <param name="Next">The upcoming steps, in order.</param>
public sealed record EpochClock(
    uint Epoch, string Title, string Meaning, ImmutableArray<EpochStage> Stages, double Fraction,
    DateTimeOffset? Ends, TimeSpan? Left, ImmutableArray<Coming> Next)
{
    private const double Half = 0.5;

    /// <summary>The start of each storage challenge round, as a fraction of the epoch from 0 to 1.</summary>
    public ImmutableArray<double> Rounds { get; init; } = [];

    /// <summary>The current stage, or null while shards are moving.</summary>
    public EpochStage? Stage => Stages.LastOrDefault(stage => stage.From <= Fraction);

    /// <summary>Computes the epoch's progress at the given moment.</summary>
    public static EpochClock Of(NetworkMoment moment)
    {
        ArgumentNullException.ThrowIfNull(moment);
        LedgerFacts ledger = moment.Ledger;
        uint epoch = ledger.Status.Epoch.Value;
        if (ledger.Status is not { StartMs: { } startMs, EndMs: { } endMs })
            return Moving(ledger, epoch);
        DateTimeOffset start = Words.At(startMs), end = Words.At(endMs);
        ImmutableArray<EpochStage> stages = StagesOf(ledger, start, end);
        double fraction = Math.Clamp((moment.Now - start) / (end - start), 0, 1);
        EpochStage stage = stages.Last(item => item.From <= fraction);
        (string title, string meaning) = Describe(ledger, stage, fraction);
        return new EpochClock(epoch, title, meaning, stages, fraction, end, end - moment.Now, Coming.Of(ledger, stages, moment.Now, end))
        {
            Rounds = ledger.Schedule is { } schedule
                ? [.. Enumerable.Range(0, schedule.Rounds).Select(round => (Words.At(schedule.PauseMs(round)) - start) / (end - start))]
                : [],
        };
    }

    private static EpochClock Moving(LedgerFacts ledger, uint epoch)
    {
        int done = ledger.Status.Phase.SyncedWeight;
        string[] missing =
        [
            .. ledger.Current.Members.Where(member => ledger.Nodes[member.Node].Node.LastSyncDone < ledger.Status.Epoch)
                .Select(member => ledger.NameOf(member.Node)).Order(NaturalOrder.Comparer),
        ];
        string meaning = $"{done} of {ledger.Genesis.Shards} shards are confirmed by their new nodes. Waiting for {Words.List(missing)}.";
        string duration = Words.Span(TimeSpan.FromMilliseconds(ledger.Genesis.EpochDurationMs));
        Coming next = new(
            $"The clock of epoch {epoch} starts", $"It starts once two thirds of the shards are confirmed, and runs for {duration}.",
            At: null);
        return new EpochClock(epoch, "Moving shards", meaning, [], (double)done / ledger.Genesis.Shards, Ends: null, Left: null, [next]);
    }

    private static (string Title, string Meaning) Describe(LedgerFacts ledger, EpochStage stage, double fraction)
    {
        if (fraction >= 1)
            return ("Changing epoch", "This epoch is over, and the next one is about to start.");
        if (ledger.Round is not { } round)
            return (stage.Title, stage.Meaning);
        string answered = $"{ledger.Challenge.Answered.Count} of {Words.Count(ledger.Current.Members.Count, "node")} answered";
        string progress = round.Opening is null ? "drawing the seed" : answered;
        return ($"Storage challenge, round {round.Number + 1}", $"Nodes are proving that they still have their data: {progress}.");
    }

    private static ImmutableArray<EpochStage> StagesOf(LedgerFacts ledger, DateTimeOffset start, DateTimeOffset end)
    {
        uint next = ledger.Status.Epoch.Value + 1;
        List<EpochStage> stages =
        [
            Make(StageKind.Voting, "Voting", $"Stake and votes decide who stores your data in epoch {next}.", 0),
            Make(StageKind.Chosen, "Next committee chosen", $"The nodes of epoch {next} are known, and can prepare.", Half),
        ];
        if (ledger.Schedule is { } schedule)
        {
            stages.Add(Make(StageKind.Challenge, "Storage challenge", ChallengeMeaning(schedule), At(schedule.PauseMs(0))));
            stages.Add(
                Make(StageKind.Closing, "Closing", "Challenges are over. Rewards are paid when the epoch ends.", At(schedule.EndMs)));
        }

        return [.. stages.Select((stage, i) => stage with { To = i + 1 < stages.Count ? stages[i + 1].From : 1 })];

        double At(ulong milliseconds) => (Words.At(milliseconds) - start) / (end - start);
        EpochStage Make(StageKind kind, string title, string meaning, double from) =>
            new(kind, title, meaning, from, 1, start + from * (end - start));
    }

    private static string ChallengeMeaning(ChallengeSchedule schedule) =>
        $"Nodes prove that they still have their data, in up to {Words.Count(schedule.Rounds, "round")}.";
}
