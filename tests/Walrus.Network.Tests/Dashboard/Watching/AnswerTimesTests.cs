using Walrus.Dashboard.Watching;

namespace Walrus.Network.Tests.Dashboard.Watching;

public sealed class AnswerTimesTests
{
    [Fact]
    public void The_median_and_99th_percentile_are_computed()
    {
        AnswerTimes times = Take(Enumerable.Range(1, 100).Reverse());
        Assert.Equal((50, 99), (times.Median.Milliseconds, times.Slowest.Milliseconds));
        Assert.Equal((7, 7), (Take([7]).Median.Milliseconds, Take([7]).Slowest.Milliseconds));
    }

    [Fact]
    public void Only_the_last_hundred_response_times_are_retained()
    {
        AnswerTimes times = Take(Enumerable.Repeat(900, 50).Concat(Enumerable.Repeat(2, 100)));
        Assert.Equal((2, 100), (times.Slowest.Milliseconds, times.Last.Length));
    }

    private static AnswerTimes Take(IEnumerable<int> milliseconds) =>
        milliseconds.Aggregate(AnswerTimes.None, static (times, time) => times.With(TimeSpan.FromMilliseconds(time)));
}
