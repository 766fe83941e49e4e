using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.StorageNodes;
using Walrus.Hosting.Nodes;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Network.Tests.Hosting.Nodes;

public sealed class NodeReadinessTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().AddLogging().BuildServiceProvider();
    private readonly NodeReadiness _readiness;
    private ShardStatusSummary _shards = new(Owned: 3, Unknown: 0, Ready: 3, InTransfer: 0, InRecovery: 0, ReadOnly: 0);

    public NodeReadinessTests()
    {
        HealthRegistry health = new(_time, _services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
        _readiness = new NodeReadiness(_ => Task.FromResult(_shards), health, waitsToJoin: static () => false, _time);
    }

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task A_healthy_node_is_ready_20_seconds_after_its_start()
    {
        Assert.Equal(503, await ProbeAfterAsync(seconds: 19));
        Assert.Equal(200, await ProbeAfterAsync(seconds: 1));
    }

    [Fact]
    public async Task After_a_fault_the_20_seconds_begin_at_the_first_successful_probe()
    {
        _shards = _shards with { Ready = 2 };
        Assert.Equal(503, await ProbeAfterAsync(seconds: 60));

        _shards = _shards with { Ready = 3 };
        Assert.Equal(503, await ProbeAfterAsync(seconds: 60));
        Assert.Equal(503, await ProbeAfterAsync(seconds: 19));
        Assert.Equal(200, await ProbeAfterAsync(seconds: 1));
    }

    private async Task<int> ProbeAfterAsync(int seconds)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        DefaultHttpContext http = new() { RequestServices = _services };
        await _readiness.RespondAsync(http);
        return http.Response.StatusCode;
    }
}
