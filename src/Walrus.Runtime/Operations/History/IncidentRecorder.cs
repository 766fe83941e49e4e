using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.History;

/// <summary>Keeps this process's incidents up to date, and saves them. It is not thread-safe.</summary>
internal sealed class IncidentRecorder(
    IncidentLog log, IncidentSources sources, IncidentFile file, HistoryFolder folder, HealthRegistry registry, ProofBook proofs,
    LedgerReplica replica, NetworkClock clock)
{
    // The file is also saved while nothing changes, so that the next start can tell about when a crash happened.
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMinutes(1);

    private HashSet<string> _rebuilding = [];
    private Dictionary<string, FailedProofBody> _savedRepairs = [];
    private ulong? _restoreMs;
    private long? _savedAt;
    private bool _hasBegun;

    /// <summary>The date and the outcome of the last recovery of the cluster's database. Any thread may set this.</summary>
    public RecoveryEvent? Recovery { get; set; }

    private uint Epoch => replica.Read(static machine => machine.Epoch.Value);

    /// <summary>Compares the problems with the ongoing incidents. This does not write to the file.</summary>
    public void Observe()
    {
        (ulong nowMs, uint epoch) = (clock.GetUnixMilliseconds(), Epoch);
        if (!_hasBegun)
            Begin(nowMs, epoch);
        if (Recovery is { } recovery && recovery.TimeMs > (_restoreMs ?? 0))
        {
            (_restoreMs, _savedAt) = (recovery.TimeMs, null);
            log.Add(new IncidentBody(Problems.DatabaseRecovered.Name, Subject: null, recovery.TimeMs, recovery.TimeMs, epoch, epoch)
            {
                Details = recovery.Outcome,
            });
        }

        List<IncidentBody> present = sources.List(nowMs, epoch);
        HashSet<string> rebuilding = ListRebuilding(present);
        foreach (string node in _rebuilding.Except(rebuilding))
            proofs.NoteRebuild(node, replica.Read(machine => proofs.Find(machine, node)));
        _rebuilding = rebuilding;
        if (log.Update(present, nowMs, epoch, sources.Finish) || !proofs.Repairs.All(_savedRepairs.Contains))
            _savedAt = null;
    }

    /// <summary>Saves the incidents if they have changed, or if a minute has passed. Returns whether it did.</summary>
    /// <exception cref="IOException">The file cannot be written. The next attempt is made at the next change, or in a minute.</exception>
    public bool SaveIfDue()
    {
        bool isDue = _savedAt is not { } savedAt || clock.Underlying.GetElapsedTime(savedAt) >= Heartbeat;
        if (isDue)
            Save(isStopped: false);
        return isDue;
    }

    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Save(bool isStopped)
    {
        if (!_hasBegun)
            return;
        (_savedAt, _savedRepairs) = (clock.Underlying.GetTimestamp(), new(proofs.Repairs));
        file.Save(new SavedIncidents(log.List(), clock.GetUnixMilliseconds(), Epoch, isStopped, _restoreMs, _savedRepairs));
    }

    private void Begin(ulong nowMs, uint epoch)
    {
        _hasBegun = true;
        SavedIncidents? saved = file.Load();
        if (saved is not null)
        {
            log.Load(saved.Incidents, nowMs);
            string problem = saved.IsStopped ? Problems.ServerStopped.Name : Problems.ServerCrashed.Name;
            (ulong seenMs, uint seenEpoch) = (Math.Min(saved.SeenMs, nowMs), Math.Min(saved.SeenEpoch, epoch));
            log.Add(new IncidentBody(problem, Subject: null, seenMs, nowMs, seenEpoch, epoch));
            _rebuilding = ListRebuilding(saved.Incidents);
            foreach ((string node, FailedProofBody failure) in saved.Repairs)
                proofs.Repairs.TryAdd(node, failure);
        }

        _restoreMs = saved?.RestoreMs;
        if ((ulong?)folder.LastRestore?.ToUnixTimeMilliseconds() is { } restoreMs && restoreMs > (_restoreMs ?? 0))
        {
            // The restored ledger may go through the same epochs again, with other results.
            proofs.Repairs.Clear();
            _restoreMs = restoreMs;
            log.Add(new IncidentBody(Problems.Restored.Name, Subject: null, restoreMs, restoreMs, epoch, epoch));
        }

        // Without a check, the problems that have outlasted the restart would seem to be over.
        registry.Check();
    }

    private static HashSet<string> ListRebuilding(IEnumerable<IncidentBody> incidents) =>
    [
        .. from incident in incidents
           where incident is { EndMs: null, Nodes: null, Subject: not null } && incident.Problem == Problems.NodeRebuilding.Name
           select incident.Subject!,
    ];
}

/// <param name="Outcome">What was lost, in words that anyone may read.</param>
internal sealed record RecoveryEvent(ulong TimeMs, string Outcome);
