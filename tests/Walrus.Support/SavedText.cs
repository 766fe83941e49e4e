using System.Text;

namespace Walrus.Support;

/// <summary>Text as editors and shells save it.</summary>
public static class SavedText
{
    /// <summary>In UTF-8 and both orders of UTF-16, each with and without a byte order mark.</summary>
    public static IEnumerable<byte[]> InEveryEncoding(string text) =>
        from encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode }
        from mark in new[] { [], encoding.GetPreamble() }
        select (byte[])[.. mark, .. encoding.GetBytes(text)];
}
