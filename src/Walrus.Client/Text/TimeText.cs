using System.Globalization;

namespace Walrus.Client.Text;

/// <summary>Parses the dates and times that users and their programs send.</summary>
internal static class TimeText
{
    /// <summary>
    /// Parses a time that starts with the year, or has the format of HTTP. Without an offset, it is in UTC. Returns null for any other
    /// text, because the day and the month of 01.12.2099 could be swapped.
    /// </summary>
    public static DateTimeOffset? Parse(string? text)
    {
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim();
        bool isTime = trimmed.Length > 4 && !trimmed[..4].ContainsAnyExceptInRange('0', '9')
            ? DateTimeOffset.TryParse(trimmed, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            : DateTimeOffset.TryParseExact(trimmed, "R", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
        return isTime ? time.ToUniversalTime() : null;
    }
}
