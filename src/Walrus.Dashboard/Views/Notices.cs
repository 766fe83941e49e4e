using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Committees;

namespace Walrus.Dashboard.Views;

/// <summary>A condition that needs the operator's attention.</summary>
/// <param name="Level">The severity.</param>
/// <param name="Text">A description of the condition and its consequences.</param>
/// <param name="Link">A link to the page with details.</param>
public sealed record Notice(Level Level, string Text, string Link);

/// <summary>Finds the conditions that need the operator's attention.</summary>
internal static class Notices
{
    private const double NearlySold = 0.9;
    private const string TransferTimedOut =
        "The shard transfer has timed out. Nodes that have not confirmed their shards are blocking the epoch.";
    private static readonly TimeSpan Late = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RecentErrors = TimeSpan.FromMinutes(5);

    /// <summary>Returns all notices, the most severe first.</summary>
    public static IReadOnlyList<Notice> Of(NetworkMoment moment)
    {
        ArgumentNullException.ThrowIfNull(moment);
        return
        [
            .. OfNetwork(moment)
                .Concat(OfConsensus(moment))
                .Concat(moment.Ledger.Current.Members.OrderBy(member => moment.Ledger.NameOf(member.Node), NaturalOrder.Comparer)
                    .SelectMany(member => OfMember(moment, member)))
                .Concat(ListShutOut(moment.Ledger).Select(node => OfStanding(moment.Ledger, node.Node.Id)!))
                .OrderByDescending(static notice => notice.Level),
        ];
    }

    /// <summary>Returns the link to a node's page.</summary>
    public static string LinkOf(ObjectId node) => $"nodes/{node}";

    /// <summary>Returns the notices for one member, such as that it is down, is repairing blobs, or may lose its rewards.</summary>
    public static IEnumerable<Notice> OfMember(NetworkMoment moment, CommitteeMember member)
    {
        ArgumentNullException.ThrowIfNull(moment);
        ArgumentNullException.ThrowIfNull(member);
        LedgerFacts ledger = moment.Ledger;
        (string name, string link) = (ledger.NameOf(member.Node), LinkOf(member.Node));
        NodeSign? sign = moment.SignOf(member.Node);
        if (sign is { Answers: false })
            yield return Warn($"is down, with {Words.Count(member.Weight, "shard")}.");
        if (sign is { IsUp: true, Problems: [_, ..] })
            yield return Warn($"counts as failed: {NodeHandicaps.Describe(sign.Problems)}.");
        if (sign is { Answers: true, IsUp: false })
            yield return Warn($"cannot serve its {Words.Count(member.Weight, "shard")}: {NodeHandicaps.Describe(sign.Problems)}.");
        else if (sign?.Report is { Backlog: > 0 } report)
            yield return new(Level.Notice, $"{name} is repairing {Words.Count(report.Backlog, "blob")}.", link);
        else if (sign is { IncompleteShards: > 0 })
            yield return new(Level.Notice, $"{name} lacks data in {Words.Count(sign.IncompleteShards, "shard")}.", link);
        if (sign?.Scrub is { Damaged: > 0 } scrub)
        {
            string entries = Words.Count(scrub.Damaged, "damaged entry", "damaged entries");
            string repair = sign is { Report.Backlog: 0, IncompleteShards: 0 } ? ", and has nothing left to repair" : "";
            yield return Warn($"found {entries} in its last scrub{repair}. Check its disk.");
        }

        FailedProofBody? proof = moment.FindFailedProof(member.Node);
        if (proof is { IsRepaired: true })
            yield return new(Level.Notice, $"{name} failed its storage proof in epoch {proof.Epoch}, but has been repaired since.", link);
        else if (proof is not null)
            yield return Warn($"failed its storage proof in epoch {proof.Epoch}: {proof.GetCause().Describe()}.");
        if (OfStanding(ledger, member.Node) is { } standing)
            yield return standing;
        else if (ledger.Challenge.Failing.Contains(member.Node) && proof is not { IsRepaired: true })
            yield return OfLastFailure(moment, member);
        if (LacksAnswers(ledger, member) && proof is not { IsRepaired: true })
            yield return Warn($"has not answered this epoch's storage challenge. {DescribeLoss(moment)}");

        Notice Warn(string predicate) => new(Level.Warning, $"{name} {predicate}", link);
    }

    /// <summary>Returns a notice if the node is about to lose its shards or has none. Otherwise returns null.</summary>
    internal static Notice? OfStanding(LedgerFacts ledger, ObjectId node) =>
        ledger.Standings.GetValueOrDefault(node) is { } standing && standing.Describe() is { } text
            ? new Notice(standing.IsAtFault ? Level.Warning : Level.Notice, $"{ledger.NameOf(node)} {text}", LinkOf(node))
            : null;

    internal static Level LevelOf(DiskBody disk) => disk switch
    {
        _ when disk.IsOut() => Level.Alarm,
        { State: DiskBody.Emptying or DiskBody.Empty } or { State: DiskBody.Ok, Rebuild: not null } => Level.Notice,
        { State: DiskBody.Ok, DamagedRecords: 0 } => Level.Good,
        _ => Level.Warning,
    };

    internal static Notice OfProblem(ProblemKind kind) =>
        new(Level.Warning, $"{kind.Title.InPresent()}. {kind.Risk.Describe()} See the server log for the cause.", "status");

    /// <summary>Lists the nodes that still have stake, but have lost their shards through their own fault.</summary>
    private static IEnumerable<NodeFacts> ListShutOut(LedgerFacts ledger) => ledger.Nodes.Values
        .Where(node => node.Stake > 0 && ledger.Standings.GetValueOrDefault(node.Node.Id) is { IsAtFault: true, IsMember: false })
        .OrderBy(static node => node.Name, NaturalOrder.Comparer);

    private static Notice OfLastFailure(NetworkMoment moment, CommitteeMember member)
    {
        LedgerFacts ledger = moment.Ledger;
        uint epoch = ledger.Status.Epoch.Value;
        string failed = $"{ledger.NameOf(member.Node)} failed the storage challenge of epoch {epoch - 1}";
        NodeProof? proof = ChallengeView.Of(moment, epoch)?.Nodes.FirstOrDefault(node => node.Node == member.Node);
        if (proof is { IsFailing: false } && moment.FindFailedProof(member.Node) is null)
            return new Notice(Level.Notice, $"{failed}, but has passed this epoch's so far.", LinkOf(member.Node));
        string threat = ledger.KeepsShards
            ? "its shards move if the others can take them safely"
            : $"it loses its shards when epoch {epoch + 2} begins";
        string text = moment.FindFailedProof(member.Node) is null
            ? $"{failed}. If it fails this epoch's too, {threat}."
            : $"If {ledger.NameOf(member.Node)} also fails in epoch {epoch}, {threat}.";
        return new Notice(Level.Warning, text, LinkOf(member.Node));
    }

    private static string DescribeLoss(NetworkMoment moment) =>
        moment.Ledger.Schedule is { } schedule && moment.Now < Words.At(schedule.PauseMs(schedule.Rounds - 1))
            ? "It loses its rewards unless it answers in the next round."
            : "No round is left.";

    private static bool LacksAnswers(LedgerFacts ledger, CommitteeMember member) =>
        ledger.Round is null && ledger.Challenge.Rounds.Any(static round => round.Opening is not null)
        && !ledger.Challenge.Answered.ContainsKey(member.Node);

    private static IEnumerable<Notice> OfConsensus(NetworkMoment moment)
    {
        if (moment.Consensus is not { } consensus)
            yield break;
        if (consensus.FewestToHalt == 1)
            yield return new(Level.Warning, "One node alone can halt the ledger: it holds a third of the shards or more.", "consensus");
        foreach (DoubleVoteBody vote in consensus.DoubleVotes.Where(vote => vote.Epoch + 1 >= moment.Ledger.Status.Epoch.Value))
            yield return new(Level.Warning, $"{vote.Name} voted twice. Two processes share its key, or it is faulty.", "consensus");
    }

    private static IEnumerable<Notice> OfNetwork(NetworkMoment moment)
    {
        LedgerFacts ledger = moment.Ledger;
        if (moment.Trouble is { } trouble)
            yield return new(Level.Alarm, trouble, "epochs");
        foreach ((string condition, DiskBody disk) in moment.TroubledDisks)
            yield return new(LevelOf(disk), $"{condition}.", "status");
        foreach (ProblemKind kind in OutlookView.ListProblems(moment).Where(kind => !IsShownByDisks(kind) && !IsShownByNodes(kind)))
            yield return OfProblem(kind);
        if (ledger.SyncTimeoutMs is { } timeout && moment.Now > Words.At(timeout))
            yield return new(Level.Alarm, TransferTimedOut, "epochs");
        if (ledger.Status.EndMs is { } end && moment.Now > Words.At(end) + Late)
            yield return Warn($"Epoch {ledger.Status.Epoch.Value + 1} is {Words.Span(moment.Now - Words.At(end))} late.");
        ulong used = ledger.Buckets[0].UsedCapacity - Math.Min(moment.ReusableBytes, ledger.Buckets[0].UsedCapacity);
        if (used > NearlySold * ledger.Capacity)
            yield return Warn($"{Words.Percent(used, ledger.Capacity)} of the capacity is used. Raise the nodes' capacity, or add nodes.");
        if (moment.CountErrors(RecentErrors) is > 0 and long errors)
            yield return Warn($"{Words.Count(errors, "request")} failed with a server error in the last 5 minutes.", "status");
        if (ledger.NoChallenges is { } reason)
            yield return new(Level.Notice, reason, "challenges");
        if (ledger.Next is null)
            yield return new(Level.Warning, "No committee can be chosen for the next epoch: no node has stake.", "epochs");

        bool IsShownByDisks(ProblemKind kind) => moment.TroubledDisks.Any(static entry => entry.Disk.Rebuild is null)
            && (kind == Problems.NodeDisk || kind.IsDiskState);

        bool IsShownByNodes(ProblemKind kind) => kind == Problems.NodeIdle && ListShutOut(ledger).Any();

        static Notice Warn(string text, string link = "epochs") => new(Level.Warning, text, link);
    }
}
