using System.Text.RegularExpressions;
using Walrus.Client.Text;

namespace Walrus.Client.Encryption;

/// <summary>Parses the content of a key file, which holds a 32-byte key as raw bytes, hex, Base64 or Base64url.</summary>
internal static partial class EncryptionKeyFile
{
    public const int KeyBytes = 32, MaxBytes = 1024;

    /// <summary>Returns the key, or null if the content is not a key.</summary>
    public static byte[]? Parse(ReadOnlySpan<byte> content)
    {
        // A random key almost never consists of 32 printable bytes. Such content is probably a password or half of a hex key, so reject it.
        if (content.Length == KeyBytes)
            return IsPrintable(content) ? null : content.ToArray();
        if (content.Length > MaxBytes)
            return null;

        // A key's text is ASCII, so without its zero bytes, it is the same in every form of Unicode.
        string text = TextFile.Decode(content).Replace("\0", "", StringComparison.Ordinal).Trim();
        string joined = string.Concat(text.Where(static letter => !char.IsWhiteSpace(letter)));
        if (Hex().IsMatch(joined))
            return Convert.FromHexString(joined[^(2 * KeyBytes)..]);

        // Ignore white space only in text that ends with '='. Otherwise a passphrase of several words could be mistaken for Base64.
        string padded = joined.EndsWith('=') ? joined : $"{text}=";
        return Base64().IsMatch(padded) ? Convert.FromBase64String(padded.Replace('-', '+').Replace('_', '/')) : null;
    }

    private static bool IsPrintable(ReadOnlySpan<byte> content) =>
        content.ToArray().All(static value => (char)value is (>= ' ' and <= '~') or '\r' or '\n');

    [GeneratedRegex("^(0x)?[0-9a-fA-F]{64}$")]
    private static partial Regex Hex();

    // The last character before "=" encodes four key bits and two zero bits, so it has only 16 possible values.
    [GeneratedRegex("^[A-Za-z0-9+/_-]{42}[AEIMQUYcgkosw048]=$")]
    private static partial Regex Base64();
}
