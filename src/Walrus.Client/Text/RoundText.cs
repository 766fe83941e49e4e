using System.Globalization;

namespace Walrus.Client.Text;

/// <summary>Formats rounded quantities for estimates.</summary>
internal static class RoundText
{
    private const long Minute = 60, Hour = 60 * Minute, Day = 24 * Hour, Year = 31_557_600, Month = Year / 12;

    private static readonly string[] SizeUnits = ["bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <summary>Formats a duration, for example as "40 minutes", "12 days" or "5 years".</summary>
    public static string Duration(long seconds)
    {
        (long length, string unit) = seconds switch
        {
            < 2 * Minute => (1, "second"),
            < 2 * Hour => (Minute, "minute"),
            < 2 * Day => (Hour, "hour"),
            < 3 * Month => (Day, "day"),
            < 2 * Year => (Month, "month"),
            _ => (Year, "year"),
        };
        return Count((seconds + length / 2) / length, unit);
    }

    public static string Count(long count, string thing) => $"{Number(count)} {thing}{(count == 1 ? "" : "s")}";

    public static string Size(double bytes)
    {
        int unit = 0;
        for (; bytes >= 1024 && unit < SizeUnits.Length - 1; unit++)
            bytes /= 1024;
        return $"{Number(bytes)} {SizeUnits[unit]}";
    }

    public static string Wal(double frost) => frost is > 0 and < 1e7 ? $"{Number(frost)} FROST" : $"{Number(frost / 1e9)} WAL";

    private static string Number(double value) =>
        value.ToString(value >= 100 ? "N0" : value >= 10 ? "0.#" : "0.##", CultureInfo.InvariantCulture);
}
