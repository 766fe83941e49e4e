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
/// Whether the storage nodes of the committee answer this gateway. Each scrape starts a probe, and the next scrape reports it:
/// without scrapes, nothing is sent.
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
    private Task _round = Task.CompletedTask;
    private long? _started;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        meters.Create(WalrusTelemetry.Name).CreateObservableGauge(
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
                _round = Task.Run(AskAllAsync, CancellationToken.None);
            }
        }

        return _answers;
    }

    private async Task AskAllAsync()
    {
        // Probes are not worth tracing.
        using IDisposable quiet = SuppressInstrumentationScope.Begin();
        using CancellationTokenSource limit = new(ProbeTimeout, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _stopping.Token);
        Measurement<int>[] answers = await Task.WhenAll(committees.Current.Members.Select(async member =>
            new Measurement<int>(
                await AnswersAsync(member, either.Token) ? 1 : 0, new KeyValuePair<string, object?>("node", member.Name))));
        if (!_stopping.IsCancellationRequested)
            _answers = answers;
    }

    private async Task<bool> AnswersAsync(CommitteeMember member, CancellationToken cancellationToken)
    {
        try
        {
            await clients.For(member).GetHealthAsync(detailed: false, cancellationToken);
            _outages.Answered(member.Name);
            return true;
        }
        // Whatever the cause, a node without a valid answer counts as down.
        catch (Exception failure)
        {
            if (!_stopping.IsCancellationRequested)
                _outages.Failed(member.Name, failure);
            return false;
        }
    }
}
