using Walrus.Client.Health;
using Walrus.Client.Json;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>
/// Decides when an incident has begun or ended for the receiver. It compares what is wrong now with the book, so a missed look loses
/// nothing. Waiting is measured on a steady clock, from the first look of this instance. It uses no files and no clock.
/// </summary>
internal sealed class NoticeRules(NoticeBook book, NoticeTimes times)
{
    // The timeline treats crashes of several processes within a minute as one.
    private const ulong SlackMs = 60_000;

    // An older event may have been sent, and then dropped from the book.
    private const ulong RecentMs = 3_600_000;

    private readonly Dictionary<string, Presence> _presences = [];
    private Dictionary<(string Id, ulong? EndMs), TimeSpan> _absences = [];
    private TimeSpan? _lastLook;

    /// <summary>For how long an incident without a notice has been seen in total, and when it was last seen.</summary>
    private sealed record Presence(TimeSpan Total, TimeSpan SeenAt);

    /// <summary>Marks the events that have already happened as sent. A server does this when it first gets a URL.</summary>
    public void SkipHistory(ClusterIncidents incidents, ulong nowMs) => NoteEvents(incidents, nowMs, isHistory: true);

    /// <param name="now">The time on a steady clock.</param>
    /// <param name="nowMs">The time on the network's clock, by which incidents are dated.</param>
    public void Look(ClusterIncidents incidents, TimeSpan now, ulong nowMs)
    {
        NoteEvents(incidents, nowMs, isHistory: false);
        NoteEnds(incidents, now, nowMs);
        NoteBeginnings(incidents, now);
        _lastLook = now;
    }

    private static bool IsSameEvent(IncidentBody known, IncidentBody seen) =>
        known.Problem == seen.Problem && known.StartMs <= seen.EndMs + SlackMs && seen.StartMs <= known.EndMs + SlackMs;

    private static bool IsDiskGone(IncidentBody incident) =>
        incident.GetKind() == Problems.DiskFailed || incident.GetKind() == Problems.DiskMissing;

    private void NoteEvents(ClusterIncidents incidents, ulong nowMs, bool isHistory)
    {
        foreach (IncidentBody incident in incidents.Causes.Where(static incident => Problems.Get(incident.Problem).IsEvent))
        {
            // A restore may be hours older than the start, and a rebuilt data folder has no book, as if the URL were new.
            bool isNewRestore = _lastLook is null && incidents.IsNewRestore(incident);
            bool isRecent = isNewRestore || incident.EndMs + RecentMs >= nowMs;
            if (isRecent && !book.Notices.Any(notice => IsSameEvent(notice.First, incident)))
                book.Begin(incidents.KeyOf(incident), incident, isHistory: isHistory && !isNewRestore);
        }
    }

    /// <summary>Adds up the time for which each incident lasts, so that one that keeps coming and going is told too.</summary>
    private void NoteBeginnings(ClusterIncidents incidents, TimeSpan now)
    {
        foreach (string forgotten in _presences.Keys.Where(key => now - _presences[key].SeenAt > times.Calm).ToList())
            _presences.Remove(forgotten);
        foreach (IncidentBody incident in incidents.Causes.Where(static incident => incident.IsOngoing()))
        {
            string key = incidents.KeyOf(incident);
            if (Array.Find(book.Notices, notice => notice.Key == key && notice.IsOpen()) is { } open)
            {
                if (IsDiskGone(incident) && !IsDiskGone(open.First))
                    book.Replace(open, incident);
                continue;
            }

            Presence before = _presences.GetValueOrDefault(key) ?? new(TimeSpan.Zero, now);
            TimeSpan total = before.SeenAt == _lastLook ? before.Total + (now - before.SeenAt) : before.Total;
            _presences[key] = new Presence(total, now);
            if (total < times.Settle)
                continue;
            _presences.Remove(key);
            book.Begin(key, incident, IsRepeat(key, incident));
        }
    }

    private bool IsRepeat(string key, IncidentBody incident) =>
        book.Notices.Any(notice => notice.Key == key && incident.StartMs <= notice.Last?.EndMs + (ulong)times.Calm.TotalMilliseconds);

    private void NoteEnds(ClusterIncidents incidents, TimeSpan now, ulong nowMs)
    {
        Dictionary<(string, ulong?), TimeSpan> absences = [];
        foreach (NoticeBody notice in book.Notices.Where(static notice => notice.IsOpen()))
        {
            if (incidents.IsOngoing(notice) || incidents.MayBeHidden(notice.First.GetKind()))
                continue;

            // A later end starts the wait again, because the incident has come and gone between two looks.
            IncidentBody? end = incidents.FindEnd(notice);
            TimeSpan since = _absences.GetValueOrDefault((notice.Id, end?.EndMs), now);
            absences[(notice.Id, end?.EndMs)] = since;
            if (now - since >= FindWait(incidents, notice, end))
                book.End(notice, end ?? notice.First with { EndMs = nowMs }, isAbandoned: end is null);
        }

        _absences = absences;
    }

    /// <summary>Returns for how long an incident must stay away before its end is told.</summary>
    private TimeSpan FindWait(ClusterIncidents incidents, NoticeBody notice, IncidentBody? end)
    {
        if (end is null)
            return times.Patience;
        TimeSpan usual = notice.IsRepeat ? times.Calm : times.Settle;

        // A process knows the state of its disks at once. It needs a while to find its other problems again.
        bool mayComeBack = end.Nodes is null && incidents.HasEndedAtRestart(end);
        return mayComeBack ? usual + times.WarmUp + Problems.Get(end.Problem).Grace : usual;
    }
}
