using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Client.Health;
using Walrus.Ledger.Releases;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Refuses to join a cluster in which a process older than the previous release is running. It runs before the silo becomes active, so no
/// grain or job has used the shared database, and S3's catalog has not been migrated.
/// </summary>
/// <remarks>
/// Releases up to 1.6 state their release only in their silo metadata, which has to be awaited. Later ones begin their silo's name with it,
/// so an upgraded cluster waits for nothing.
/// </remarks>
internal sealed class ReleaseGate(
    IMembershipTable table, ISiloMetadataCache metadata, ILocalSiloDetails self, HealthRegistry health, TimeProvider time)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private const string NamePrefix = "walrus-release:";

    private static readonly Release Oldest = new(1, 6);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200), ReportDelay = TimeSpan.FromSeconds(5);

    // When this process first saw each member's latest heartbeat. The timestamps are not judged, because a clock may be wrong.
    private readonly Dictionary<SiloAddress, (DateTime Written, long Seen)> _heartbeats = [];

    public static void AddTo(ISiloBuilder silo)
    {
        silo.Services.AddOptions<SiloOptions>().PostConfigure(static options => options.SiloName = AddRelease(options.SiloName));
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ReleaseGate>();
    }

    public static string AddRelease(string? siloName) => $"{NamePrefix}{Release.Current}+{siloName}";

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReleaseGate), ServiceLifecycleStage.ApplicationServices, PassAsync);

    /// <exception cref="ClusterException">A running process is too old.</exception>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (await FindUnknownAsync(cancellationToken) is { } unknown)
        {
            if (time.GetElapsedTime(began) >= ReportDelay)
                health.Report(Problems.ClusterNotJoined, ExplainWait(unknown));
            await Task.Delay(Pause, time, cancellationToken);
        }

        health.Report(Problems.ClusterNotJoined, null);
    }

    private static string ExplainWait(MembershipEntry member) =>
        $"This process is waiting to join its cluster, because {JoinGate.Describe(member)} has not said which release it runs. "
        + "Check the network and the clocks, or stop that process.";

    private static ClusterException Refuse(MembershipEntry member, Release release) => new(
        $"The process at {JoinGate.Describe(member)} runs release {release}, and release {Release.Current} cannot share a cluster with it.",
        $"Stop all processes first, or upgrade all of them to {Oldest} first.");

    /// <summary>Returns a running member whose release is not known yet. Throws if one is known to be too old.</summary>
    private async Task<MembershipEntry?> FindUnknownAsync(CancellationToken cancellationToken)
    {
        MembershipTableData members = await table.ReadAllAsync(cancellationToken);
        MembershipEntry? unknown = null;
        foreach (MembershipEntry member in members.Members.Select(static row => row.Item1).Where(MayBeTooOld))
        {
            ImmutableDictionary<string, string> stated = metadata.GetSiloMetadata(member.SiloAddress).Metadata;
            if (stated.Count == 0)
                unknown ??= await IsRunningAsync(member, cancellationToken) ? member : null;
            else if (Release.Parse(stated.GetValueOrDefault(ClusterRelease.MetadataKey)) is var release && release < Oldest)
                throw Refuse(member, release);
        }

        return unknown;
    }

    private bool MayBeTooOld(MembershipEntry member) => member.Status != SiloStatus.Dead
        && !member.SiloAddress.Endpoint.Equals(self.SiloAddress.Endpoint)
        && member.SiloName?.StartsWith(NamePrefix, StringComparison.Ordinal) != true;

    /// <summary>A killed process leaves its row behind, and another program may have taken its port, so both signs are needed.</summary>
    private async Task<bool> IsRunningAsync(MembershipEntry member, CancellationToken cancellationToken)
    {
        if (!_heartbeats.TryGetValue(member.SiloAddress, out (DateTime Written, long Seen) last) || last.Written != member.IAmAliveTime)
            _heartbeats[member.SiloAddress] = last = (member.IAmAliveTime, time.GetTimestamp());
        return time.GetElapsedTime(last.Seen) < JoinGate.HeartbeatLimit
            && await SiloPort.ProbeAsync(member.SiloAddress, time, cancellationToken) == PortState.Open;
    }
}
