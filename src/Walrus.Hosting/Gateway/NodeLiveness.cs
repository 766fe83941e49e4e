using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Watching;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Hosting.Gateway;

/// <summary>
/// Measures whether the committee's storage nodes respond to this gateway and hold their data. Each metrics scrape starts a probe, whose
/// result the next scrape reports. No probes are sent without scrapes.
/// </summary>
internal sealed class NodeLiveness(
    CommitteeDirectory committees, StorageNodeClients clients, NetworkClock clock, IMeterFactory meters, ILogger<NodeLiveness> logger)
    : IHostedService, IDisposable
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly OutageLog _outages = new(logger);
    private readonly CancellationTokenSource _stopping = new();
    private volatile Measurement<int>[] _answers = [];
    private volatile Measurement<double>[] _held = [];
    private Task _round = Task.CompletedTask;
    private long? _started;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Meter meter = meters.Create(WalrusTelemetry.Name);
        meter.CreateObservableGauge<double>("walrus.shards.held", () => _held, "%", "Shards that are reachable and hold their data.");
        meter.CreateObservableGauge(
            "walrus.node.up", Measure, unit: null, "1 when the storage node responds to this gateway, 0 when it does not.");
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        Task round;
        lock (_lock)
            round = _round;
        await round;
    }

    public void Dispose() => _stopping.Dispose();

    private Measurement<int>[] Measure()
    {
        lock (_lock)
        {
            bool isRested = _started is not { } started || clock.Underlying.GetElapsedTime(started) >= Rest;
            if (_round.IsCompleted && isRested && !_stopping.IsCancellationRequested)
            {
                _started = clock.Underlying.GetTimestamp();
                _round = Task.Run(QueryAllAsync, CancellationToken.None);
            }
        }

        return _answers;
    }

    private async Task QueryAllAsync()
    {
        // Suppress tracing for probes.
        using IDisposable quiet = SuppressInstrumentationScope.Begin();
        using CancellationTokenSource limit = new(ProbeTimeout, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _stopping.Token);
        CommitteeSnapshot committee = committees.Current;
        int?[] held = await Task.WhenAll(committee.Members.Select(member => CountHeldAsync(member, either.Token)));
        if (_stopping.IsCancellationRequested)
            return;
        _answers = [.. committee.Members.Zip(held, IsUp)];
        _held = [new Measurement<double>(100.0 * held.Sum().GetValueOrDefault() / committee.Parameters.Shards)];

        static Measurement<int> IsUp(CommitteeMember member, int? shards) =>
            new(shards is null ? 0 : 1, new KeyValuePair<string, object?>("node", member.Name));
    }

    /// <summary>Counts the member's shards that hold their data. Returns null if the member does not respond.</summary>
    private async Task<int?> CountHeldAsync(CommitteeMember member, CancellationToken cancellationToken)
    {
        try
        {
            NodeHealth health = await clients.For(member).GetHealthAsync(detailed: false, cancellationToken);
            _outages.Answered(member.Name);
            return member.Weight - health.CountIncomplete(member.Weight);
        }
        // A node without a valid response counts as down, regardless of the cause.
        catch (Exception failure)
        {
            if (!_stopping.IsCancellationRequested)
                _outages.Failed(member.Name, failure);
            return null;
        }
    }
}
