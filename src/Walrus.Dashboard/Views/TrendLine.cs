using System.Globalization;

namespace Walrus.Dashboard.Views;

/// <summary>A series of a chart.</summary>
/// <param name="Name">Its name in the legend.</param>
/// <param name="Colour">The name of its colour in the style sheet.</param>
/// <param name="Values">Its values, oldest first; null where there is none.</param>
public sealed record TrendLine(string Name, string Colour, IReadOnlyList<double?> Values);

/// <summary>The horizontal axis of a chart. Places run from 0 to 1.</summary>
/// <param name="Points">The place and the tooltip's heading of each value.</param>
/// <param name="Ticks">The labels under the chart.</param>
public sealed record ChartAxis(IReadOnlyList<(double Place, string Label)> Points, IReadOnlyList<(double Place, string Label)> Ticks)
{
    private const int MinBars = 10, MaxTicks = 10;

    /// <summary>A time range that ends with the last value.</summary>
    internal static ChartAxis OfTimes(IReadOnlyList<DateTimeOffset> times, TimeRange range)
    {
        if (times.Count == 0)
            return new ChartAxis([], []);
        DateTimeOffset start = times[^1] - range.Span;
        List<(double, string)> ticks = [];
        DateTimeOffset lastTick = times[^1].AddTicks(-(times[^1].UtcTicks % range.Tick.Ticks));
        for (DateTimeOffset tick = lastTick; tick >= start; tick -= range.Tick)
            ticks.Insert(0, Mark(tick, "HH:mm"));
        return new ChartAxis([.. times.Select(time => Mark(time, "d MMM HH:mm:ss 'UTC'"))], ticks);

        (double, string) Mark(DateTimeOffset time, string format) =>
            ((time - start) / range.Span, time.UtcDateTime.ToString(format, CultureInfo.InvariantCulture));
    }

    /// <summary>A bar for each epoch.</summary>
    internal static ChartAxis OfEpochs(IReadOnlyList<uint> epochs)
    {
        int slots = Math.Max(MinBars, epochs.Count);
        int labels = epochs.Any(static epoch => epoch > 99) ? MaxTicks / 2 : MaxTicks, every = (slots + labels - 1) / labels;
        (double Place, string Label)[] bars = [.. epochs.Select((epoch, i) => ((i + 0.5) / slots, $"{epoch}"))];
        return new ChartAxis([.. bars.Select(static bar => (bar.Place, $"Epoch {bar.Label}"))], [.. bars.Where((_, i) => i % every == 0)]);
    }

    /// <summary>The top of a vertical axis: the next round number whose half is round too.</summary>
    internal static double RoundUp(double value, bool isBytes)
    {
        double unit = isBytes ? Math.Pow(1024, Math.Floor(Math.Log(value, 1024))) : 1;
        double magnitude = unit * Math.Pow(10, Math.Floor(Math.Log10(value / unit)));
        double top = magnitude * ((int[])[1, 2, 3, 4, 6, 8, 10]).First(step => step == 10 || step * magnitude >= value);
        // Half of 3 is not a whole number, and 2000 KiB is not a round size.
        return top == 3 ? 4 : isBytes ? Math.Min(top, 1024 * unit) : top;
    }
}
