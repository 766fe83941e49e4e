namespace Walrus.Ledger.Accounts;

/// <summary>
/// Parses an account's key file, which contains a zero byte and the secret seed in Base64. The same bytes are also accepted in Bech32, the
/// format in which Sui's wallets and SDK export a key.
/// </summary>
internal static class AccountKeyFile
{
    /// <summary>A description of the format for error messages.</summary>
    public const string Expected = "expected the base64 form of a zero byte and 32 bytes, or an Ed25519 key that starts with suiprivkey";

    private const int Length = 1 + Ed25519Account.SeedLength;
    private const string SuiPrefix = "suiprivkey", Bech32Letters = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private const int DataLetters = (8 * Length + 4) / 5, ChecksumLetters = 6;

    public static string Format(ReadOnlySpan<byte> seed) => Convert.ToBase64String([0, .. seed]);

    /// <summary>Returns the seed, or null if the text is not a valid key file.</summary>
    public static byte[]? Parse(string text)
    {
        Span<byte> bytes = stackalloc byte[Length];
        text = text.Trim();
        bool isComplete = TryReadBech32(text, bytes) || (Convert.TryFromBase64String(text, bytes, out int length) && length == Length);
        return isComplete && bytes[0] == 0 ? bytes[1..].ToArray() : null;
    }

    private static bool TryReadBech32(string text, Span<byte> bytes)
    {
        const int TextLength = 1 + DataLetters + ChecksumLetters;
        if (text.Length != SuiPrefix.Length + TextLength || !text.StartsWith($"{SuiPrefix}1", StringComparison.Ordinal))
            return false;
        int[] values = [.. text[(SuiPrefix.Length + 1)..].Select(static letter => Bech32Letters.IndexOf(letter, StringComparison.Ordinal))];
        IEnumerable<int> covered =
            [.. SuiPrefix.Select(static letter => letter >> 5), 0, .. SuiPrefix.Select(static letter => letter & 31), .. values];
        if (values.Contains(-1) || covered.Aggregate(1, AddToChecksum) != 1)
            return false;

        bytes.Clear();
        for (int bit = 0; bit < 8 * bytes.Length; bit++)
            bytes[bit / 8] |= (byte)(((values[bit / 5] >> (4 - bit % 5)) & 1) << (7 - bit % 8));
        return true;
    }

    /// <summary>Performs one step of the BIP 173 checksum.</summary>
    private static int AddToChecksum(int checksum, int value)
    {
        ReadOnlySpan<int> generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
        int next = ((checksum & 0x1ffffff) << 5) ^ value;
        for (int i = 0; i < generator.Length; i++)
            next ^= ((checksum >> (25 + i)) & 1) * generator[i];
        return next;
    }
}
