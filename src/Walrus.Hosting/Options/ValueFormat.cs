using System.Globalization;
using System.Net;
using Walrus.Client.Text;

namespace Walrus.Hosting.Options;

/// <summary>The syntax and range of an option's value.</summary>
/// <typeparam name="T">A nullable type.</typeparam>
/// <param name="Expected">A description of the valid values, for help text and error messages.</param>
/// <param name="TryParse">Returns null for an invalid value.</param>
/// <param name="Show">Formats a default value as a user would type it.</param>
internal sealed record ValueFormat<T>(string Expected, Func<string, T> TryParse, Func<T, string>? Show = null)
{
    /// <summary>Whether error messages omit the value.</summary>
    public bool IsSecret { get; init; }

    /// <exception cref="OptionException">The value is invalid.</exception>
    public T Parse(string option, string text) =>
        TryParse(text) ?? throw new OptionException($"--{option}{(IsSecret ? "" : $" {text.WithoutPassword()}")}: expected {Expected}.");

    public string Format(T value) => Show?.Invoke(value) ?? string.Create(CultureInfo.InvariantCulture, $"{value}");
}

/// <summary>The formats that options share.</summary>
internal static class ValueFormats
{
    private static readonly (string Unit, long Factor)[] SizeUnits =
        [("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("", 1)];
    private static readonly (string Unit, long Factor)[] TimeUnits =
        [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1)];

    public static ValueFormat<string?> Text { get; } = new("text", static text => text);

    public static ValueFormat<string?> FilePath { get; } = Text with { Expected = "a path" };

    public static ValueFormat<int?> Port { get; } = Number(1, ushort.MaxValue);

    public static ValueFormat<bool?> Flag { get; } = new(
        "true or false",
        static text => text switch { "true" or "True" or "on" => true, "false" or "False" or "off" => false, _ => null },
        static value => value == true ? "true" : "false");

    public static ValueFormat<ulong?> WholeNumber { get; } =
        new("a whole number", static text => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong n) ? n : null);

    public static ValueFormat<IPAddress?> Address { get; } =
        new("an IP address", static text => IPAddress.TryParse(text, out IPAddress? address) ? address : null);

    public static ValueFormat<Uri?> Url { get; } = new(
        "an http or https URL",
        static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" ? url : null);

    public static ValueFormat<Uri[]?> Urls { get; } = new(
        "an http or https URL, or several in a comma-separated list",
        static text => text.Split(',', StringSplitOptions.TrimEntries).Select(Url.TryParse).ToList() is var urls && !urls.Contains(null)
            ? [.. urls.OfType<Uri>().Distinct()]
            : null);

    public static ValueFormat<IReadOnlyDictionary<string, Uri>?> NamedUrls { get; } = new(
        "a comma-separated list of NAME=URL, with each name once",
        static text =>
        {
            Dictionary<string, Uri> urls = [];
            foreach (string item in text.Split(','))
            {
                string[] parts = item.Split('=', 2, StringSplitOptions.TrimEntries);
                if (parts is not [{ Length: > 0 } name, string address] || Url.TryParse(address) is not { } url || !urls.TryAdd(name, url))
                    return null;
            }

            return urls;
        });

    public static ValueFormat<IReadOnlyList<string>?> CommaList { get; } = new(
        "a comma-separated list",
        static text => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        static list => string.Join(", ", list!));

    public static ValueFormat<int?> Number(int min, int max) => new(
        $"a number from {min} to {max}",
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int n) && n >= min && n <= max ? n : null);

    public static ValueFormat<long?> Size(long min = 1, long max = long.MaxValue) => new(
        max < long.MaxValue ? $"a size of at most {ShowSize(max)}"
            : min > 1 ? $"a size of at least {ShowSize(min)}"
            : "a size such as 10MiB or 2GiB",
        text => Quantity.TryParseSize(text, out long bytes) && bytes >= min && bytes <= max ? bytes : null,
        static bytes => ShowSize(bytes!.Value));

    /// <summary>Parses a size, or the word for no limit, which becomes the largest number.</summary>
    public static ValueFormat<long?> SizeOrUnlimited(long min) => new(
        $"{Size(min).Expected}, or unlimited",
        text => text.Equals("unlimited", StringComparison.OrdinalIgnoreCase) ? long.MaxValue : Size(min).TryParse(text),
        static bytes => ShowSize(bytes!.Value));

    public static ValueFormat<TimeSpan?> Duration(TimeSpan min = default) => new(
        "a duration such as 60s or 1h" + (min > TimeSpan.Zero ? $", at least {ShowDuration(min)}" : ""),
        text => Quantity.TryParseDuration(text, out TimeSpan duration) && duration >= min ? duration : null,
        static duration => ShowDuration(duration!.Value));

    /// <summary>Parses the members of an enumeration by name, ignoring case.</summary>
    public static ValueFormat<T?> OneOf<T>(params T[] choices) where T : struct, Enum
    {
        // Acronyms stay uppercase.
        static string Word(T? choice) => $"{choice}".Count(char.IsUpper) > 1 ? $"{choice}" : $"{choice}".ToLowerInvariant();
        T?[] all = [.. choices.Cast<T?>()];
        return new(
            string.Join(", ", all.Select(Word)),
            text => all.FirstOrDefault(choice => text.Equals(Word(choice), StringComparison.OrdinalIgnoreCase)),
            Word);
    }

    /// <summary>Restricts a format to the values that satisfy a predicate.</summary>
    public static ValueFormat<T?> Where<T>(this ValueFormat<T?> format, string expected, Func<T, bool> isValid) where T : class =>
        format with { Expected = expected, TryParse = text => format.TryParse(text) is { } value && isValid(value) ? value : null };

    public static string ShowSize(long bytes) => bytes == 0 ? "0" : InLargestUnit(bytes, SizeUnits);

    public static string ShowDuration(TimeSpan time) =>
        time == TimeSpan.Zero ? "0s" : InLargestUnit((long)time.TotalMilliseconds, TimeUnits);

    private static string InLargestUnit(long value, (string Unit, long Factor)[] units)
    {
        (string unit, long factor) = units.First(unit => value % unit.Factor == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{value / factor}{unit}");
    }
}
