using System.Collections.Immutable;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Challenges;

namespace Walrus.Dashboard.Views;

/// <summary>A storage challenge with its rounds, each node's result, and the disputes.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Level">The severity of the challenge's current or final result.</param>
/// <param name="Sentence">A description of the result.</param>
/// <param name="Rounds">The past and upcoming rounds.</param>
/// <param name="Nodes">Each node's result, ordered by name.</param>
/// <param name="Disputes">The disputes between nodes.</param>
/// <param name="TranscriptAt">The time when the transcript will be available, or null if that time is unknown or has passed.</param>
internal sealed record ChallengeView(
    uint Epoch, Level Level, string Sentence, ImmutableArray<RoundView> Rounds,
    ImmutableArray<NodeProof> Nodes, DisputeMatrix Disputes, DateTimeOffset? TranscriptAt)
{
    private const string TooFew = "Too few nodes took part, so the challenge was not held. Nothing was proven, and no node is penalized.";

    /// <summary>Whether the challenge's epoch has ended.</summary>
    public bool IsPast { get; private init; }

    /// <summary>Describes how unproven shards affect a node's rewards. After an outage, the ledger pays for them anyway.</summary>
    internal string Consequence { get; private init; } = "";

    /// <summary>Whether a round was opened, so that there is something to verify.</summary>
    public bool WasOpened => Rounds.Any(static round => round.Story.Opening is not null);

    /// <summary>Returns an epoch's challenge, or null if there is no information about it.</summary>
    public static ChallengeView? Of(NetworkMoment moment, uint epoch)
    {
        ArgumentNullException.ThrowIfNull(moment);
        LedgerFacts ledger = moment.Ledger;
        bool isNow = epoch == ledger.Status.Epoch.Value;
        if (moment.History.FindChallenge(epoch) is not { } story)
        {
            if (!isNow)
                return null;
            story = new ChallengeStory(epoch);
        }

        ImmutableArray<RoundView> rounds = isNow && ledger.Schedule is { } schedule
            ? RoundsOf(moment, schedule, story)
            : [.. story.Rounds.Select(round => new RoundView(round, Pause: null, IsRunning: false, MembersOf(moment, story)))];
        ImmutableArray<NodeProof> nodes = NodeProof.All(moment, story, isNow);
        (Level level, string sentence) = story.Settled is { } settled
            ? Judge(settled.Applied, nodes)
            : isNow ? Describe(moment, rounds, nodes) : (Level.Unknown, "The epoch ended without a result.");
        return new ChallengeView(
            epoch, level, sentence, rounds, nodes, DisputeMatrix.Of(ledger, story), isNow ? TimeOfTranscript(moment) : null)
        {
            IsPast = !isNow,
            Consequence = story.Settled switch { null => "so far", { Applied: true } => "not paid", _ => "paid anyway" },
        };
    }

    private static int MembersOf(NetworkMoment moment, ChallengeStory story) =>
        story.Settled?.Members.Length ?? moment.Ledger.Current.Members.Count;

    /// <summary>Returns the past and running rounds, plus the next round if any member has not answered yet.</summary>
    private static ImmutableArray<RoundView> RoundsOf(NetworkMoment moment, ChallengeSchedule schedule, ChallengeStory story)
    {
        RoundView[] all = [.. Enumerable.Range(0, schedule.Rounds).Select(number => RoundView.Of(moment, schedule, story, number))];
        bool isNeeded = moment.Ledger.Eligible > 0 && moment.Ledger.Challenge.Answered.Count < moment.Ledger.Current.Members.Count;
        return
        [
            .. all.Where(static round => round.WasHeld || round.IsRunning),
            .. all.Where(round => isNeeded && round.Pause > moment.Now).Take(1),
        ];
    }

    private static DateTimeOffset? TimeOfTranscript(NetworkMoment moment) =>
        moment.Ledger.Schedule is { } schedule && Words.At(schedule.EndMs) is var end && end > moment.Now ? end : null;

    private static (Level Level, string Sentence) Judge(bool applied, ImmutableArray<NodeProof> nodes)
    {
        int shards = nodes.Sum(static node => node.Shards), proven = nodes.Sum(static node => node.Proven);
        if (!applied && nodes.All(static node => node.HasAnswered != true))
            return (Level.Alarm, TooFew);
        if (!applied)
            return (
                Level.Alarm,
                $"Only {proven} of {shards} shards were proven. That points to an outage rather than cheating, so no node was penalized.");
        return proven == shards
            ? (Level.Good, $"All {nodes.Length} nodes passed.")
            : (Level.Warning, $"{proven} of {shards} shards were proven. The others earned nothing.");
    }

    private static (Level Level, string Sentence) Describe(
        NetworkMoment moment, ImmutableArray<RoundView> rounds, ImmutableArray<NodeProof> nodes)
    {
        LedgerFacts ledger = moment.Ledger;
        if (ledger.NoChallenges is { } reason)
            return (Level.Notice, reason);
        if (ledger.Schedule is null)
            return (Level.Unknown, "The challenge will be scheduled once the shards have moved.");
        if (rounds.FirstOrDefault(static round => round.IsRunning) is { } running)
            return (Level.Notice, $"Round {running.Number} is running: the nodes are proving that they still have their data.");
        RoundView? next = rounds.FirstOrDefault(round => round.Pause > moment.Now);
        if (!ledger.Challenge.Answered.IsEmpty)
            return DescribeAnswers(ledger, nodes, hasNextRound: next is not null);
        return next is not null ? (Level.Unknown, $"The next round begins in {Words.Span(next.Pause!.Value - moment.Now)}.")
            : ledger.Eligible > 0 ? (Level.Alarm, TooFew)
            : (Level.Unknown, "No blobs are eligible. Only blobs stored before the next committee is chosen count.");
    }

    private static (Level Level, string Sentence) DescribeAnswers(LedgerFacts ledger, ImmutableArray<NodeProof> nodes, bool hasNextRound)
    {
        string share = $"{ledger.Challenge.Answered.Count} of {Words.Count(nodes.Length, "node")} answered";
        string[] failed = [.. from node in nodes where node.Reason is not null && (node.HasAnswered == true || !hasNextRound)
                              select $"{node.Name} ({node.Reason})"];
        return failed is [_, ..] ? (Level.Warning, $"{share}. {Words.List(failed)} failed.")
            : !ledger.Challenge.Disputes.IsEmpty ? (Level.Warning, $"{share}. Some answers are disputed.")
            : ledger.Challenge.Answered.Count < nodes.Length ? (Level.Notice, $"{share}. The others can answer in the next round.")
            : (Level.Good, $"{share}, with no disputes.");
    }
}

/// <summary>A round of a storage challenge.</summary>
/// <param name="Story">The round's events.</param>
/// <param name="Pause">The time when reads pause, or null for past epochs.</param>
/// <param name="IsRunning">Whether the round is in progress.</param>
/// <param name="Members">The number of nodes that may participate.</param>
public sealed record RoundView(RoundStory Story, DateTimeOffset? Pause, bool IsRunning, int Members)
{
    /// <summary>The one-based round number.</summary>
    public int Number => Story.Number + 1;

    /// <summary>Whether the round has any events.</summary>
    public bool WasHeld => !Story.Nonces.IsEmpty || Story.Opening is not null;

    internal static RoundView Of(NetworkMoment moment, ChallengeSchedule schedule, ChallengeStory story, int number) => new(
        story.Rounds.FirstOrDefault(round => round.Number == number) ?? new RoundStory((byte)number),
        Words.At(schedule.PauseMs(number)), moment.Ledger.Round?.Number == number, moment.Ledger.Current.Members.Count);
}
