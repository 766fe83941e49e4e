using System.Diagnostics.Metrics;
using System.Globalization;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Watching;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>The latest outlook of this process. The status, <c>/health</c> and the metrics read it from memory.</summary>
internal sealed class OutlookRegistry
{
    private static readonly TimeSpan Urgent = TimeSpan.FromDays(7);

    private readonly NetworkClock _clock;
    private volatile OutlookEntry[] _entries = [];

    public OutlookRegistry(NetworkClock clock, HealthRegistry health, IMeterFactory meters)
    {
        _clock = clock;
        health.Watch(Problems.RunningOut, DescribeProblems);
        Meter meter = meters.Create(WalrusTelemetry.Name);
        meter.CreateObservableGauge("walrus.outlook.left", MeasureTimeLeft, "s", "Time until this runs out.");
        meter.CreateObservableGauge("walrus.disk.free", MeasureDisks, "By", "Free space on a disk of this process.");
        meter.CreateObservableGauge("walrus.capacity.left", MeasureCapacity, "d", "Time until all capacity is sold, at the recent rate.");
    }

    public void Publish(IEnumerable<OutlookEntry> entries) => _entries = [.. entries];

    public OutlookBody[] Describe() => Array.ConvertAll(_entries, Describe);

    private OutlookBody Describe(OutlookEntry entry)
    {
        string? date = entry.RunsOut?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        long? secondsLeft = date is null ? null : (long)Math.Ceiling(SecondsLeft(entry));
        return new OutlookBody(
            NameOf(entry.Kind), entry.Name, entry.Title, Judge(entry), entry.State, date, secondsLeft,
            entry.LosesData, entry.Consequence, entry.Remedy, entry.Command);
    }

    private string Judge(OutlookEntry entry)
    {
        DateTimeOffset now = _clock.GetUtcNow();
        if (!entry.IsAtRisk && !Forecast.IsNear(entry.RunsOut, now))
            return entry is { LacksHistory: true, RunsOut: null } ? OutlookBody.Unknown : OutlookBody.Ok;
        if (!entry.IsForOperator)
            return OutlookBody.Notice;
        return entry.RunsOut - now <= Urgent ? OutlookBody.Critical : OutlookBody.Warning;
    }

    private string? DescribeProblems()
    {
        string[] problems = [.. from entry in Describe() where entry.NeedsOperator() select entry.Describe()];
        return problems is [] ? null : string.Join(' ', problems);
    }

    /// <summary>
    /// Measures the time left for each entry. User content is grouped into one series for each kind, so that users cannot create new
    /// series.
    /// </summary>
    private IEnumerable<Measurement<double>> MeasureTimeLeft() =>
        from entry in _entries
        let left = entry is { IsAtRisk: true, RunsOut: null } ? 0 : SecondsLeft(entry)
        where entry.IsForOperator || (left > 0 && Describe(entry).IsContent())
        group left by (entry.Kind, Name: entry.IsForOperator ? entry.Name : "next", entry.IsForOperator) into series
        select new Measurement<double>(
            series.Min(),
            Label("kind", NameOf(series.Key.Kind)),
            Label("name", series.Key.Name),
            Label("owner", series.Key.IsForOperator ? "operator" : "user"));

    private IEnumerable<Measurement<double>> MeasureDisks() =>
        from entry in _entries
        where entry is { Kind: OutlookKind.Disk, Left: not null }
        select new Measurement<double>(entry.Left.GetValueOrDefault(), Label("name", entry.Name));

    private IEnumerable<Measurement<double>> MeasureCapacity() =>
        from entry in _entries
        where entry is { Kind: OutlookKind.Capacity, Left: not null }
        select new Measurement<double>(SecondsLeft(entry) / TimeSpan.SecondsPerDay);

    private double SecondsLeft(OutlookEntry entry) =>
        entry.RunsOut is { } end ? Math.Max(0, (end - _clock.GetUtcNow()).TotalSeconds) : double.PositiveInfinity;

    private static string NameOf(OutlookKind kind) => kind.ToString().ToLowerInvariant();

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
