using System.Net;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Prevents a process from joining while it cannot reach a running member. The members would declare it dead, so it would keep exiting and
/// restarting for the duration of the partition. While it waits, its storage nodes serve reads. <c>beforeWait</c> is called once if the
/// process has to wait. In a cluster with key files, the process then announces its key in the <c>roster</c>.
/// </summary>
internal sealed class JoinGate(
    IMembershipTable table, ILocalSiloDetails self, HealthRegistry health, TimeProvider time, Func<CancellationToken, Task> beforeWait,
    SiloRoster? roster = null) : ILifecycleParticipant<ISiloLifecycle>
{
    // Members write a heartbeat to the table every five seconds. A member that stopped doing so is gone, and Orleans removes it when this
    // process joins.
    public static readonly TimeSpan HeartbeatLimit = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<SiloAddress, (DateTime Written, DateTime Seen)> _heartbeats = [];

    public static string Describe(MembershipEntry member) => $"{member.HostName} ({member.SiloAddress.Endpoint})";

    /// <summary>Runs before Orleans opens the table, because Orleans then calls every member and waits for unresponsive ones.</summary>
    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(JoinGate),
        ServiceLifecycleStage.RuntimeGrainServices - 1,
        async cancellationToken =>
        {
            await table.InitializeMembershipTableAsync(tryInitTableVersion: true, cancellationToken);
            await WaitAsync(cancellationToken);
            if (roster is not null)
                await roster.AnnounceAsync(cancellationToken);
        });

    internal async Task WaitAsync(CancellationToken cancellationToken)
    {
        string? obstacle = await FindObstacleAsync(cancellationToken);
        if (obstacle is null)
            return;
        health.Report(Problems.ClusterNotJoined, obstacle);
        await beforeWait(cancellationToken);
        while (obstacle is not null)
        {
            await Task.Delay(Pause, time, cancellationToken);
            obstacle = await FindObstacleAsync(cancellationToken);
            health.Report(Problems.ClusterNotJoined, obstacle);
        }
    }

    private async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        MembershipTableData members;
        try
        {
            members = await table.ReadAllAsync(CancellationToken.None).WaitAsync(cancellationToken);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            return $"This process is waiting to join its cluster, because it cannot read the membership table: {ex.Message}";
        }

        MembershipEntry[] peers = [.. members.Members.Select(static row => row.Item1).Where(IsRunningElsewhere)];
        PortState[] ports = await Task.WhenAll(peers.Select(peer => SiloPort.ProbeAsync(peer.SiloAddress, time, cancellationToken)));
        string[] unreachable = [.. peers.Where((_, index) => ports[index] != PortState.Open).Select(Describe)];
        return unreachable.Length == 0
            ? null
            : $"This process is waiting to join its cluster, because it cannot reach {string.Join(", ", unreachable)}. Check the network.";
    }

    /// <summary>
    /// Returns whether a member is running on another machine. A member on this machine cannot be cut off by the network, so it has exited
    /// if it does not respond.
    /// </summary>
    private bool IsRunningElsewhere(MembershipEntry member)
    {
        IPAddress address = member.SiloAddress.Endpoint.Address;
        if (member.Status != SiloStatus.Active || address.Equals(self.SiloAddress.Endpoint.Address))
            return false;
        // Only the first heartbeat is judged by its timestamp, because the other machine's clock may be wrong.
        DateTime now = time.GetUtcNow().UtcDateTime, written = member.IAmAliveTime;
        if (!_heartbeats.TryGetValue(member.SiloAddress, out (DateTime Written, DateTime Seen) last))
            _heartbeats[member.SiloAddress] = last = (written, written < now ? written : now);
        else if (last.Written != written)
            _heartbeats[member.SiloAddress] = last = (written, now);
        return now - last.Seen < HeartbeatLimit;
    }
}
