using System.Globalization;
using Walrus.Cli.Options;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Output;

/// <summary>Sizes and times as people read them.</summary>
internal static class HumanText
{
    private const ulong FewFrost = 100_000;
    private static readonly string[] Units = ["bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <summary>A size with three digits or so: <c>1.5 MiB</c>.</summary>
    public static string Size(ulong bytes)
    {
        int unit = 0;
        double size = bytes;
        for (; size >= 1024 && unit < Units.Length - 1; unit++)
            size /= 1024;
        string format = unit == 0 || size >= 100 ? "F0" : "0.##";
        return $"{size.ToString(format, CultureInfo.InvariantCulture)} {Units[unit]}";
    }

    /// <summary>An amount of WAL; a very small one in FROST, of which a WAL has 10^9.</summary>
    public static string Wal(ulong frost) =>
        frost < FewFrost ? string.Create(CultureInfo.InvariantCulture, $"{frost} FROST") : WalOption.ToText(frost);

    /// <summary>A number of things: <c>1 file</c>, <c>2 files</c>.</summary>
    public static string Count(int count, string thing) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {thing}{(count == 1 ? "" : "s")}");

    /// <summary>A time to the minute, in UTC.</summary>
    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>About when an epoch begins, and its number: until then a blob is stored whose end it is.</summary>
    public static string Start(NetworkDetails network, Epoch epoch) => $"{Time(network.EstimateStart(epoch))}, epoch {epoch}";

    /// <summary>A duration in its largest units: <c>1 h 30 min</c>.</summary>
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
