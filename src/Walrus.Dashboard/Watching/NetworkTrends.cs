using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Watching;

/// <summary>The activity in one interval.</summary>
/// <param name="Ended">The end of the interval, according to the machine's clock.</param>
/// <param name="Length">The length of the interval.</param>
/// <param name="Reads">The reads that the gateway completed.</param>
/// <param name="Stores">The uploads that the gateway completed.</param>
/// <param name="Stored">The number of encoded bytes that were paid for at the end of the interval.</param>
public sealed record TrendPoint(DateTimeOffset Ended, TimeSpan Length, RequestTotal Reads, RequestTotal Stores, ulong Stored)
{
    internal RequestCounts Counts { get; init; }

    /// <summary>The reads and writes of S3 objects.</summary>
    internal RequestTotal S3 { get; init; }

    /// <summary>The server errors of one sample. Merged points have none.</summary>
    internal ImmutableArray<RequestFailure> Failures { get; init; } = [];

    /// <summary>The size of all certified blobs before encoding.</summary>
    internal ulong? UserBytes { get; init; }

    /// <summary>The minimum number of nodes that were up during the interval, or null if they were not probed.</summary>
    internal int? NodesUp { get; init; }

    internal ImmutableDictionary<ObjectId, NodePoint> Nodes { get; init; } = ImmutableDictionary<ObjectId, NodePoint>.Empty;

    /// <summary>Merges this point with the point for the next interval.</summary>
    internal TrendPoint With(TrendPoint next) => next with
    {
        Length = Length + next.Length,
        Reads = Reads + next.Reads,
        Stores = Stores + next.Stores,
        Counts = Counts + next.Counts,
        S3 = S3 + next.S3,
        Failures = [],
        NodesUp = new[] { NodesUp, next.NodesUp }.Min(),
        Nodes = Nodes.SetItems(next.Nodes.Select(node =>
            Nodes.TryGetValue(node.Key, out NodePoint? before) ? KeyValuePair.Create(node.Key, before.With(node.Value)) : node)),
    };
}

/// <summary>Records the network's activity for the charts, in memory: the last hour in full, and a day at a lower resolution.</summary>
internal sealed class NetworkTrends(LedgerReplica replica, NetworkClock clock, IMeterFactory meters) : IJob, IDisposable
{
    /// <summary>The time between two samples.</summary>
    internal static readonly TimeSpan Step = TimeSpan.FromSeconds(5);

    /// <summary>The time that <see cref="Recent"/> covers.</summary>
    internal static readonly TimeSpan RecentSpan = TimeSpan.FromHours(1);

    private const int MaxPoints = 180;
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(8);

    private readonly TrafficMeter _traffic = new(meters, clock.Underlying);
    private long _sampled = clock.Underlying.GetTimestamp();

    public JobOptions Options { get; } = new("dashboard_trends") { MaxBackoffPeriods = 1 };

    public TimeSpan Period => Step;

    /// <summary>The points of the last day, oldest first.</summary>
    public ImmutableArray<TrendPoint> Points { get; private set; } = [];

    /// <summary>Every sample of the last hour, oldest first.</summary>
    internal ImmutableArray<TrendPoint> Recent { get; private set; } = [];

    internal NodeSampler? Nodes { get; set; }

    /// <summary>
    /// Adds a point. When the list is full, adjacent points are merged in pairs. Once each point covers eight minutes, the oldest point is
    /// dropped instead.
    /// </summary>
    public static ImmutableArray<TrendPoint> Add(ImmutableArray<TrendPoint> points, TrendPoint next)
    {
        // Merge into the last point until it covers as much time as the others.
        points = points is [.., var last] && last.Length < points[0].Length
            ? points.SetItem(points.Length - 1, last.With(next))
            : points.Add(next);
        if (points.Length <= MaxPoints)
            return points;
        return points[0].Length >= MaxInterval
            ? points.RemoveAt(0)
            : [.. points.Chunk(2).Select(static pair => pair.Length == 1 ? pair[0] : pair[0].With(pair[1]))];
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // A busy machine may skip samples. Therefore measure the time since the last sample, and round it to a multiple of the sampling
        // interval.
        TimeSpan length = Step * Math.Max(1, Math.Round(clock.Underlying.GetElapsedTime(_sampled) / Step));
        _sampled = clock.Underlying.GetTimestamp();
        TrendPoint point = await SampleAsync(length, cancellationToken);
        Points = Add(Points, point);
        Recent = [.. Recent.TakeLast((int)(RecentSpan / Step) - 1), point];
        return StepResult.Done;
    }

    public void Dispose() => _traffic.Dispose();

    private async Task<TrendPoint> SampleAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        TrafficIncrease requests = _traffic.TakeIncrease();
        ulong used = replica.Read(static machine => machine.UsedCapacity);
        TrendPoint point = new(clock.Underlying.GetUtcNow(), length, requests.Reads, requests.Stores, used)
        {
            Counts = requests.Counts,
            S3 = requests.S3,
            Failures = requests.Failures,
            UserBytes = replica.Read(static machine => machine.CertifiedBytes),
        };
        return Nodes is not null && await Nodes.SampleAsync(cancellationToken) is { } nodes
            ? point with { Nodes = nodes, NodesUp = nodes.Values.Sum(static node => node.Answers) }
            : point;
    }
}
