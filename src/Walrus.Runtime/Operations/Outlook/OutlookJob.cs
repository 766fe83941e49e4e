using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>Reads every source, adds forecasts from the history, and publishes the result.</summary>
internal sealed class OutlookJob(
    IEnumerable<IOutlookSource> sources, OutlookHistory history, OutlookRegistry registry, SpendingMeter spending, LedgerReplica replica,
    FallbackForecast fallback, NetworkClock clock) : IJob
{
    private static readonly TimeSpan SourceTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<IOutlookSource, OutlookEntry[]> _entries = [];

    // For each account's series, the balance that it would have if it had paid only for storage and fees.
    private readonly Dictionary<string, double> _balances = [];

    public JobOptions Options { get; } = new("outlook") { Problem = Problems.OutlookFailing, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(_entries.Count == 0 ? 0.5 : Math.Clamp(EpochSeconds, 1, 10));

    private double EpochSeconds => replica.Read(static machine => machine.Genesis.EpochDurationMs) / 1000.0;

    public bool IsOutage(Exception failure) => failure is AggregateException;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // Skip the forecast before the first committee, when prices and capacity are unknown, and while the replica is behind.
        if (replica.IsBehind || replica.Read(static machine => machine.Epoch.Value == 0))
            return StepResult.Done;

        List<Exception> failures = [];
        foreach (IOutlookSource source in sources)
        {
            try
            {
                _entries[source] = await ReadAsync(source, cancellationToken);
            }
            catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
            {
                // Keep this source's previous entries, and continue with the other sources.
                failures.Add(ex);
            }
        }

        registry.Publish(_entries.Values.SelectMany(static entries => entries));
        history.Save();
        return failures is [] ? StepResult.Done : throw new AggregateException("Part of the outlook is outdated.", failures);
    }

    private async Task<OutlookEntry[]> ReadAsync(IOutlookSource source, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(SourceTimeout, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        List<OutlookEntry> entries = [];
        foreach (OutlookEntry entry in await source.ReadOutlookAsync(either.Token))
            entries.Add(await AddForecastAsync(entry, either.Token));
        return [.. entries];
    }

    private async Task<OutlookEntry> AddForecastAsync(OutlookEntry entry, CancellationToken cancellationToken)
    {
        if (entry.Left is not { } left)
            return entry;

        string series = $"{entry.Kind}/{entry.Name}";
        double amount = left;
        if (entry.Account is { } account)
        {
            double before = _balances.TryGetValue(series, out double known) ? known : history.FindLast(series) ?? left;
            amount = _balances[series] = before - await spending.MeasureAsync(account, cancellationToken);
        }

        // Forecast disks in real time, because other programs fill a disk regardless of how fast a development clock runs.
        TimeProvider time = entry.Kind == OutlookKind.Disk ? clock.Underlying : clock;
        IReadOnlyList<Reading> readings = history.Add(series, new Reading(time.GetUtcNow(), amount));
        bool isBalance = entry.Kind is OutlookKind.Account or OutlookKind.Gas;
        double? rate = isBalance ? Forecast.DailySpending(readings) : Forecast.DailyUse(readings);
        if (rate is not { } measured)
            return entry with { LacksHistory = true };

        EncodingsBody stored = replica.Read(StoredEncodings.DescribeEncodings);
        double perDay = entry.HoldsSlivers ? fallback.Correct(series, measured, stored) : measured;
        DateTimeOffset? forecast = Forecast.RunsOut(left, perDay, clock.GetUtcNow());
        if (forecast is null || entry.RunsOut <= forecast)
            return entry;
        string note = perDay > measured ? " New data is counted as full blobs while a node is down." : "";
        return entry with { RunsOut = forecast, State = entry.State + DescribeRate(entry.Kind, perDay) + note };
    }

    private static string DescribeRate(OutlookKind kind, double perDay) => kind switch
    {
        OutlookKind.Disk or OutlookKind.Capacity => $" Usage grows by {HumanText.Size(perDay)} a day.",
        OutlookKind.Account => $" It spends {HumanText.RoundWal(perDay)} a day.",
        _ => "",
    };
}
