using System.Text;
using System.Text.Unicode;

namespace Walrus.S3.Protocol.Requests;

/// <summary>
/// The encoding of S3's headers. Most clients send UTF-8, but browsers and Python send Latin-1, and each client expects to get the same
/// bytes back. If a value is not UTF-8, its non-ASCII bytes are mapped to private-use characters so that they round-trip.
/// </summary>
internal sealed class HeaderBytes : Encoding
{
    public static readonly HeaderBytes Instance = new();

    private const char Escape = '\uF700', First = '\uF780', Last = '\uF7FF';

    /// <summary>Returns the string that the client intended and signed.</summary>
    public static string AsText(string value) => IsEscaped(value) ? Latin1.GetString(Instance.GetBytes(value)) : value;

    public override int GetCharCount(byte[] bytes, int index, int count) =>
        IsPlainUtf8(bytes.AsSpan(index, count)) ? UTF8.GetCharCount(bytes, index, count) : count;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        if (IsPlainUtf8(bytes.AsSpan(byteIndex, byteCount)))
            return UTF8.GetChars(bytes, byteIndex, byteCount, chars, charIndex);
        foreach (byte value in bytes.AsSpan(byteIndex, byteCount))
            chars[charIndex++] = (char)(value < 0x80 ? value : Escape + value);
        return byteCount;
    }

    public override int GetByteCount(char[] chars, int index, int count) => Encode(chars.AsSpan(index, count)).Length;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex)
    {
        byte[] encoded = Encode(chars.AsSpan(charIndex, charCount));
        encoded.CopyTo(bytes, byteIndex);
        return encoded.Length;
    }

    // Kestrel writes headers with these two overloads. The base versions would allocate an array the size of the output buffer.
    public override int GetByteCount(ReadOnlySpan<char> chars) => IsEscaped(chars) ? Encode(chars).Length : UTF8.GetByteCount(chars);

    public override int GetBytes(ReadOnlySpan<char> chars, Span<byte> bytes)
    {
        if (!IsEscaped(chars))
            return UTF8.GetBytes(chars, bytes);
        byte[] encoded = Encode(chars);
        encoded.CopyTo(bytes);
        return encoded.Length;
    }

    public override int GetMaxByteCount(int charCount) => UTF8.GetMaxByteCount(charCount);

    public override int GetMaxCharCount(int byteCount) => UTF8.GetMaxCharCount(byteCount);

    private static bool IsEscaped(ReadOnlySpan<char> value) => value.ContainsAnyInRange(First, Last);

    /// <summary>Whether the bytes need no escaping. Valid UTF-8 is escaped too if it contains one of the private-use characters.</summary>
    private static bool IsPlainUtf8(ReadOnlySpan<byte> bytes) =>
        Ascii.IsValid(bytes) || (Utf8.IsValid(bytes) && !IsEscaped(UTF8.GetString(bytes)));

    private static byte[] Encode(ReadOnlySpan<char> value) => IsEscaped(value) && !value.ContainsAnyInRange('\x80', (char)(First - 1))
        ? [.. value.ToArray().Select(static letter => (byte)letter)]
        : UTF8.GetBytes(value.ToArray());
}
