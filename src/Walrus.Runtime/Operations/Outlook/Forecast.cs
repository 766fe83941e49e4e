namespace Walrus.Runtime.Operations.Outlook;

/// <summary>The amount of a resource that remained at a point in time.</summary>
internal readonly record struct Reading(DateTimeOffset At, double Left);

/// <summary>Forecasts when a resource will run out. It does not access the clock or any files.</summary>
internal static class Forecast
{
    /// <summary>How far in advance the outlook warns that a resource will run out.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromDays(28);

    /// <summary>Readings older than this are not needed.</summary>
    public static readonly TimeSpan LongestWindow = TimeSpan.FromDays(35);

    // The number of slices per window. A burst affects at most two slices, so it cannot change the median of five.
    private const int Slices = 5;
    private const double HorizonDays = 36_525;

    private static readonly TimeSpan ShortestHistory = TimeSpan.FromHours(6);
    private static readonly TimeSpan[] Windows = [TimeSpan.FromDays(1), TimeSpan.FromDays(5), LongestWindow];

    /// <summary>Returns whether this date is close enough for a warning.</summary>
    public static bool IsNear(DateTimeOffset? runsOut, DateTimeOffset now) => runsOut - now <= Notice;

    /// <summary>Returns when the resource runs out at a constant rate, or null if that takes more than a century.</summary>
    public static DateTimeOffset? RunsOut(double left, double perDay, DateTimeOffset now)
    {
        if (perDay <= 0)
            return null;
        double days = Math.Max(0, left) / perDay;
        return days <= HorizonDays ? now.AddDays(days) : null;
    }

    /// <summary>Returns the highest daily use that was sustained in any window, or null if the history is too short.</summary>
    /// <param name="history">Readings at distinct times, oldest first.</param>
    public static double? DailyUse(IReadOnlyList<Reading> history)
    {
        if (history.Count <= Slices)
            return null;

        Reading last = history[^1];
        List<double> rates = [];
        foreach (TimeSpan window in Windows)
        {
            Reading[] recent = [.. history.Where(reading => last.At - reading.At <= window)];
            if (recent.Length > Slices && last.At - recent[0].At >= ShortestHistory)
                rates.Add(MedianRate(recent));
        }

        return rates.Count == 0 ? null : Math.Max(0, rates.Max());
    }

    /// <summary>
    /// Works like <see cref="DailyUse"/>, but for a balance. Refills do not offset spending, and rare large payments are included.
    /// </summary>
    public static double? DailySpending(IReadOnlyList<Reading> history)
    {
        Reading[] withoutRefills = [.. history];
        for (int i = 1; i < history.Count; i++)
        {
            double spent = Math.Max(0, history[i - 1].Left - history[i].Left);
            withoutRefills[i] = history[i] with { Left = withoutRefills[i - 1].Left - spent };
        }

        if (DailyUse(withoutRefills) is not { } sustained)
            return null;
        bool hasLongHistory = history[^1].At - history[0].At >= Notice;
        return hasLongHistory ? Math.Max(sustained, Rate(withoutRefills[0], withoutRefills[^1])) : sustained;
    }

    private static double MedianRate(Reading[] readings)
    {
        IEnumerable<double> rates = Enumerable.Range(0, Slices).Select(slice => Rate(Edge(slice), Edge(slice + 1)));
        return rates.Order().ElementAt(Slices / 2);

        Reading Edge(int slice) => readings[slice * (readings.Length - 1) / Slices];
    }

    private static double Rate(Reading first, Reading last) => (first.Left - last.Left) / (last.At - first.At).TotalDays;
}
