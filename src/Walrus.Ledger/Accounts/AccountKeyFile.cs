namespace Walrus.Ledger.Accounts;

/// <summary>The text of an account's key file: a zero byte and the secret seed, in base64.</summary>
internal static class AccountKeyFile
{
    /// <summary>The format in words, for error messages.</summary>
    public const string Expected = "expected the base64 form of a zero byte and 32 bytes";

    public static string Format(ReadOnlySpan<byte> seed) => Convert.ToBase64String([0, .. seed]);

    /// <summary>The seed, or null if the text is not a key file.</summary>
    public static byte[]? Parse(string text)
    {
        Span<byte> bytes = stackalloc byte[1 + Ed25519Account.SeedLength];
        bool isComplete = Convert.TryFromBase64String(text.Trim(), bytes, out int length) && length == bytes.Length;
        return isComplete && bytes[0] == 0 ? bytes[1..].ToArray() : null;
    }
}
