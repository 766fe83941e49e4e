using System.Globalization;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Dashboard.Views;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Stories;

/// <summary>Tells what happened to one node in one epoch.</summary>
internal sealed class NodeNarrator(NetworkView view, Membership membership, NodeView node, uint epoch)
{
    private bool IsNow => epoch == view.Clock.Epoch;

    /// <summary>Describes the node's incidents in the epoch, or returns null if it had none.</summary>
    public NodeStory? Tell()
    {
        Incident?[] candidates =
            [TellStart(), .. TellRecorded(), TellOutage(), TellChallenge(), TellExclusion(), IsNow ? TellProspect() : TellEnd()];
        Incident[] incidents = [.. candidates.OfType<Incident>()];
        if (incidents is [])
            return null;
        Level level = incidents.Max(static incident => incident.Level);
        string headline = incidents.Last(incident => incident.Level == level).Headline;
        string details = string.Join(' ', incidents.Select(static incident => incident.Details));
        return new NodeStory(node.Id, node.Name, level, headline, details, level == Level.Warning ? Advise() : null);
    }

    private static Level LevelOf(Exclusion? cause) => cause is Exclusion.Absent or Exclusion.Expelled ? Level.Warning : Level.Notice;

    private static string Because(Exclusion? cause) => cause switch
    {
        null => "",
        Exclusion.Absent => ", because it had stopped confirming its shards",
        Exclusion.LowStake => ", because its stake was too small for a shard",
        _ => $", because {CommitteeStanding.Explain(cause.Value)}",
    };

    /// <summary>Returns whether the node was a member in an epoch, or null if that epoch's committee is not known.</summary>
    private bool? WasMember(uint number) => membership.Find(number)?.Contains(node.Id);

    private Incident? TellStart()
    {
        if (WasMember(epoch - 1) is not { } wasMember || wasMember == WasMember(epoch))
            return null;
        if (!wasMember)
        {
            string verb = node.Records.Any(record => record.Epoch < epoch) ? "returned to" : "joined";
            return new Incident(Level.Good, $"{verb} the committee", "It got shards when this epoch began.");
        }

        Exclusion? cause = membership.FindCause(node.Id, epoch - 1);
        return new Incident(LevelOf(cause), "left the committee", $"It lost its shards when this epoch began{Because(cause)}.");
    }

    /// <summary>Tells of the node's outages and disks from the timeline, because its present state says nothing about the past.</summary>
    private IEnumerable<Incident> TellRecorded() =>
        from recorded in ListRecorded()
        where !(IsNow && recorded is { EndMs: null, Nodes: null })
        orderby recorded.StartMs
        let headline = recorded.Nodes is null ? "had an outage" : "had trouble with a disk"
        select new Incident(Level.Notice, headline, IncidentWords.Tell(recorded, time => FormatTime(time, recorded.StartMs)));

    private IEnumerable<IncidentBody> ListRecorded() => view.Moment.Incidents
        .Where(recorded => recorded.Touches(epoch) && recorded.Concerns(node.Name))
        .Where(static recorded => recorded.Nodes is not null || recorded.GetKind().IsOutage
            || recorded.GetKind() == Problems.NodeRebuilding);

    /// <summary>Leaves out the date only if the incident began today. Otherwise an end without one would read as the start's day.</summary>
    private string FormatTime(ulong milliseconds, ulong startMs)
    {
        bool beganToday = Words.At(startMs).UtcDateTime.Date == view.Moment.Now.UtcDateTime.Date;
        return Words.At(milliseconds).UtcDateTime.ToString(beganToday ? "HH:mm" : "HH:mm 'on' d MMM", CultureInfo.InvariantCulture);
    }

    private Incident? TellOutage() => node.Sign switch
    {
        _ when !IsNow => null,
        { Answers: false } => new Incident(Level.Warning, "is down", "It does not respond."),
        { IsUp: false } => new Incident(Level.Warning, "counts as failed", $"It cannot serve its shards ({node.State})."),
        _ => null,
    };

    private Incident? TellChallenge()
    {
        // Report only final results. A challenge has no final result while it is running, or if the ledger discarded it after an outage.
        bool isJudged = IsNow ? view.Moment.Ledger.Round is null : view.Moment.History.Find(epoch)?.Challenge is { Applied: true };
        if (!isJudged || view.ChallengeOf(epoch) is not { } challenge || (IsNow && !challenge.WasOpened))
            return null;
        if (challenge.Nodes.FirstOrDefault(result => result.Node == node.Id) is not { Reason: { } reason } proof)
            return null;

        string shards = $"{proof.Proven} of its {Words.Count(proof.Shards, "shard")}";
        string result = proof.Lost is { } lost
            ? $"It proved {shards} ({reason}), and lost {Words.Wal(lost)}."
            : $"So far it has proved {shards} ({reason}).";
        if (node.Facts.Node.Repair is { } repair && repair.Since.Value <= epoch && epoch <= repair.Last.Value)
            return new Incident(Level.Notice, "declared a repair", $"{result} A declared repair does not count as a failure.");
        string headline = !proof.IsFailing ? "did not prove all its shards"
            : IsNow ? "has not passed the storage challenge"
            : "failed the storage challenge";
        return new Incident(Level.Warning, headline, result);
    }

    private Incident? TellExclusion() => membership.FindExclusion(node.Id, epoch) switch
    {
        // Do not report an exclusion for a node that is leaving the committee anyway.
        _ when WasMember(epoch + 1) == false => null,
        Exclusion.Expelled => new Incident(
            Level.Warning, "failed the storage challenge again", $"It had also failed in epoch {epoch - 1}, so {DescribeExclusion()}."),
        Exclusion.Absent => new Incident(
            Level.Warning, "became absent", $"It did not confirm its shards for two epochs in a row, so {DescribeExclusion()}."),
        _ => null,
    };

    private string DescribeExclusion() => WasMember(epoch + 2) == true
        ? $"the ledger excluded it from the next selection. It nevertheless keeps its shards in epoch {epoch + 2}"
        : $"the ledger excluded it from the committee of epoch {epoch + 2}";

    private Incident? TellEnd()
    {
        if (WasMember(epoch) != true || WasMember(epoch + 1) != false)
            return null;
        Exclusion? cause = membership.FindCause(node.Id, epoch);
        string headline = cause == Exclusion.Expelled ? "was expelled" : "left when this epoch ended";
        return new Incident(LevelOf(cause), headline, $"It lost its shards when epoch {epoch + 1} began{Because(cause)}.");
    }

    private Incident? TellProspect()
    {
        if (node is { Shards: 0, NextShards: > 0 })
        {
            string verb = view.Moment.Ledger.IsNextChosen ? "gets" : "is expected to get";
            return new Incident(Level.Good, $"joins in epoch {epoch + 1}", $"It {verb} {Words.Count(node.NextShards, "shard")}.");
        }

        return node.Standing is { IsMember: true } standing && standing.Describe() is { } prospect
            ? new Incident(LevelOf(standing.Exclusion), standing.IsKept ? "keeps its shards, unpaid" : "is leaving", $"It {prospect}")
            : null;
    }

    /// <summary>
    /// Returns advice based on the node's current state. The epoch being described may be in the past, and the node may have been repaired
    /// since then.
    /// </summary>
    private string Advise()
    {
        if (view.Moment.TroubledDisks.FirstOrDefault(entry => entry.Disk.Nodes.Contains(node.Name)).Trouble is { } trouble)
            return $"{trouble}. Follow the advice at the top of this page.";
        if (node.Sign is not { Answers: false } && view.Moment.AdviseOnProof(node.Id) is { } remedy)
            return view.Moment.FindFailedProof(node.Id)!.IsRepaired ? node.Advice ?? $"Nothing. {remedy}" : remedy;
        if (node.Advice is { } advice)
            return advice;
        if (node.Standing is { Exclusion: Exclusion.Retired })
            return "Nothing. It has been retired.";
        if (node.Sign is { Answers: false })
            return "It is down. Start it, or replace its machine with `walrus node replace`.";
        if (node.Shards == 0)
            return "Nothing. It is about to get shards again.";
        NodeRecord? last = node.Records.FirstOrDefault(static record => record.Outcome is not null);
        if (last is { Outcome.Unproven: [] } && last.Epoch > epoch)
            return $"Nothing. It passed the storage challenge of epoch {last.Epoch}.";
        return ListRecorded().Any(static recorded => !recorded.IsOngoing())
            ? "Nothing. The cause is over."
            : $"On the server, {FailedProofBody.FormatRehearsal(node.Name)} checks whether it would pass a challenge now.";
    }

    private sealed record Incident(Level Level, string Headline, string Details);
}
