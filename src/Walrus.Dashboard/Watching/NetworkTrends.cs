using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Dashboard.Watching;

/// <summary>The activity in one interval.</summary>
/// <param name="Ended">When it ended.</param>
/// <param name="Length">How long it was.</param>
/// <param name="Reads">Reads that the gateway answered.</param>
/// <param name="Stores">Stores that it answered.</param>
/// <param name="Stored">Encoded bytes that were paid for at its end.</param>
public sealed record TrendPoint(DateTimeOffset Ended, TimeSpan Length, RequestTotal Reads, RequestTotal Stores, ulong Stored)
{
    internal TrendPoint With(TrendPoint next) => new(next.Ended, Length + next.Length, Reads + next.Reads, Stores + next.Stores, next.Stored);
}

/// <summary>
/// Remembers what the network did since this process started, for a day at most: the longer that is, the longer the stretch that a point stands
/// for. It is all in memory, and as small after a day as after an hour.
/// </summary>
public sealed class NetworkTrends(LedgerReplica replica, NetworkClock clock, IMeterFactory meters) : BackgroundService
{
    private const int MaxPoints = 180;
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(8);

    /// <summary>The points, oldest first.</summary>
    public ImmutableArray<TrendPoint> Points { get; private set; } = [];

    /// <summary>With one more point. When there are too many, two become one; once a point stands for eight minutes, the oldest goes.</summary>
    public static ImmutableArray<TrendPoint> Add(ImmutableArray<TrendPoint> points, TrendPoint next)
    {
        // The last one grows until it is as long as the others.
        points = points is [.., var last] && last.Length < points[0].Length ? points.SetItem(points.Length - 1, last.With(next)) : points.Add(next);
        if (points.Length <= MaxPoints)
            return points;
        return points[0].Length >= MaxInterval
            ? points.RemoveAt(0)
            : [.. points.Chunk(2).Select(static pair => pair.Length == 1 ? pair[0] : pair[0].With(pair[1]))];
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using TrafficMeter traffic = new(meters, clock.Underlying);
        using PeriodicTimer timer = new(Shortest, clock.Underlying);
        (RequestTotal reads, RequestTotal stores) = (default, default);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                (RequestTotal allReads, RequestTotal allStores) = traffic.Totals;
                Points = Add(Points, new TrendPoint(
                    clock.GetUtcNow(), Shortest, allReads - reads, allStores - stores, replica.Read(static machine => machine.UsedCapacity)));
                (reads, stores) = (allReads, allStores);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The server stops.
        }
    }
}
