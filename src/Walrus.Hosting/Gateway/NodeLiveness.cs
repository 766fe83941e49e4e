using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using Walrus.Client.Watching;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Hosting.Gateway;

/// <summary>
/// Exports metrics that show which of the committee's storage nodes respond to this gateway, and how many more may fail (the
/// <see cref="Margin"/>). This job probes the nodes only after the metrics are scraped, so each scrape reports the previous probe.
/// </summary>
internal sealed class NodeLiveness(NetworkSurvey survey, NetworkClock clock, IMeterFactory meters) : IWakingJob, IHostedService
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    private readonly WakeUpSignal _scrapes = new();
    private volatile SurveyResult? _latest;
    private volatile bool _isRequested;

    public JobOptions Options { get; } = new("node_liveness");

    public Task NextWakeUp() => _scrapes.Next();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Meter meter = meters.Create(WalrusTelemetry.Name);
        meter.CreateObservableGauge<double>(
            "walrus.shards.held", () => Measure(static margin => 100.0 * margin.Held / margin.Shards), "%",
            "Shards that are reachable and hold their data.");
        meter.CreateObservableGauge<double>(
            "walrus.margin.disks", () => Measure(static margin => margin.OfDisks().Reads), "{disk}",
            "Further disk failures that reads survive.");
        meter.CreateObservableGauge<double>(
            "walrus.margin.exhausted", () => Measure(static margin => margin.IsExhausted ? 1 : 0), unit: null,
            "1 when blobs are unreadable, or failures have left no margin for another, otherwise 0.");
        meter.CreateObservableGauge(
            "walrus.node.up", MeasureNodes, unit: null, "1 when the storage node responds to this gateway, 0 when it does not.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!_isRequested)
            return StepResult.Done;
        Task rest = Task.Delay(Rest, clock.Underlying, cancellationToken);
        // Suppress tracing for probes.
        using IDisposable quiet = SuppressInstrumentationScope.Begin();
        try
        {
            _latest = await survey.MeasureAsync(cancellationToken);
        }
        catch (Exception ex) when (ex is LedgerException or OperationCanceledException)
        {
            // No node has any stake, or the process is stopping. Clear the result, so that the missing metrics raise an alert.
            _latest = null;
        }

        _isRequested = false;
        return StepResult.Done with { Rest = rest };
    }

    private IEnumerable<Measurement<int>> MeasureNodes()
    {
        _isRequested = true;
        _scrapes.Raise();
        return from member in _latest?.Margin.Members ?? []
               where member.Shards > 0
               select new Measurement<int>(member.Responds ? 1 : 0, new KeyValuePair<string, object?>("node", member.Name));
    }

    /// <summary>
    /// Returns a metric's value from the latest probe of the nodes. Returns no value while this process catches up with the ledger, because
    /// the probed nodes may belong to a former committee.
    /// </summary>
    private Measurement<double>[] Measure(Func<Margin, double> value) =>
        _latest is { Status.Ledger.CatchingUpTo: null } latest ? [new Measurement<double>(value(latest.Margin))] : [];
}
