using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Walrus.Client.Watching;

namespace Walrus.Dashboard.Watching;

/// <summary>The rates at which this process reads and stores blobs and S3 objects.</summary>
/// <param name="Reads">The number of reads per second.</param>
/// <param name="Writes">The number of uploads per second.</param>
public sealed record Traffic(double Reads, double Writes);

/// <summary>The count and total duration of successful requests.</summary>
/// <param name="Count">The number of requests.</param>
/// <param name="Seconds">The total duration in seconds.</param>
public readonly record struct RequestTotal(long Count, double Seconds)
{
    /// <summary>The average duration, or null if there were no requests.</summary>
    public TimeSpan? Average => Count > 0 ? TimeSpan.FromSeconds(Seconds / Count) : null;

    /// <summary>Adds two totals.</summary>
    public static RequestTotal operator +(RequestTotal one, RequestTotal other) =>
        new(one.Count + other.Count, one.Seconds + other.Seconds);

    /// <summary>Subtracts an earlier total.</summary>
    public static RequestTotal operator -(RequestTotal one, RequestTotal before) =>
        new(one.Count - before.Count, one.Seconds - before.Seconds);
}

/// <summary>The number of S3 requests, and the combined error counts of the gateway and S3.</summary>
internal readonly record struct RequestCounts(long S3, long ClientErrors, long ServerErrors)
{
    public static RequestCounts operator +(RequestCounts one, RequestCounts other) =>
        new(one.S3 + other.S3, one.ClientErrors + other.ClientErrors, one.ServerErrors + other.ServerErrors);
}

/// <summary>Requests of one kind that failed with a server error.</summary>
internal sealed record RequestFailure(string Request, long Count);

/// <summary>The requests in an interval. <c>S3</c> covers the requests that read or write objects, regardless of their result.</summary>
internal sealed record TrafficIncrease(
    RequestTotal Reads, RequestTotal Stores, RequestTotal S3, RequestCounts Counts, ImmutableArray<RequestFailure> Failures);

/// <summary>Listens to the metrics of this process's gateway and S3 until it is disposed.</summary>
internal sealed class TrafficMeter : IDisposable
{
    private const string Reads = "walrus.reads.duration";
    private const string Writes = "walrus.stores.duration";
    private const string S3Times = "walrus.s3.requests.duration";
    private const string ReadResults = "walrus.reads", WriteResults = "walrus.stores", S3Results = "walrus.s3.requests";
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly MeterListener _listener = new();
    private readonly TimeProvider _time;
    private readonly Queue<(long At, long Reads, long Writes)> _samples = new();
    private readonly Dictionary<string, long> _failures = [];
    private (long Reads, long Writes) _objects;
    private RequestTotal _s3;
    private RequestTotal _reads;
    private RequestTotal _writes;
    private (RequestTotal Reads, RequestTotal Stores) _taken;
    private RequestCounts _counts;
    private bool _hasGateway;
    private bool _hasS3;

    /// <summary>Starts listening.</summary>
    /// <param name="meters">The process's meter factory, which distinguishes its instruments from those of other hosts.</param>
    public TrafficMeter(IMeterFactory meters, TimeProvider time)
    {
        _time = time;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name != WalrusTelemetry.Name || instrument.Meter.Scope != meters)
                return;
            _hasGateway |= instrument.Name is Reads or Writes;
            _hasS3 |= instrument.Name is S3Results;
            if (instrument.Name is Reads or Writes or ReadResults or WriteResults or S3Results or S3Times)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>(Count);
        _listener.SetMeasurementEventCallback<long>(CountResult);
        _listener.Start();
        _samples.Enqueue((_time.GetTimestamp(), 0, 0));
    }

    /// <summary>Whether a gateway in this process publishes metrics.</summary>
    public bool HasGateway => _hasGateway;

    /// <summary>The totals of all reads and uploads since listening started.</summary>
    public (RequestTotal Reads, RequestTotal Stores) Totals
    {
        get
        {
            lock (_lock)
                return (_reads, _writes);
        }
    }

    /// <summary>
    /// Returns the traffic over the last ten seconds, or since listening started. Returns null during the first second, and if there is no
    /// gateway or S3.
    /// </summary>
    public Traffic? Read()
    {
        if (!_hasGateway && !_hasS3)
            return null;
        long now = _time.GetTimestamp();
        (long Reads, long Writes) total;
        lock (_lock)
            total = (_reads.Count + _objects.Reads, _writes.Count + _objects.Writes);
        while (_samples.Count > 1 && _time.GetElapsedTime(_samples.Peek().At, now) > Window)
            _samples.Dequeue();
        (long at, long reads, long writes) = _samples.Peek();
        _samples.Enqueue((now, total.Reads, total.Writes));
        double seconds = _time.GetElapsedTime(at, now).TotalSeconds;
        return seconds < 1 ? null : new Traffic((total.Reads - reads) / seconds, (total.Writes - writes) / seconds);
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    /// <summary>Returns the requests since the last call.</summary>
    internal TrafficIncrease TakeIncrease()
    {
        lock (_lock)
        {
            ImmutableArray<RequestFailure> failures = [.. _failures.Select(static kind => new RequestFailure(kind.Key, kind.Value))];
            TrafficIncrease increase = new(_reads - _taken.Reads, _writes - _taken.Stores, _s3, _counts, failures);
            (_taken, _s3, _counts) = ((_reads, _writes), default, default);
            _failures.Clear();
            return increase;
        }
    }

    private void CountResult(Instrument instrument, long count, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
    {
        bool isS3 = instrument.Name == S3Results;
        object? result = Find(tags, isS3 ? "status" : "result");
        object? operation = Find(tags, "operation");
        bool hasFailed = result is "failed" or >= 500;
        bool isRefused = result is "refused" or (>= 400 and < 500);
        lock (_lock)
        {
            _counts += new RequestCounts(isS3 ? count : 0, isRefused ? count : 0, hasFailed ? count : 0);
            if (hasFailed)
                CountFailure(isS3 ? $"S3 {operation}, HTTP {result}" : instrument.Name == ReadResults ? "Blob read" : "Blob store", count);
            else if (isS3 && !isRefused && IsRead(operation))
                _objects.Reads += count;
            else if (isS3 && !isRefused && IsWrite(operation))
                _objects.Writes += count;
        }
    }

    private void CountFailure(string request, long count) => _failures[request] = _failures.GetValueOrDefault(request) + count;

    private void Count(Instrument instrument, double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
    {
        object? operation = Find(tags, "operation");
        RequestTotal one = new(1, seconds);
        lock (_lock)
        {
            if (instrument.Name == Reads)
                _reads += one;
            else if (instrument.Name == Writes)
                _writes += one;
            else if (IsRead(operation) || IsWrite(operation))
                _s3 += one;
        }
    }

    private static bool IsRead(object? operation) => operation is "GetObject";

    private static bool IsWrite(object? operation) => operation is "PutObject" or "PostObject" or "CopyObject" or "CompleteMultipartUpload";

    private static object? Find(ReadOnlySpan<KeyValuePair<string, object?>> tags, string name)
    {
        foreach (KeyValuePair<string, object?> tag in tags)
        {
            if (tag.Key == name)
                return tag.Value;
        }

        return null;
    }
}
