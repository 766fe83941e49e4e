using Walrus.Client.Health;
using Walrus.Client.Json;

namespace Walrus.Runtime.Operations.History;

/// <summary>
/// The incidents of one process. It compares what is wrong now with what was wrong before, merges repeats, and stays bounded. It uses no
/// files and no clock. Any thread may list the incidents, but only one may change them.
/// </summary>
internal sealed class IncidentLog
{
    public const int MaxIncidents = 200;

    private const ulong RepeatMs = 15 * 60_000;
    private const int MaxReasonLength = 500;

    private readonly List<IncidentBody> _incidents = [];

    // The incidents that a restart has ended. If one comes back, it has not happened again.
    private readonly HashSet<(string, string?)> _interrupted = [];
    private volatile IncidentBody[] _published = [];

    /// <summary>Returns the ongoing incidents, and then the others, newest first.</summary>
    public IncidentBody[] List() => _published;

    /// <summary>Takes over the incidents of an earlier run. Those that were ongoing end now, unless they are reported again.</summary>
    public void Load(IEnumerable<IncidentBody> saved, ulong nowMs)
    {
        foreach (IncidentBody incident in saved.OrderBy(static incident => incident.StartMs))
        {
            if (incident.IsOngoing())
                _interrupted.Add(KeyOf(incident));
            _incidents.Add(incident with { EndMs = incident.EndMs ?? Math.Max(nowMs, incident.StartMs) });
        }

        Publish();
    }

    /// <summary>Adds an incident that is already over, such as a restart.</summary>
    public void Add(IncidentBody incident)
    {
        Begin(incident);
        Publish();
    }

    /// <summary>Begins, continues and ends incidents. Returns whether one has begun, ended, or reached a new stage.</summary>
    /// <param name="present">What is wrong now, each as an incident that has just begun.</param>
    /// <param name="finish">Completes the description of an incident that has ended.</param>
    public bool Update(IReadOnlyList<IncidentBody> present, ulong nowMs, uint epoch, Func<IncidentBody, IncidentBody> finish)
    {
        if (present.Count == 0 && _published is [] or [{ EndMs: not null }, ..])
            return false;
        Dictionary<(string, string?), IncidentBody> unmatched = present.DistinctBy(KeyOf).ToDictionary(KeyOf);
        bool hasChanged = false;
        for (int i = 0; i < _incidents.Count; i++)
        {
            if (_incidents[i] is not { EndMs: null } known)
                continue;
            _incidents[i] = unmatched.Remove(KeyOf(known), out IncidentBody? now)
                ? Continue(known, now)
                : finish(known with { EndMs = Math.Max(nowMs, known.StartMs), LastEpoch = Math.Max(epoch, known.FirstEpoch) });
            hasChanged |= now is null || StageOf(_incidents[i]) != StageOf(known);
        }

        foreach (IncidentBody incident in unmatched.Values)
            Begin(incident);
        Publish();
        return hasChanged || unmatched.Count > 0;
    }

    private static (string, string?) KeyOf(IncidentBody incident) => (incident.GetTopic(), incident.Subject);

    private static (string, ulong?, IncidentStageBody?) StageOf(IncidentBody incident) =>
        (incident.Problem, incident.RebuildMs, incident.Stages?.LastOrDefault());

    /// <summary>Records when an incident ended and when it came back, so that two short outages do not read as a long one.</summary>
    private static IncidentBody Repeat(IncidentBody known, IncidentBody now)
    {
        ulong endMs = known.EndMs!.Value, startMs = Math.Max(now.StartMs, endMs);
        IncidentStageBody ended = new(IncidentStageBody.Ended, endMs, known.LastEpoch, "It ended.");
        IncidentStageBody repeated = new(IncidentStageBody.Repeated, startMs, now.FirstEpoch, "It began again.");
        return known with
        {
            Count = known.Count + 1,
            PausedMs = (known.PausedMs ?? 0) + startMs - endMs,
            Stages = IncidentStageBody.Combine([ended], [.. known.Stages ?? [], repeated]),
        };
    }

    private static IncidentBody Continue(IncidentBody known, IncidentBody now) => known with
    {
        Problem = now.RebuildMs is null ? now.Problem : known.Problem,
        EndMs = now.EndMs,
        LastEpoch = Math.Max(now.LastEpoch, known.FirstEpoch),
        Details = now.Details ?? (now.Problem == Problems.NodeIdle.Name ? known.Details : null),
        Stages = IncidentStageBody.Combine(known.Stages, now.Stages),
        Reason = Shorten(now.Reason) ?? known.Reason,
        RebuildMs = now.RebuildMs is null ? null : known.RebuildMs ?? now.RebuildMs,
    };

    private static string? Shorten(string? reason) => reason?.Length > MaxReasonLength ? $"{reason[..MaxReasonLength]}…" : reason;

    private void Begin(IncidentBody incident)
    {
        int last = _incidents.FindLastIndex(known => KeyOf(known) == KeyOf(incident));
        bool wasInterrupted = _interrupted.Remove(KeyOf(incident));
        if (last >= 0 && _incidents[last] is var known && known.StartMs <= incident.StartMs + RepeatMs
            && incident.StartMs <= known.EndMs + RepeatMs)
            _incidents[last] = Continue(wasInterrupted ? known : Repeat(known, incident), incident);
        else
            _incidents.Add(incident with { Reason = Shorten(incident.Reason) });
    }

    /// <summary>Drops the oldest incidents of the most frequent problem, so that one that keeps returning displaces no others.</summary>
    private void Publish()
    {
        while (_incidents.Count > MaxIncidents)
        {
            var frequent = _incidents.GroupBy(static incident => incident.Problem).MaxBy(static same => same.Count())!;
            _incidents.Remove(frequent.MinBy(static incident => (incident.IsOngoing(), incident.StartMs))!);
        }

        _published = [.. IncidentTimeline.Sort(_incidents)];
    }
}
