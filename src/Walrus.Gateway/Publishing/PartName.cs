using System.Text;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Recovers the original name of a form part. Some clients escape with a backslash, others write <c>"</c> as <c>%22</c> and leave
/// backslashes unescaped, and a few send <c>name*</c>. The convention must be inferred from the header itself (HTTP API 5.2).
/// </summary>
internal static class PartName
{
    private const string ExtendedPrefix = "utf-8''";

    /// <summary>Reads the name from a part's <c>Content-Disposition</c>. Returns null if there is none.</summary>
    public static string? Read(string? disposition)
    {
        string? extended = null;
        for (int at = Next(disposition, 0); at > 0; at = Next(disposition, at))
        {
            int equals = disposition!.IndexOf('=', at);
            if (equals < 0)
                break;
            string key = disposition[at..equals].Trim();
            string value = ReadValue(disposition, equals + 1, out at);
            if (key.Equals("name", StringComparison.OrdinalIgnoreCase) && value.Length > 0)
                return Decode(value);
            if (key.Equals("name*", StringComparison.OrdinalIgnoreCase)
                && value.StartsWith(ExtendedPrefix, StringComparison.OrdinalIgnoreCase))
                extended = Uri.UnescapeDataString(value[ExtendedPrefix.Length..]);
        }

        return string.IsNullOrEmpty(extended) ? null : extended;
    }

    /// <summary>Returns the index of the next parameter, or 0 if there is none.</summary>
    private static int Next(string? text, int from) => (text?.IndexOf(';', from) ?? -1) + 1;

    private static string ReadValue(string text, int start, out int end)
    {
        while (start < text.Length && text[start] == ' ')
            start++;
        if (start < text.Length && text[start] == '"')
            return ReadQuoted(text, start + 1, out end);
        end = text.IndexOf(';', start);
        end = end < 0 ? text.Length : end;
        return text[start..end].Trim();
    }

    private static string ReadQuoted(string text, int start, out int end)
    {
        StringBuilder value = new();
        for (end = start; end < text.Length && !(text[end] == '"' && IsLast(text, end)); end++)
        {
            // Treat a backslash as an escape, except right before the closing quote. Browsers do not escape a backslash at the end of a
            // name.
            if (text[end] == '\\' && end + 1 < text.Length && text[end + 1] is '\\' or '"' or ' '
                && !(text[end + 1] == '"' && IsLast(text, end + 1)))
                end++;
            value.Append(text[end]);
        }

        return value.ToString();
    }

    /// <summary>Returns whether this quote ends a value, which is the case if it is followed by another parameter or by nothing.</summary>
    private static bool IsLast(string text, int quote) => text.AsSpan(quote + 1).TrimStart(' ') is [] or [';', ..];

    /// <summary>Decodes a name. .NET sends non-ASCII names as MIME encoded words.</summary>
    private static string Decode(string value)
    {
        byte[] bytes = new byte[value.Length];
        return value.Split('?') is ["=", "utf-8", "B", string word, "="] && Convert.TryFromBase64String(word, bytes, out int length)
            ? Encoding.UTF8.GetString(bytes, 0, length)
            : value.Replace("%22", "\"", StringComparison.Ordinal);
    }
}
