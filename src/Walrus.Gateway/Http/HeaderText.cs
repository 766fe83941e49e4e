using System.Buffers;

namespace Walrus.Gateway.Http;

/// <summary>Checks whether text from users is safe to send as a header.</summary>
internal static class HeaderText
{
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~");

    /// <summary>Returns whether the string is a valid header name.</summary>
    public static bool IsName(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExcept(NameCharacters);

    /// <summary>Returns whether the string can be sent as a UTF-8 header value without line breaks or loss of characters.</summary>
    public static bool IsValue(string text) =>
        text.Length > 0 && !text.Any(char.IsControl) && !char.IsWhiteSpace(text[0]) && !char.IsWhiteSpace(text[^1]) && IsUnicode(text);

    /// <summary>
    /// Returns whether the string has only visible ASCII characters and spaces, as required for headers that clients compare.
    /// </summary>
    public static bool IsAsciiValue(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private static bool IsUnicode(string text)
    {
        for (int i = 0; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i]))
                continue;
            if (i + 1 == text.Length || !char.IsSurrogatePair(text[i], text[i + 1]))
                return false;
            i++;
        }

        return true;
    }
}
