using System.Collections.Immutable;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>A time range of the charts.</summary>
/// <param name="Name">The name on the button and in the page's URL.</param>
/// <param name="Span">The length of the range.</param>
/// <param name="Tick">The time between two labels.</param>
internal sealed record TimeRange(string Name, TimeSpan Span, TimeSpan Tick)
{
    private const int MaxPoints = 120;

    public static ImmutableArray<TimeRange> All { get; } =
    [
        new("5m", TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(1)),
        new("15m", TimeSpan.FromMinutes(15), TimeSpan.FromMinutes(5)),
        new("1h", TimeSpan.FromHours(1), TimeSpan.FromMinutes(15)),
        new("6h", TimeSpan.FromHours(6), TimeSpan.FromHours(2)),
        new("24h", TimeSpan.FromHours(24), TimeSpan.FromHours(6)),
    ];

    /// <summary>
    /// Returns the range with this name. The default is the longest range, up to an hour, that is at least half filled with data.
    /// </summary>
    public static TimeRange Find(string? name, NetworkMoment moment) =>
        All.FirstOrDefault(range => range.Name == name)
        ?? All.LastOrDefault(range => range.Span <= NetworkTrends.RecentSpan && range.Span / 2 <= moment.Recent.Length * NetworkTrends.Step)
        ?? All[0];

    /// <summary>The points in this range, merged if there are more than a chart can show.</summary>
    public TrendPoint[] Select(NetworkMoment moment)
    {
        ImmutableArray<TrendPoint> points = Span <= NetworkTrends.RecentSpan ? moment.Recent : moment.Trends;
        // Fixed interval boundaries keep old points from shifting as new ones arrive.
        long interval = Span.Ticks / MaxPoints;
        return
        [
            .. points.Where(point => point.Ended >= points[^1].Ended - Span)
                .GroupBy(point => point.Ended.UtcTicks / interval)
                .Select(static group => group.Aggregate(static (merged, next) => merged.With(next))),
        ];
    }
}
