using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Gateway.Administration;

/// <summary>The secret that grants access to the admin API. Only its hash is stored, so logs and memory dumps do not reveal it.</summary>
internal sealed class AdminToken
{
    /// <summary>The minimum length of a token. A shorter token could be guessed.</summary>
    public const int MinLength = 16;

    private readonly byte[] _digest;

    private AdminToken(string text) => _digest = Digest(text);

    /// <summary>
    /// Creates a token from at least <see cref="MinLength"/> printable ASCII characters without spaces, so that it is valid in a header.
    /// </summary>
    public static bool TryCreate(string text, [NotNullWhen(true)] out AdminToken? token)
    {
        ArgumentNullException.ThrowIfNull(text);
        token = text.Length >= MinLength && text.All(static character => character is > ' ' and <= '~') ? new AdminToken(text) : null;
        return token is not null;
    }

    /// <summary>Compares the given string with the token in constant time.</summary>
    public bool Matches(string given) => CryptographicOperations.FixedTimeEquals(Digest(given), _digest);

    private static byte[] Digest(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
