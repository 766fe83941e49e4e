using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Hosting.Silos;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class ReleaseGateTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly ClockWithoutProbeTimeout _time = new();
    private readonly PeerMetadata _metadata = new();
    private readonly HealthRegistry _health;

    // This socket refuses connections until the test calls Listen.
    private readonly Socket _peer = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReleaseGateTests()
    {
        _health = new HealthRegistry(_time, _services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
        _peer.Bind(new IPEndPoint(IPAddress.Loopback, 0));
    }

    private SiloAddress Peer => SiloAddress.New((IPEndPoint)_peer.LocalEndPoint!, 1);

    public void Dispose()
    {
        _peer.Dispose();
        _services.Dispose();
    }

    [Theory]
    [InlineData(ClusterRelease.MetadataKey, "1.5", "1.5")]
    [InlineData(NodePinned.MetadataKey, "node-0", "1.0")]
    public async Task A_member_older_than_the_previous_release_is_named_with_the_remedy(string key, string value, string release)
    {
        _metadata.State(key, value);

        ClusterException refusal = await Assert.ThrowsAsync<ClusterException>(() => PassAsync(new(Peer)));

        Assert.Contains($"({Peer.Endpoint}) runs release {release},", refusal.Problem, StringComparison.Ordinal);
        Assert.Equal("Stop all processes first, or upgrade all of them to 1.6 first.", refusal.Remedy);
    }

    [Fact]
    public async Task A_process_waits_and_says_why_until_a_running_member_has_stated_its_release()
    {
        _peer.Listen();
        Task passing = PassAsync(new(Peer) { Heartbeat = () => _time.GetUtcNow().UtcDateTime });
        DateTimeOffset later = _time.GetUtcNow() + (2 * JoinGate.HeartbeatLimit);

        await AdvanceUntilAsync("the wait is reported", () => _time.GetUtcNow() > later && _health.Check().Count > 0);
        Assert.Contains($"({Peer.Endpoint}) has not said which release", Assert.Single(_health.Check()).Reason, StringComparison.Ordinal);
        Assert.False(passing.IsCompleted);

        _metadata.State(ClusterRelease.MetadataKey, "1.6");
        await AdvanceUntilAsync("the process goes on", () => passing.IsCompleted);
        await passing;
        Assert.Empty(_health.Check());
    }

    [Fact]
    public async Task A_member_whose_port_another_program_has_taken_is_given_up_when_its_heartbeat_stands_still()
    {
        _peer.Listen();
        Task passing = PassAsync(new(Peer));

        await AdvanceUntilAsync("the process goes on", () => passing.IsCompleted);
        await passing;
    }

    [Fact]
    public Task A_member_that_has_exited_is_not_awaited() => PassAsync(new(Peer));

    [Fact]
    public async Task A_member_of_this_release_is_not_awaited()
    {
        _peer.Listen();
        await PassAsync(new(Peer) { SiloName = new SiloKey().AddTo(ReleaseGate.AddRelease("Silo_1")) });
    }

    private Task<TimeSpan> AdvanceUntilAsync(string what, Func<bool> holds) => Until(what, () =>
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        return holds();
    });

    private Task PassAsync(MembersInMemory table) =>
        new ReleaseGate(table, _metadata, new LocalSilo(SiloAddress.New(IPAddress.Loopback, 1, 1)), _health, _time)
            .PassAsync(TestContext.Current.CancellationToken);

    /// <summary>The probe of a port is real, so moving the clock must not time it out. The gate's pause is shorter.</summary>
    private sealed class ClockWithoutProbeTimeout : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime < TimeSpan.FromSeconds(1) ? dueTime : Timeout.InfiniteTimeSpan, period);
    }

    private sealed class PeerMetadata : ISiloMetadataCache
    {
        private volatile SiloMetadata _stated = SiloMetadata.Empty;

        public void State(string key, string value)
        {
            // Orleans has no public way to add entries to SiloMetadata, so use reflection.
            SiloMetadata stated = new();
            typeof(SiloMetadata).GetProperty(nameof(SiloMetadata.Metadata))!.SetValue(stated, stated.Metadata.Add(key, value));
            _stated = stated;
        }

        public SiloMetadata GetSiloMetadata(SiloAddress siloAddress) => _stated;
    }
}
