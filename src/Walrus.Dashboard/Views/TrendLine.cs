using System.Globalization;

namespace Walrus.Dashboard.Views;

/// <summary>A series of a chart.</summary>
/// <param name="Name">The name in the legend.</param>
/// <param name="Colour">The name of the color in the style sheet.</param>
/// <param name="Values">The values, oldest first. A missing value is null.</param>
public sealed record TrendLine(string Name, string Colour, IReadOnlyList<double?> Values);

/// <summary>The horizontal axis of a chart. Positions range from 0 to 1.</summary>
/// <param name="Points">The position and tooltip heading of each value.</param>
/// <param name="Ticks">The labels under the chart.</param>
public sealed record ChartAxis(IReadOnlyList<(double Place, string Label)> Points, IReadOnlyList<(double Place, string Label)> Ticks)
{
    private const int MinBars = 10, MaxTicks = 10;

    /// <summary>Creates an axis for a time range that ends at the last value.</summary>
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

    /// <summary>Creates an axis with one bar for each epoch.</summary>
    internal static ChartAxis OfEpochs(IReadOnlyList<uint> epochs)
    {
        int slots = Math.Max(MinBars, epochs.Count);
        int labels = epochs.Any(static epoch => epoch > 99) ? MaxTicks / 2 : MaxTicks, every = (slots + labels - 1) / labels;
        (double Place, string Label)[] bars = [.. epochs.Select((epoch, i) => ((i + 0.5) / slots, $"{epoch}"))];
        return new ChartAxis([.. bars.Select(static bar => (bar.Place, $"Epoch {bar.Label}"))], [.. bars.Where((_, i) => i % every == 0)]);
    }

    /// <summary>Returns the maximum of a vertical axis: the next round number whose half is also round.</summary>
    internal static double RoundUp(double value, bool isBytes)
    {
        double unit = isBytes ? Math.Pow(1024, Math.Floor(Math.Log(value, 1024))) : 1;
        double magnitude = unit * Math.Pow(10, Math.Floor(Math.Log10(value / unit)));
        double top = magnitude * ((int[])[1, 2, 3, 4, 6, 8, 10]).First(step => step == 10 || step * magnitude >= value);
        // Round 3 up to 4, so that the midpoint is a whole number. For sizes, stop at the next unit: 1 MiB rather than 2000 KiB.
        return top == 3 ? 4 : isBytes ? Math.Min(top, 1024 * unit) : top;
    }
}
