using System.Globalization;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Text;

/// <summary>Formats sizes, amounts and times for the command line, the status and the dashboard.</summary>
internal static class HumanText
{
    /// <summary>Amounts below this many FROST are displayed in FROST by default. Larger amounts are displayed in WAL.</summary>
    public const ulong WalThreshold = 10_000_000;

    public const ulong FrostPerWal = 1_000_000_000;

    private const long Minute = 60, Hour = 60 * Minute, Day = 24 * Hour, Year = 31_557_600, Month = Year / 12;

    private static readonly string[] SizeUnits = ["KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <summary>Formats a whole number with thousands separators.</summary>
    public static string Number(Int128 number) => number.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Formats a number with about three significant digits, such as "1.43", "12.5" or "1,200".</summary>
    public static string RoundNumber(double value) =>
        value.ToString(value >= 100 ? "N0" : value >= 10 ? "0.#" : "0.##", CultureInfo.InvariantCulture);

    /// <summary>Formats a count with a singular or plural noun, such as "1 file" or "2 files".</summary>
    public static string Count(long count, string one, string? many = null) => $"{Number(count)} {(count == 1 ? one : many ?? one + "s")}";

    /// <summary>Formats a list of names, such as "a", "a and b" or "a, b and 3 more".</summary>
    public static string Names(IReadOnlyList<string> names, int most = 3) => names.Count switch
    {
        0 => "",
        1 => names[0].AsName(),
        _ when names.Count <= most => $"{string.Join(", ", names.Take(names.Count - 1))} and {names[^1]}".AsName(),
        _ => $"{string.Join(", ", names.Take(most - 1))} and {names.Count - most + 1} more".AsName(),
    };

    /// <summary>Joins the clauses of a sentence, such as "a passed, b failed, and c left".</summary>
    public static string Series(string[] clauses) =>
        clauses.Length < 2 ? string.Concat(clauses) : $"{string.Join(", ", clauses[..^1])}, and {clauses[^1]}";

    /// <summary>Formats a size, such as "512 bytes" or "1.5 MiB".</summary>
    public static string Size(double bytes, string smallestUnit = "bytes")
    {
        string unit = smallestUnit;
        for (int i = 0; bytes >= 1024 && i < SizeUnits.Length; i++)
            (bytes, unit) = (bytes / 1024, SizeUnits[i]);
        return $"{RoundNumber(bytes)} {unit}";
    }

    /// <summary>Formats an exact amount, such as "2,100 FROST" or "1,000.5 WAL". <see cref="WalInput"/> reads it.</summary>
    public static string Wal(ulong frost) => frost is > 0 and < WalThreshold ? Frost(frost) : $"{WalNumber(frost)} WAL";

    /// <summary>Formats an estimate, such as "2,100 FROST" or "1.5 WAL". A balance or a payment is never shown this way.</summary>
    public static string RoundWal(double frost) =>
        frost is > 0 and < WalThreshold ? $"{RoundNumber(frost)} FROST" : $"{RoundNumber(frost / FrostPerWal)} WAL";

    /// <summary>Formats an exact amount in WAL without the unit, for a place that names the unit itself.</summary>
    public static string WalNumber(ulong frost) => ((decimal)frost / FrostPerWal).ToString("#,0.#########", CultureInfo.InvariantCulture);

    /// <summary>Formats an exact amount in WAL as one word that no shell changes, for an option of the command.</summary>
    public static string WalArgument(ulong frost) => WalNumber(frost).Replace(",", "", StringComparison.Ordinal);

    public static string Frost(ulong frost) => $"{Number(frost)} FROST";

    /// <summary>Formats a fraction as a percentage, such as "12.5%" or "0.00043%". Only zero is shown as "0%".</summary>
    public static string Percent(double fraction) => (100 * fraction) switch
    {
        > 0 and < 0.000001 => "<0.000001%",
        > 0 and < 1 and var small =>
            $"{Math.Round(small, 1 - (int)Math.Floor(Math.Log10(small))).ToString("0.#######", CultureInfo.InvariantCulture)}%",
        var percent => $"{RoundNumber(percent)}%",
    };

    /// <summary>Formats basis points as an exact percentage.</summary>
    public static string BasisPoints(int points) => $"{(points / 100.0).ToString("0.##", CultureInfo.InvariantCulture)}%";

    /// <summary>Formats a time in UTC, to the minute.</summary>
    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Formats an epoch's estimated start time and its number. Use it to show when a blob expires.</summary>
    public static string Start(NetworkDetails network, Epoch epoch) => $"{Time(network.EstimateStart(epoch))}, epoch {epoch}";

    /// <summary>Formats a duration in its two largest units, such as "1 h 30 min". A negative duration is "0 s".</summary>
    public static string Duration(TimeSpan span)
    {
        (int Count, string Unit)[] parts =
            [(span.Days, "d"), (span.Hours, "h"), (span.Minutes, "min"), (span.Seconds, "s"), (span.Milliseconds, "ms")];
        IEnumerable<string> named = parts.Where(static part => part.Count > 0).Take(2).Select(static part => $"{part.Count} {part.Unit}");
        return string.Join(' ', named.DefaultIfEmpty("0 s"));
    }

    /// <summary>Formats an estimated duration, such as "40 minutes", "12 days" or "5 years".</summary>
    public static string RoundDuration(long seconds)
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
}
