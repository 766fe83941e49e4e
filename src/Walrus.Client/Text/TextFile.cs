using System.Text.Unicode;

namespace Walrus.Client.Text;

/// <summary>Decodes bytes as <see cref="File.ReadAllText(string)"/> does: as UTF-8, unless a byte order mark names another form.</summary>
internal static class TextFile
{
    /// <summary>Decodes text, and removes its byte order mark. Invalid bytes become U+FFFD.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        using StreamReader reader = new(new MemoryStream(bytes.ToArray()));
        return reader.ReadToEnd();
    }

    /// <summary>Decodes a file that must not be misread. Returns null if it has invalid bytes or NUL characters.</summary>
    public static string? TryDecode(ReadOnlySpan<byte> bytes) => TryDecodeStart(bytes, isWhole: true);

    /// <summary>Like <see cref="TryDecode"/>, but accepts only UTF-8, to which a shell cannot append another encoding unnoticed.</summary>
    public static string? TryDecodeUtf8(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) ? TryDecode(bytes) : null;

    /// <summary>Like <see cref="TryDecode"/>, but drops a truncated last character unless the bytes are the whole file.</summary>
    public static string? TryDecodeStart(ReadOnlySpan<byte> start, bool isWhole)
    {
        string text = isWhole ? Decode(start) : Decode(start).TrimEnd('\ufffd');
        bool isValid = Utf8.IsValid(start) || !text.Contains('\ufffd', StringComparison.Ordinal);
        return isValid && !text.Contains('\0', StringComparison.Ordinal) ? text : null;
    }
}
