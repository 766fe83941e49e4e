using System.Globalization;

namespace Walrus.Client.Text;

/// <summary>Parses durations and sizes that are written as a number and a unit.</summary>
internal static class Quantity
{
    private static readonly (string Unit, long Milliseconds)[] Durations =
    [
        ("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000), ("d", 86_400_000),
        ("w", 604_800_000), ("mo", 2_629_800_000), ("y", 31_557_600_000),
    ];

    private static readonly (string Unit, long Bytes)[] Sizes =
    [
        ("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("TiB", 1L << 40),
        ("KB", 1000), ("MB", 1_000_000), ("GB", 1_000_000_000), ("TB", 1_000_000_000_000), ("B", 1), ("", 1),
    ];

    /// <summary>Reads a duration: <c>500ms</c>, <c>60s</c>, <c>5m</c>, <c>1h</c>, <c>14d</c>, <c>2w</c>, <c>6mo</c>, <c>5y</c>.</summary>
    public static bool TryParseDuration(string text, out TimeSpan duration)
    {
        bool ok = TryParse(text, Durations, out long milliseconds) && milliseconds < TimeSpan.MaxValue.TotalMilliseconds;
        duration = TimeSpan.FromMilliseconds(ok ? milliseconds : 0);
        return ok;
    }

    /// <summary>Reads a number of bytes: <c>10MiB</c>, <c>1GB</c>, <c>512</c>.</summary>
    public static bool TryParseSize(string text, out long bytes) => TryParse(text, Sizes, out bytes);

    /// <summary>Reads a size as pages and commands print it, such as <c>1.5 GB</c>. It needs a unit, and may have a fraction.</summary>
    internal static bool TryParseSizeWithUnit(string text, out long bytes)
    {
        (string unit, long factor) = Array.Find(Sizes, size => text.EndsWith(size.Unit, StringComparison.OrdinalIgnoreCase));
        bool isValid = decimal.TryParse(
            text[..^unit.Length].TrimEnd(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal count)
            && unit is not "" && count <= long.MaxValue / factor;
        bytes = isValid ? (long)(count * factor) : 0;
        return isValid;
    }

    private static bool TryParse(string text, (string Unit, long Factor)[] units, out long value)
    {
        foreach ((string unit, long factor) in units)
        {
            if (!text.EndsWith(unit, StringComparison.OrdinalIgnoreCase))
                continue;
            string number = text[..^unit.Length].TrimEnd();
            if (!long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long count) || count > long.MaxValue / factor)
                continue;
            value = count * factor;
            return true;
        }

        value = 0;
        return false;
    }
}
