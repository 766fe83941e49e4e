using System.Globalization;
using Walrus.Cli.Options;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Output;

/// <summary>Formats sizes and times in a human-readable form.</summary>
internal static class HumanText
{
    private const ulong FewFrost = 100_000;
    private static readonly string[] Units = ["bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <summary>Formats a size with about three significant digits, such as <c>1.5 MiB</c>.</summary>
    public static string Size(ulong bytes)
    {
        int unit = 0;
        double size = bytes;
        for (; size >= 1024 && unit < Units.Length - 1; unit++)
            size /= 1024;
        string format = unit == 0 || size >= 100 ? "F0" : "0.##";
        return $"{size.ToString(format, CultureInfo.InvariantCulture)} {Units[unit]}";
    }

    /// <summary>Formats an amount as WAL, or as FROST if it is very small. One WAL is 10^9 FROST.</summary>
    public static string Wal(ulong frost) =>
        frost < FewFrost ? string.Create(CultureInfo.InvariantCulture, $"{frost} FROST") : WalOption.ToText(frost);

    /// <summary>Formats a count with a singular or plural noun, such as <c>1 file</c> or <c>2 files</c>.</summary>
    public static string Count(int count, string thing) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {thing}{(count == 1 ? "" : "s")}");

    /// <summary>Formats a time in UTC, to the minute.</summary>
    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Formats an epoch's estimated start time and its number. A blob with this end epoch is stored until that time.</summary>
    public static string Start(NetworkDetails network, Epoch epoch) => $"{Time(network.EstimateStart(epoch))}, epoch {epoch}";

    /// <summary>Formats a duration using its two largest units, such as <c>1 h 30 min</c>.</summary>
    public static string Duration(TimeSpan duration)
    {
        (long Count, string Unit)[] parts =
        [
            ((long)duration.TotalDays, "d"), (duration.Hours, "h"), (duration.Minutes, "min"),
            (duration.Seconds, "s"), (duration.Milliseconds, "ms"),
        ];
        string[] named = [.. parts.Where(static part => part.Count > 0).Take(2)
            .Select(static part => string.Create(CultureInfo.InvariantCulture, $"{part.Count} {part.Unit}"))];
        return named.Length == 0 ? "0 s" : string.Join(' ', named);
    }
}
