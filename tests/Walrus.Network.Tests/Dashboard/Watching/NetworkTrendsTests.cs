using System.Collections.Immutable;
using Walrus.Dashboard.Watching;

namespace Walrus.Network.Tests.Dashboard.Watching;

public sealed class NetworkTrendsTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(15);

    [Theory]
    [InlineData(100, 100)]
    [InlineData(10_000, 180)]
    [InlineData(100_000, 180)]
    public void At_most_a_day_is_retained_in_a_bounded_number_of_points(int steps, int most)
    {
        ImmutableArray<TrendPoint> points = [];
        for (int i = 1; i <= steps; i++)
            points =
                NetworkTrends.Add(points, new TrendPoint(Start + i * Step, Step, new RequestTotal(3, 0.75), default, Stored: (ulong)i));
        Assert.InRange(points.Length, Math.Min(steps, 90), most);
        Assert.Equal((Start + steps * Step, (ulong)steps), (points[^1].Ended, points[^1].Stored));
        TimeSpan covered = points[^1].Ended - points[0].Ended + points[0].Length;
        Assert.InRange(covered, TimeSpan.FromTicks(Math.Min((steps * Step).Ticks, TimeSpan.FromHours(23).Ticks)), TimeSpan.FromHours(24.5));
        Assert.All(points, static point =>
            Assert.Equal((0.2, 250), (point.Reads.Count / point.Length.TotalSeconds, point.Reads.Average!.Value.TotalMilliseconds)));
        Assert.Equal(covered, points.Aggregate(TimeSpan.Zero, static (sum, point) => sum + point.Length));
    }
}
