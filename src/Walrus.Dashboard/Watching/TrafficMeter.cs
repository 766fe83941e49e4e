using System.Diagnostics.Metrics;
using Walrus.Client.Watching;

namespace Walrus.Dashboard.Watching;

/// <summary>Blobs read and stored a second through the gateway of this process.</summary>
/// <param name="Reads">Reads a second.</param>
/// <param name="Writes">Stores a second.</param>
public sealed record Traffic(double Reads, double Writes);

/// <summary>Requests that were answered well.</summary>
/// <param name="Count">How many.</param>
/// <param name="Seconds">How long all of them took together.</param>
public readonly record struct RequestTotal(long Count, double Seconds)
{
    /// <summary>Time that one took on average; null without any.</summary>
    public TimeSpan? Average => Count > 0 ? TimeSpan.FromSeconds(Seconds / Count) : null;

    /// <summary>Both together.</summary>
    public static RequestTotal operator +(RequestTotal one, RequestTotal other) =>
        new(one.Count + other.Count, one.Seconds + other.Seconds);

    /// <summary>The difference from an earlier reading.</summary>
    public static RequestTotal operator -(RequestTotal one, RequestTotal before) =>
        new(one.Count - before.Count, one.Seconds - before.Seconds);
}

/// <summary>Requests to S3, and the errors of the gateway and S3 together.</summary>
internal readonly record struct RequestCounts(long S3, long ClientErrors, long ServerErrors)
{
    public static RequestCounts operator +(RequestCounts one, RequestCounts other) =>
        new(one.S3 + other.S3, one.ClientErrors + other.ClientErrors, one.ServerErrors + other.ServerErrors);
}

/// <summary>Listens to the metrics of this process's gateway and S3 until it is disposed.</summary>
public sealed class TrafficMeter : IDisposable
{
    private const string Reads = "walrus.reads.duration";
    private const string Writes = "walrus.stores.duration";
    private const string ReadResults = "walrus.reads", WriteResults = "walrus.stores", S3Results = "walrus.s3.requests";
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly MeterListener _listener = new();
    private readonly TimeProvider _time;
    private readonly Queue<(long At, long Reads, long Writes)> _samples = new();
    private RequestTotal _reads;
    private RequestTotal _writes;
    private (RequestTotal Reads, RequestTotal Stores) _taken;
    private RequestCounts _counts;
    private bool _hasGateway;

    /// <summary>Begins to listen.</summary>
    /// <param name="meters">The process's own, which tells its instruments from those of others.</param>
    /// <param name="time">Measures seconds.</param>
    public TrafficMeter(IMeterFactory meters, TimeProvider time)
    {
        _time = time;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name != WalrusTelemetry.Name || instrument.Meter.Scope != meters)
                return;
            _hasGateway |= instrument.Name is Reads or Writes;
            if (instrument.Name is Reads or Writes or ReadResults or WriteResults or S3Results)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>(Count);
        _listener.SetMeasurementEventCallback<long>(CountResult);
        _listener.Start();
        _samples.Enqueue((_time.GetTimestamp(), 0, 0));
    }

    /// <summary>Whether a gateway of this process counts.</summary>
    public bool HasGateway => _hasGateway;

    /// <summary>All reads and stores since it listens.</summary>
    public (RequestTotal Reads, RequestTotal Stores) Totals
    {
        get
        {
            lock (_lock)
                return (_reads, _writes);
        }
    }

    /// <summary>
    /// The traffic of the last ten seconds, or since it listens; null without a gateway in this process, and in the first second.
    /// </summary>
    public Traffic? Read()
    {
        if (!_hasGateway)
            return null;
        long now = _time.GetTimestamp();
        (long Reads, long Writes) total = (Totals.Reads.Count, Totals.Stores.Count);
        while (_samples.Count > 1 && _time.GetElapsedTime(_samples.Peek().At, now) > Window)
            _samples.Dequeue();
        (long at, long reads, long writes) = _samples.Peek();
        _samples.Enqueue((now, total.Reads, total.Writes));
        double seconds = _time.GetElapsedTime(at, now).TotalSeconds;
        return seconds < 1 ? null : new Traffic((total.Reads - reads) / seconds, (total.Writes - writes) / seconds);
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    /// <summary>The requests since the last call.</summary>
    internal (RequestTotal Reads, RequestTotal Stores, RequestCounts Counts) TakeIncrease()
    {
        lock (_lock)
        {
            (RequestTotal, RequestTotal, RequestCounts) increase = (_reads - _taken.Reads, _writes - _taken.Stores, _counts);
            (_taken, _counts) = ((_reads, _writes), default);
            return increase;
        }
    }

    private void CountResult(Instrument instrument, long count, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
    {
        RequestCounts counts = new(S3: instrument.Name == S3Results ? count : 0, ClientErrors: 0, ServerErrors: 0);
        foreach (KeyValuePair<string, object?> tag in tags)
        {
            counts = (tag.Key, tag.Value) switch
            {
                ("result", "failed") or ("status", >= 500) => counts with { ServerErrors = count },
                ("result", "refused") or ("status", >= 400) => counts with { ClientErrors = count },
                _ => counts,
            };
        }

        lock (_lock)
            _counts += counts;
    }

    private void Count(Instrument instrument, double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
    {
        lock (_lock)
        {
            if (instrument.Name == Reads)
                _reads += new RequestTotal(1, seconds);
            else
                _writes += new RequestTotal(1, seconds);
        }
    }
}
