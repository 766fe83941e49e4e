using System.Text;

namespace Walrus.Support;

/// <summary>Encodes text in the ways that editors and shells save it.</summary>
public static class SavedText
{
    private static readonly Encoding[] Unicode = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>Returns the text in plain UTF-8, and in UTF-8, UTF-16LE and UTF-16BE with a byte order mark.</summary>
    public static IEnumerable<byte[]> InEveryEncoding(string text) =>
        [Encoding.UTF8.GetBytes(text), .. Unicode.Select(encoding => (byte[])[.. encoding.Preamble, .. encoding.GetBytes(text)])];

    /// <summary>Returns the text in the encodings that a reader could only guess: UTF-16 without a byte order mark, and Latin-1.</summary>
    public static IEnumerable<byte[]> WithoutMark(string text) =>
        [Encoding.Unicode.GetBytes(text), Encoding.BigEndianUnicode.GetBytes(text), Encoding.Latin1.GetBytes(text)];
}
