using System.Text.RegularExpressions;
using Walrus.Client.Text;

namespace Walrus.Sdk;

/// <summary>Reads an encryption key from a file's content: 32 bytes that are raw, in hex, or in Base64 with either alphabet.</summary>
internal static partial class EncryptionKeyFile
{
    public const int KeyBytes = 32, MaxBytes = 1024;

    /// <summary>Returns the key, or null if the content is not a key.</summary>
    public static byte[]? Parse(ReadOnlySpan<byte> content)
    {
        // Random bytes are practically never all printable, so such a file holds a password or half of a key.
        if (content.Length == KeyBytes)
            return IsPrintable(content) ? null : content.ToArray();
        if (content.Length > MaxBytes)
            return null;

        string text = TextFile.Decode(content).Trim();
        string joined = string.Concat(text.Where(static letter => !char.IsWhiteSpace(letter)));
        if (Hex().IsMatch(joined))
            return Convert.FromHexString(joined[^(2 * KeyBytes)..]);

        // Without padding, white space is not allowed, because the words of a passphrase could then pass for Base64.
        string padded = joined.EndsWith('=') ? joined : $"{text}=";
        return Base64().IsMatch(padded) ? Convert.FromBase64String(padded.Replace('-', '+').Replace('_', '/')) : null;
    }

    private static bool IsPrintable(ReadOnlySpan<byte> content) =>
        content.ToArray().All(static value => (char)value is (>= ' ' and <= '~') or '\r' or '\n');

    [GeneratedRegex("^(0x)?[0-9a-fA-F]{64}$")]
    private static partial Regex Hex();

    // The last letter carries two bits of padding, which are zero.
    [GeneratedRegex("^[A-Za-z0-9+/_-]{42}[AEIMQUYcgkosw048]=$")]
    private static partial Regex Base64();
}
