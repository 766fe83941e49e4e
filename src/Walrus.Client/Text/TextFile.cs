using System.Text;
using System.Text.Unicode;

namespace Walrus.Client.Text;

/// <summary>Decodes text files in UTF-8 or UTF-16, with or without a byte order mark (BOM), or in UTF-32 with a BOM.</summary>
internal static class TextFile
{
    private static readonly Encoding BigEndianUtf32 = new UTF32Encoding(bigEndian: true, byteOrderMark: true);

    public static string Read(string path) => Decode(File.ReadAllBytes(path));

    /// <summary>Decodes text and removes its BOM. Invalid bytes become U+FFFD.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        (Encoding encoding, int mark) = Detect(bytes);
        return encoding.GetString(bytes[mark..]);
    }

    /// <summary>Like <see cref="Decode"/>, but a file that is not Unicode is read as Windows-1252.</summary>
    public static string DecodeAny(ReadOnlySpan<byte> bytes) =>
        IsUnicode(bytes) ? Decode(bytes) : CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(bytes[Detect(bytes).Mark..]);

    public static bool IsUnicode(ReadOnlySpan<byte> bytes) => Detect(bytes).Encoding is not UTF8Encoding || Utf8.IsValid(bytes);

    /// <summary>Converts text to UTF-8 for JSON parsers. Input that is already UTF-8 is neither copied nor validated.</summary>
    public static ReadOnlyMemory<byte> ToUtf8(ReadOnlyMemory<byte> bytes)
    {
        (Encoding encoding, int mark) = Detect(bytes.Span);
        return encoding is UTF8Encoding ? bytes[mark..] : Encoding.UTF8.GetBytes(encoding.GetString(bytes.Span[mark..]));
    }

    /// <summary>
    /// Decodes the start of a file for a preview, dropping a truncated last character. Returns null if the file is not text.
    /// </summary>
    public static string? TryDecodeStart(ReadOnlySpan<byte> start, bool isWhole)
    {
        (Encoding encoding, int mark) = Detect(start);
        Decoder decoder = encoding.GetDecoder();
        decoder.Fallback = new DecoderReplacementFallback("\uffff");
        char[] letters = new char[encoding.GetMaxCharCount(start.Length)];
        ReadOnlySpan<char> text = letters.AsSpan(0, decoder.GetChars(start[mark..], letters, flush: isWhole));

        // Most byte sequences are valid UTF-16, so without a BOM, accept only alphabetic scripts.
        bool isGuess = mark == 0 && encoding is UnicodeEncoding;
        if (isGuess && (text.Length < 2 || text.ContainsAnyInRange('\0', '\b') || text.ContainsAnyInRange('\u2200', '\uffff')))
            return null;
        return text.ContainsAny('\0', '\uffff') ? null : text.ToString();
    }

    /// <summary>Detects the encoding and the BOM length. UTF-16 without a BOM is recognized only if its first character is ASCII.</summary>
    private static (Encoding Encoding, int Mark) Detect(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, 3),
        [0xFF, 0xFE, 0, 0, ..] => (Encoding.UTF32, 4),
        [0, 0, 0xFE, 0xFF, ..] => (BigEndianUtf32, 4),
        [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
        [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
        [> 0 and < 0x80, 0, ..] => (Encoding.Unicode, 0),
        [0, > 0 and < 0x80, ..] => (Encoding.BigEndianUnicode, 0),
        _ => (Encoding.UTF8, 0),
    };
}
