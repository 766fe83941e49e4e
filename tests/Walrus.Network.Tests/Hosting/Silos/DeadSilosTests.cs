using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Hosting.Silos;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class DeadSilosTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact, Scenario]
    public async Task A_silo_that_refuses_connections_is_declared_dead_but_a_slow_silo_is_not()
    {
        // This listener never accepts or responds, like a process that is starved of CPU.
        using TcpListener slow = new(IPAddress.Loopback, 0);
        slow.Start();
        using TcpListener fallen = new(IPAddress.Loopback, 0);
        fallen.Start();
        (SiloAddress slowSilo, SiloAddress deadSilo) = (Silo(Port(slow)), Silo(Port(fallen)));
        fallen.Stop();
        Membership membership = new(slowSilo, deadSilo);
        using JobRunner watch = Watch(membership, new MembersInMemory(Silo(1), slowSilo, deadSilo));
        await watch.StartAsync(Test);
        Assert.Equal(deadSilo, await membership.Killed.WaitAsync(TimeSpan.FromSeconds(30), Test));
        await watch.StopAsync(Test);
        Assert.Equal([deadSilo], membership.All.Distinct());
    }

    /// <summary>Seen from a single machine, a firewall that rejects connections looks the same as a process that has exited.</summary>
    [Fact, Scenario]
    public async Task In_a_multi_machine_cluster_two_machines_must_agree_that_a_silo_is_dead()
    {
        SiloAddress refused = Silo(FreePorts.Take()), other = SiloAddress.New(IPAddress.Parse("127.0.0.2"), 1, 1), neighbour = Silo(2);
        MembersInMemory table = new(Silo(1), refused, other, neighbour);
        Membership membership = new(refused);
        using JobRunner watch = Watch(membership, table);
        await watch.StartAsync(Test);
        await table.Suspected.WaitAsync(TimeSpan.FromSeconds(30), Test);
        // A second suspicion from the same machine does not count, because that process is behind the same firewall.
        table.Suspect(refused, neighbour);
        int looks = table.Reads;
        await Until("the table is read three more times", () => table.Reads >= looks + 3);
        Assert.Empty(membership.All);
        table.Suspect(refused, other);
        Assert.Equal(refused, await membership.Killed.WaitAsync(TimeSpan.FromSeconds(30), Test));
        await watch.StopAsync(Test);
    }

    [Fact]
    public void Each_silo_monitors_its_successors_in_the_ring()
    {
        SiloAddress[] silos = [.. Enumerable.Range(1, 5).Select(Silo).Order()];
        Assert.Equal([silos[3], silos[4], silos[0]], DeadSilos.Successors(silos[2], silos, 3));
        Assert.Equal([silos[0], silos[1], silos[2]], DeadSilos.Successors(silos[4], silos, 3));
        Assert.Equal([silos[1]], DeadSilos.Successors(silos[0], silos[..2], 3));
        Assert.Empty(DeadSilos.Successors(silos[0], silos[..1], 3));
    }

    private static JobRunner Watch(Membership membership, MembersInMemory table)
    {
        IMeterFactory meters = new ServiceCollection().AddMetrics().BuildServiceProvider().GetRequiredService<IMeterFactory>();
        HealthRegistry health = new(TimeProvider.System, meters, NullLogger<HealthRegistry>.Instance);
        DeadSilos job = new(membership, table, new LocalSilo(Silo(1)), health, TimeProvider.System, NullLogger<DeadSilos>.Instance);
        return new JobRunner(job, new JobRegistry(health), health, TimeProvider.System, NullLogger.Instance);
    }

    private static int Port(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;

    private static SiloAddress Silo(int port) => SiloAddress.New(IPAddress.Loopback, port, 1);

    private sealed class Membership(params SiloAddress[] silos) : IClusterMembershipService
    {
        private readonly TaskCompletionSource<SiloAddress> _killed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<SiloAddress> Killed => _killed.Task;

        public List<SiloAddress> All { get; } = [];

        public ClusterMembershipSnapshot CurrentSnapshot { get; } = new(
            silos.ToImmutableDictionary(static silo => silo, static silo => new ClusterMember(silo, SiloStatus.Active, $"silo {silo}")),
            new MembershipVersion(1));

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

        public ValueTask Refresh(MembershipVersion minimumVersion = default, CancellationToken cancellationToken = default) =>
            ValueTask.CompletedTask;

        public Task<bool> TryKill(SiloAddress siloAddress)
        {
            All.Add(siloAddress);
            _killed.TrySetResult(siloAddress);
            return Task.FromResult(true);
        }
    }
}
