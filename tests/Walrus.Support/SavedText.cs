using System.Text;

namespace Walrus.Support;

/// <summary>Encodes text in the ways that editors and shells save it.</summary>
public static class SavedText
{
    /// <summary>Returns the text in UTF-8, UTF-16LE and UTF-16BE, each with and without a byte order mark.</summary>
    public static IEnumerable<byte[]> InEveryEncoding(string text) =>
        from encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode }
        from mark in new[] { [], encoding.GetPreamble() }
        select (byte[])[.. mark, .. encoding.GetBytes(text)];
}
