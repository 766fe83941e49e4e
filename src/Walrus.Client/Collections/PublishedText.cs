using System.Text;
using System.Text.Unicode;
using Walrus.Client.Text;

namespace Walrus.Client.Collections;

/// <summary>
/// Reads the files of a site, and is the only reader that guesses an encoding. A published <c>_redirects</c> cannot be saved again, so it
/// must keep its meaning. The search for secrets reads files in the same way, because anyone who downloads them can guess too.
/// </summary>
internal static class PublishedText
{
    /// <summary>UTF-16 without a byte order mark is known by its first letter, which must be ASCII. Windows-1252 comes last.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, 0, 0xFE, 0xFF, ..] => TextFile.Decode(bytes),
        [> 0 and < 0x80, 0, ..] => Encoding.Unicode.GetString(bytes),
        [0, > 0 and < 0x80, ..] => Encoding.BigEndianUnicode.GetString(bytes),
        _ when Utf8.IsValid(bytes) => TextFile.Decode(bytes),
        _ => CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(bytes is [0xEF, 0xBB, 0xBF, ..] ? bytes[3..] : bytes),
    };
}
