using System.Security.Cryptography;
using System.Text;

namespace Walrus.Ledger.Founding;

/// <summary>
/// The secret that all hosts of a cluster share. Every key of the cluster is derived from it with HKDF-SHA256, so changing the salt or a
/// purpose string would lock existing clusters out of their data.
/// </summary>
internal sealed class ClusterSecret
{
    /// <summary>The environment variable that contains the secret.</summary>
    public const string Variable = "Walrus__ClusterSecret";

    /// <summary>The form of a valid secret, for error messages.</summary>
    public const string Expected = "256 random bits as text, such as `openssl rand -base64 32` prints";

    private const int MinBase64Length = 43;
    private const int MinHexLength = 64;
    private const int MinDistinctCharacters = 10;

    private readonly byte[] _key;

    private ClusterSecret(string text) =>
        _key = HKDF.Extract(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(text), "walrus-cloud/cluster-secret/1"u8.ToArray());

    /// <summary>
    /// Parses a cluster secret, ignoring surrounding white space. Returns null if the string is too short or too repetitive to contain 256
    /// random bits.
    /// </summary>
    public static ClusterSecret? TryParse(string text)
    {
        text = text.Trim();
        bool isLong = text.Length >= (text.All(char.IsAsciiHexDigit) ? MinHexLength : MinBase64Length);
        bool isOneWord = text.All(static letter => letter is > ' ' and <= '~');
        return isLong && isOneWord && text.Distinct().Count() >= MinDistinctCharacters && !Repeats(text) ? new ClusterSecret(text) : null;
    }

    /// <summary>Derives a key. The same purpose gives the same bytes on every host, and reveals nothing about other purposes.</summary>
    /// <param name="purpose">A path such as <c>key/protocol/node-3</c>.</param>
    /// <param name="length">The length of the key in bytes.</param>
    public byte[] Derive(string purpose, int length = 32) =>
        HKDF.Expand(HashAlgorithmName.SHA256, _key, length, Encoding.UTF8.GetBytes(purpose));

    /// <summary>Hides the secret from logs.</summary>
    public override string ToString() => "cluster secret";

    /// <summary>Whether the text is a repetition of a shorter string.</summary>
    private static bool Repeats(string text) =>
        Enumerable.Range(1, Math.Min(text.Length / 2, MinBase64Length - 1))
            .Any(period => text.StartsWith(text[period..], StringComparison.Ordinal));
}
