using System.Globalization;
using Walrus.Client.Text;

namespace Walrus.Client.S3;

/// <summary>
/// Reads and prints the moment of a rewind. A time without a fraction includes that whole second, because listings show
/// only seconds, and a rewind to the time of a version must bring back that version.
/// </summary>
internal static class RewindTime
{
    public const string Expected = "an age such as 2h, or a time such as \"2027-01-04 09:00\" or 2027-01-04T08:00:00Z";

    // Only the year may come first, because 01/04 is a different day in different countries.
    private static readonly string[] Clocks =
        ["yyyy-MM-dd HH:mm", "yyyy-MM-dd'T'HH:mm", "yyyy-MM-dd HH:mm:ss.FFFFFFF", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF"];

    private static readonly string[] WithoutZone = ["yyyy-MM-dd", .. Clocks];

    private static readonly string[] WithZone =
        [.. from clock in Clocks from zone in new[] { "'Z'", " 'UTC'", "zzz", " zzz" } select clock + zone];

    public static bool IsValid(string text) => Quantity.TryParseDuration(text, out _) || ParseZoned(text) is not null
        || ParseLocal(text) is not null;

    /// <summary>Whether a valid value of <c>--to</c> is a time without a fraction.</summary>
    public static bool IsWholeSecond(string text) => !Quantity.TryParseDuration(text, out _) && !HasFraction(text);

    /// <summary>Says why a local time cannot be read, if a change of the clocks skips or repeats it.</summary>
    public static (string Problem, string Advice)? FindClockChange(string text, TimeZoneInfo zone) =>
        ParseLocal(text) is { } local && (zone.IsInvalidTime(local) || zone.IsAmbiguousTime(local))
            ? ($"'{text}' {(zone.IsInvalidTime(local) ? "did not occur" : "occurred twice")} in {zone.Id}, because the clocks changed.",
                $"Add the offset from UTC, as in \"{Describe(new DateTimeOffset(local, zone.BaseUtcOffset), text)}\".")
            : null;

    /// <summary>Reads a valid value of <c>--to</c>, and says in words how it was read.</summary>
    public static (S3RewindOrder Order, string Reading) Read(string text, TimeZoneInfo zone)
    {
        if (Quantity.TryParseDuration(text, out TimeSpan age))
            return (new S3RewindOrder(Ago: age), $"{HumanText.Duration(age)} ago");
        if (ParseZoned(text) is { } zoned)
            return (OrderFor(zoned, text), Describe(zoned, text));

        DateTime local = ParseLocal(text)!.Value;
        DateTimeOffset time = new(local, zone.GetUtcOffset(local));
        return (OrderFor(time, text), $"{Describe(time, text)}, local time");
    }

    /// <summary>Formats a time exactly, as one word that <c>--to</c> reads in any time zone.</summary>
    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Formats the second that contains a time, as a listing does.</summary>
    public static string FormatSecond(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static bool HasFraction(string text) => text.Split('.') is [_, [>= '0' and <= '9', ..]];

    private static S3RewindOrder OrderFor(DateTimeOffset time, string text) =>
        new(To: HasFraction(text) ? time : time.AddMilliseconds(999));

    private static string Describe(DateTimeOffset time, string text) =>
        time.ToString(HasFraction(text) ? "yyyy-MM-dd HH:mm:ss.fff zzz" : "yyyy-MM-dd HH:mm:ss zzz", CultureInfo.InvariantCulture);

    private static DateTimeOffset? ParseZoned(string text) =>
        DateTimeOffset.TryParseExact(text, WithZone, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time
            : null;

    // The first and the last year are left out, because an offset could move them out of range.
    private static DateTime? ParseLocal(string text) =>
        DateTime.TryParseExact(text, WithoutZone, CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime time)
        && time.Year is > 1 and < 9999
            ? time
            : null;
}
