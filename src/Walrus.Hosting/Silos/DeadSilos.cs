using System.Net;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Declares a process dead if it has definitely exited (interfaces 7.4). A running machine refuses connections to a port without a
/// listener, which never happens for a process that is merely slow. Unresponsive machines are left to Orleans' slower probes. A firewall
/// also refuses connections, so two machines must agree if the cluster has that many.
/// </summary>
internal sealed partial class DeadSilos(
    IClusterMembershipService membership, IMembershipTable table, ILocalSiloDetails self, HealthRegistry health, TimeProvider time,
    ILogger<DeadSilos> logger) : IJob, IDisposable
{
    /// <summary>The number of successors in the address ring that each process monitors, and so the number that may fail at once.</summary>
    private const int Watched = 3;
    private const int RefusalsForDeath = 3;

    /// <summary>How long a suspicion remains valid. This is the same duration that Orleans uses.</summary>
    private static readonly TimeSpan SuspicionLife = TimeSpan.FromMinutes(2);

    private readonly Dictionary<SiloAddress, int> _refusals = [];
    private readonly HashSet<SiloAddress> _fallen = [];
    private readonly Dictionary<SiloAddress, SiloPort> _ports = [];
    private SiloAddress[] _silent = [];

    public JobOptions Options { get; } = new("peer_probes") { NeedsLedger = false, MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// Treats every failure as an outage, because each membership provider has its own exceptions. <see cref="MembershipMonitor"/>
    /// reports them.
    /// </summary>
    public bool IsOutage(Exception failure) => true;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await ProbeAsync(cancellationToken);
        return StepResult.Done;
    }

    public void Dispose() => Watch([]);

    private void Watch(IReadOnlyList<SiloAddress> silos)
    {
        foreach (SiloAddress gone in _ports.Keys.Except(silos).ToList())
        {
            _ports[gone].Dispose();
            _ports.Remove(gone);
            _refusals.Remove(gone);
        }

        foreach (SiloAddress added in silos.Where(silo => !_ports.ContainsKey(silo)))
            _ports[added] = new SiloPort(added.Endpoint, time);
    }

    private async Task ProbeAsync(CancellationToken stop)
    {
        IReadOnlyList<SiloAddress> next = Successors(
            self.SiloAddress,
            membership.CurrentSnapshot.Members.Values.Where(static member => member.Status == SiloStatus.Active)
                .Select(static member => member.SiloAddress),
            Watched);
        Watch(next);
        PortState[] ports = await Task.WhenAll(next.Select(silo => _ports[silo].ProbeAsync(stop)));
        RecordSilent([.. next.Where((_, index) => ports[index] == PortState.Silent)]);
        foreach ((SiloAddress silo, PortState port) in next.Zip(ports))
        {
            int count = port == PortState.Refused ? _refusals.GetValueOrDefault(silo) + 1 : 0;
            _refusals[silo] = count;
            if (count < RefusalsForDeath || !await IsWitnessedAsync(silo, stop))
                continue;
            if (_fallen.Add(silo))
                Log.Fallen(logger, silo.Endpoint);
            await membership.TryKill(silo);
            // If TryKill failed temporarily, it is retried after the next series of refusals.
            _refusals[silo] = 0;
        }
    }

    private void RecordSilent(SiloAddress[] silent)
    {
        foreach (SiloAddress removed in _silent.Where(silo => membership.CurrentSnapshot.GetSiloStatus(silo) == SiloStatus.Dead))
        {
            if (_fallen.Add(removed))
                Log.Removed(logger, removed.Endpoint);
        }

        _silent = silent;
        string peers = string.Join(", ", silent.Select(static silo => silo.Endpoint));
        string reason = $"No response from the cluster's processes at {peers}. Check the network.";
        health.Report(Problems.PeerUnreachable, silent.Length == 0 ? null : reason);
        // This process may be the disconnected one. It may hold the journal's lock, so it must soon learn whether it was declared dead.
        if (silent.Length > 0)
            membership.Refresh().AsTask().Ignore();
    }

    /// <summary>
    /// Returns whether another machine also suspects the silo, or no other machine exists. Otherwise, records this process's suspicion in
    /// the membership table, as Orleans does. Suspicions count once per machine, because its processes share a firewall.
    /// </summary>
    private async Task<bool> IsWitnessedAsync(SiloAddress silo, CancellationToken stop)
    {
        MembershipTableData members = await table.ReadAllAsync(stop);
        if (members.Members.FirstOrDefault(row => row.Item1.SiloAddress.Equals(silo)) is not (MembershipEntry entry, string etag)
            || entry.Status == SiloStatus.Dead)
            return false;
        IEnumerable<SiloAddress> active =
            members.Members.Where(static row => row.Item1.Status == SiloStatus.Active).Select(static row => row.Item1.SiloAddress);
        if (!active.Any(other => !other.Equals(silo) && !IsHere(other)))
            return true;
        DateTime now = time.GetUtcNow().UtcDateTime;
        SiloAddress[] suspectors = [.. (entry.SuspectTimes ?? []).Where(suspicion => suspicion.Item2 > now - SuspicionLife)
            .Select(static suspicion => suspicion.Item1)];
        if (suspectors.Length == 0)
        {
            entry.AddSuspector(self.SiloAddress, now);
            await table.UpdateRowAsync(entry, etag, members.Version.Next(), stop);
        }

        return suspectors.Any(suspector => !IsHere(suspector));
    }

    private bool IsHere(SiloAddress silo) => silo.Endpoint.Address.Equals(self.SiloAddress.Endpoint.Address);

    /// <summary>
    /// Returns up to <paramref name="count"/> silos that follow <paramref name="self"/> in the ring. The ring is ordered by port first,
    /// because silos with the same port are on different machines.
    /// </summary>
    internal static IReadOnlyList<SiloAddress> Successors(SiloAddress self, IEnumerable<SiloAddress> silos, int count)
    {
        SiloAddress[] others = [.. silos.Where(silo => !silo.Equals(self)).Order(ByPort)];
        int first = Array.FindIndex(others, silo => ByPort.Compare(silo, self) > 0);
        return [.. others[Math.Max(first, 0)..].Concat(others[..Math.Max(first, 0)]).Take(count)];
    }

    private static readonly Comparer<SiloAddress> ByPort =
        Comparer<SiloAddress>.Create(
            static (a, b) => a.Endpoint.Port == b.Endpoint.Port ? a.CompareTo(b) : a.Endpoint.Port.CompareTo(b.Endpoint.Port));

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The process at {Address} has exited. The cluster continues without it.")]
        public static partial void Fallen(ILogger logger, IPEndPoint address);

        [LoggerMessage(2, LogLevel.Warning, "The process at {Address} stopped responding. The cluster continues without it.")]
        public static partial void Removed(ILogger logger, IPEndPoint address);
    }
}
