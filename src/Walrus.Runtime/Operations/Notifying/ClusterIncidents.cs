using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.History;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>The incidents that the responding processes report at one moment. None of them has its reason.</summary>
internal sealed class ClusterIncidents
{
    private readonly bool _isCluster;
    private readonly ILookup<string, IncidentBody> _reported;

    public ClusterIncidents(IReadOnlyList<ProcessStatusBody> processes, bool isCluster)
    {
        _isCluster = isCluster;
        IncidentBody[] reported =
        [
            .. from process in processes
               from incident in process.Incidents ?? []
               select incident with { Processes = [process.Name], Reason = null },
        ];
        _reported = reported.ToLookup(KeyOf);
        Restarts = Array.FindAll(reported, IsRestart);
        IncidentBody[] causes =
        [
            .. from incident in IncidentTimeline.Of(processes).WithoutReasons().Reverse()
               where IsWorthTelling(incident)
               select incident with { Processes = incident.Processes ?? [processes[0].Name] },
        ];
        IEnumerable<IncidentBody> ongoing = causes.Where(static incident => incident.IsOngoing());
        IEnumerable<IncidentBody> dangers =
            reported.Where(static incident => incident.IsOngoing() && incident.GetKind().Risk == Risk.LosesData);
        Causes = [.. causes, .. dangers.ExceptBy(ongoing.Select(KeyOf), KeyOf)];
    }

    /// <summary>The incidents that do not follow from another, and those that put data in danger whatever their cause.</summary>
    public IncidentBody[] Causes { get; }

    private IncidentBody[] Restarts { get; }

    /// <summary>
    /// Returns what the incidents of one problem and one subject have in common. Each process of a cluster numbers its own disks. A single
    /// server's name is left out, because a new container has a new one.
    /// </summary>
    public string KeyOf(IncidentBody incident) => incident.Nodes is null
        ? $"{incident.GetTopic()}/{incident.Subject}"
        : $"disk/{incident.Subject}/{(_isCluster ? incident.Processes?[0] : null)}";

    /// <summary>Returns whether any process still has the incident, even if only as the consequence of another.</summary>
    public bool IsOngoing(NoticeBody notice) => _reported[notice.Key].Any(static incident => incident.IsOngoing());

    /// <summary>Returns whether a problem may be absent only because a worse one has replaced it, or its check must wait.</summary>
    public bool MayBeHidden(ProblemKind kind) => _reported.SelectMany(static same => same).Any(other =>
        other.IsOngoing()
        && (other.GetKind().Replaces.Contains(kind) || (other.GetKind() == Problems.CatchingUp && kind.Basis != Basis.Process)));

    /// <summary>Returns whether this is a restore after which the server has started only once.</summary>
    public bool IsNewRestore(IncidentBody incident) =>
        incident.GetKind() == Problems.Restored && !Restarts.Any(restart => restart.StartMs > incident.StartMs);

    /// <summary>Returns the incident as it has ended, or null if no process that responds has seen its end.</summary>
    public IncidentBody? FindEnd(NoticeBody notice) =>
        _reported[notice.Key].Where(incident => incident.EndMs >= notice.First.StartMs).MaxBy(static incident => incident.EndMs);

    /// <summary>Returns whether an incident may have ended only because its process was restarted.</summary>
    public bool HasEndedAtRestart(IncidentBody ended) => Restarts.Any(restart =>
        restart.Processes![0] == ended.Processes![0] && restart.StartMs <= ended.EndMs && ended.EndMs <= restart.EndMs);

    private static bool IsRestart(IncidentBody incident) =>
        incident.Problem == Problems.ServerStopped.Name || incident.Problem == Problems.ServerCrashed.Name;

    // An operator stops a server on purpose, and a receiver that is back needs no message about its own outage.
    private static bool IsWorthTelling(IncidentBody incident) =>
        incident.Problem != Problems.ServerStopped.Name && incident.Problem != Problems.NotifyFailing.Name;
}
