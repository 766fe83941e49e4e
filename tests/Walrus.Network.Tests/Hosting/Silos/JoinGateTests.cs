using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Hosting.Silos;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class JoinGateTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly TaskCompletionSource _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HealthRegistry _health;

    // This socket refuses connections until the test calls Listen.
    private readonly Socket _peer = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public JoinGateTests()
    {
        _health = new HealthRegistry(
            TimeProvider.System, _services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
        _peer.Bind(new IPEndPoint(IPAddress.Loopback, 0));
    }

    private SiloAddress Peer => SiloAddress.New((IPEndPoint)_peer.LocalEndPoint!, 1);

    public void Dispose()
    {
        _peer.Dispose();
        _services.Dispose();
    }

    [Fact]
    public async Task A_process_serves_reads_and_reports_an_unreachable_member_until_it_can_connect()
    {
        Task joining = JoinAsync("127.0.0.2", heartbeat: static () => DateTime.UtcNow);
        await _serving.Task;
        ActiveProblem problem = Assert.Single(_health.Check());
        Assert.Equal("cluster_not_joined", problem.Problem.Name);
        Assert.Contains($"{Peer.Endpoint}", problem.Reason, StringComparison.Ordinal);
        Assert.False(joining.IsCompleted);

        _peer.Listen();
        await joining;
        Assert.Empty(_health.Check());
    }

    [Fact]
    public async Task Joining_does_not_wait_for_a_member_with_a_stale_heartbeat()
    {
        await JoinAsync("127.0.0.2", heartbeat: static () => DateTime.UnixEpoch);
        Assert.False(_serving.Task.IsCompleted);
    }

    [Fact]
    public async Task Joining_does_not_wait_for_a_process_that_exited_on_the_same_machine()
    {
        await JoinAsync("127.0.0.1", heartbeat: static () => DateTime.UtcNow);
        Assert.False(_serving.Task.IsCompleted);
    }

    private Task JoinAsync(string address, Func<DateTime> heartbeat)
    {
        MembersInMemory table = new(Peer) { Heartbeat = heartbeat };
        LocalSilo self = new(SiloAddress.New(IPAddress.Parse(address), 1, 1));
        JoinGate gate = new(table, self, _health, TimeProvider.System, _ => Task.FromResult(_serving.TrySetResult()));
        return gate.WaitAsync(TestContext.Current.CancellationToken);
    }
}
