using System.Globalization;
using Walrus.Client.Text;

namespace Walrus.Dashboard.Views;

/// <summary>Formats values for display.</summary>
internal static class Words
{
    /// <summary>Formats a count with a singular or plural noun, such as "1 node" or "3 nodes".</summary>
    public static string Count(long count, string one, string? many = null) => HumanText.Count(count, one, many);

    /// <summary>Formats a number with thousands separators.</summary>
    public static string Number(long number) => HumanText.Number(number);

    /// <summary>Formats a size, such as "512 B" or "1.5 GiB".</summary>
    public static string Bytes(ulong bytes) => HumanText.Size(bytes, smallestUnit: "B");

    /// <summary>Formats an exact amount, as the command line does: in FROST if it is tiny, and otherwise in WAL.</summary>
    public static string Wal(ulong frost) => HumanText.Wal(frost);

    /// <summary>Formats an amount in a column of amounts, where a zero with a unit would stand out.</summary>
    internal static string WalOrNone(ulong frost) => frost == 0 ? "none" : Wal(frost);

    /// <summary>Formats a price per MiB. Prices are so small that they are shown in FROST.</summary>
    internal static string Price(ulong frost) => HumanText.Frost(frost);

    /// <summary>Formats an exact amount in WAL, without the unit.</summary>
    public static string WalNumber(ulong frost) => HumanText.WalNumber(frost);

    /// <summary>Formats the exact amount, for tooltips.</summary>
    public static string Frost(ulong frost) => $"{HumanText.Frost(frost)} (1 WAL = 1,000,000,000 FROST)";

    /// <summary>Formats a rate, such as "0.3", "12" or "1,200".</summary>
    public static string Rate(double perSecond) => Short(perSecond);

    /// <summary>Formats a ratio as a percentage, such as "33%", or "&lt;1%" for a very small one.</summary>
    public static string Percent(double part, double whole)
    {
        double percent = whole <= 0 ? 0 : Math.Round(100 * part / whole, 6);
        return percent is > 0 and < 1 ? "<1%" : $"{Math.Floor(percent).ToString(CultureInfo.InvariantCulture)}%";
    }

    /// <summary>Formats a duration with at most two units, such as "45 s", "12 min 5 s" or "3 d 4 h".</summary>
    public static string Span(TimeSpan span)
    {
        long precision = span.Days > 0 ? TimeSpan.TicksPerHour : span.Hours > 0 ? TimeSpan.TicksPerMinute : TimeSpan.TicksPerSecond;
        return HumanText.Duration(new TimeSpan(span.Ticks - span.Ticks % precision));
    }

    /// <summary>Formats a short duration, such as "0.8 ms", "12 ms" or "1.2 s".</summary>
    public static string Moment(TimeSpan time) =>
        time.TotalSeconds < 1 ? $"{Short(Math.Round(time.TotalMilliseconds, 1))} ms" : $"{Short(time.TotalSeconds)} s";

    /// <summary>Formats a list of names, such as "a", "a and b" or "a, b and 3 more".</summary>
    public static string List(IReadOnlyList<string> names, int most = 3) => HumanText.Names(names, most);

    /// <summary>Formats numbers as ranges, such as "3, 5–9 and 12". Ranges beyond the limit are only counted.</summary>
    public static string Ranges(IEnumerable<int> numbers, int most = 12)
    {
        List<(int First, int Last)> ranges = [];
        foreach (int number in numbers.Order())
        {
            if (ranges.Count > 0 && ranges[^1].Last + 1 == number)
                ranges[^1] = (ranges[^1].First, number);
            else
                ranges.Add((number, number));
        }

        return List([.. ranges.Select(static range => range.First == range.Last ? $"{range.First}" : $"{range.First}–{range.Last}")], most);
    }

    /// <summary>Shortens a long identifier to its first and last characters, such as "0x1f2e…9a0b".</summary>
    public static string Ends(string name) => name.Length <= 14 ? name : $"{name[..6]}…{name[^4..]}";

    /// <summary>Formats basis points as a percentage.</summary>
    public static string BasisPoints(int points) => HumanText.BasisPoints(points);

    /// <summary>Converts Unix milliseconds to a date and time.</summary>
    public static DateTimeOffset At(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    // Small values keep more decimals, so that a rate does not appear as zero.
    private static string Short(double value) => value is > 0 and < 0.1
        ? value.ToString("0.######", CultureInfo.InvariantCulture)
        : HumanText.RoundNumber(value >= 100 ? Math.Floor(value) : value);
}
