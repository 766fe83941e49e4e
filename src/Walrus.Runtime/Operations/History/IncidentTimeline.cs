using Walrus.Client.Health;
using Walrus.Client.Json;

namespace Walrus.Runtime.Operations.History;

/// <summary>
/// Combines the incidents of a cluster's processes. What several have seen is listed once, and consequences are listed under their cause.
/// </summary>
internal static class IncidentTimeline
{
    // Processes notice the same failure at different times, because they probe periodically and then wait for a grace period.
    private const ulong SlackMs = 60_000;

    public static IncidentBody[] Of(IReadOnlyList<ProcessStatusBody> processes)
    {
        IEnumerable<IncidentBody> reported =
            from process in processes
            from incident in process.Incidents ?? []
            select incident with { Processes = processes.Count > 1 ? [process.Name] : null };
        List<IncidentBody> all =
        [
            .. reported.GroupBy(static incident => (incident.GetTopic(), incident.Subject, FindPlace(incident))).SelectMany(Merge)
                .Select(static incident => incident with { Title = IncidentWords.Describe(incident) })
                .OrderBy(static incident => incident.StartMs),
        ];
        return [.. Sort(Fold(all))];
    }

    public static IEnumerable<IncidentBody> Sort(IEnumerable<IncidentBody> incidents) =>
        incidents.OrderByDescending(static incident => (incident.IsOngoing(), incident.StartMs));

    /// <summary>Returns copies without the reasons, which name hosts and folders.</summary>
    public static IncidentBody[] WithoutReasons(this IEnumerable<IncidentBody> incidents) =>
        [.. incidents.Select(static incident => incident with { Reason = null })];

    // Every process numbers its own disks.
    private static string? FindPlace(IncidentBody incident) => incident.Nodes is null ? null : incident.Processes?[0];

    private static List<IncidentBody> Merge(IEnumerable<IncidentBody> same)
    {
        List<IncidentBody> merged = [];
        foreach (IncidentBody next in same.OrderBy(static incident => incident.StartMs))
        {
            if (merged is not [.., var last] || next.StartMs > last.EndMs + SlackMs)
            {
                merged.Add(next);
                continue;
            }

            // A gateway sees only a node's failed proof. The node's own process also knows that it was then expelled.
            bool isLaterStage = next.Problem != last.Problem && (next.EndMs ?? ulong.MaxValue) > (last.EndMs ?? ulong.MaxValue);
            merged[^1] = (isLaterStage ? next : last) with
            {
                StartMs = last.StartMs,
                FirstEpoch = last.FirstEpoch,
                EndMs = last.EndMs is { } first && next.EndMs is { } second ? Math.Max(first, second) : null,
                LastEpoch = Math.Max(last.LastEpoch, next.LastEpoch),
                Count = Math.Max(last.Count, next.Count),
                Stages = isLaterStage ? CombineStages(next, last) : CombineStages(last, next),
                Processes = last.Processes?.Union(next.Processes ?? []).ToArray(),
            };
        }

        return merged;
    }

    // Each process has its own times for pauses and for the end.
    private static IncidentStageBody[]? CombineStages(IncidentBody shown, IncidentBody other) =>
        IncidentStageBody.Combine(other.Stages?.Where(static stage => stage.IsOfLedger()).ToArray(), shown.Stages);

    private static IEnumerable<IncidentBody> Fold(List<IncidentBody> all)
    {
        IncidentBody[] outages = [.. all.Where(static incident => incident.Nodes is not null || incident.GetKind().IsOutage)];
        IncidentBody[] causes = Array.FindAll(outages, outage => !outages.Any(other => Explains(other, outage)));
        ILookup<IncidentBody?, IncidentBody> byCause = all.ToLookup(incident => Array.Find(causes, cause => Explains(cause, incident)));
        return from incident in byCause[null]
               let titles = byCause[incident].Select(static effect => effect.Title!).Distinct().ToArray()
               select titles is [] ? incident : incident with { Consequences = titles };
    }

    /// <summary>Returns whether one incident follows from another. One that outlasts its cause stands alone, with its own times.</summary>
    private static bool Explains(IncidentBody cause, IncidentBody effect)
    {
        bool isRelated = effect.GetKind().FollowsFrom switch
        {
            Outage.OfAnyNode => true,
            Outage.OfItsNode => effect is { Nodes: null, Subject: { } node } && cause.Concerns(node),
            _ => false,
        };
        bool isDuring = effect.StartMs + SlackMs >= cause.StartMs && !(effect.StartMs > cause.EndMs);
        return isRelated && isDuring && cause.Problem != effect.Problem && (cause.IsOngoing() || effect.EndMs <= cause.EndMs + SlackMs);
    }
}
