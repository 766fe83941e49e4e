using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Gateway.Administration;

/// <summary>The secret that opens the admin API. Only its digest is kept, so that no log and no dump of memory shows it.</summary>
public sealed class AdminToken
{
    /// <summary>Fewest characters: a shorter one could be guessed.</summary>
    public const int MinLength = 16;

    private readonly byte[] _digest;

    private AdminToken(string text) => _digest = Digest(text);

    /// <summary>
    /// Takes a token of at least <see cref="MinLength"/> printable ASCII characters without spaces, which is what a header can carry.
    /// </summary>
    public static bool TryCreate(string text, [NotNullWhen(true)] out AdminToken? token)
    {
        ArgumentNullException.ThrowIfNull(text);
        token = text.Length >= MinLength && text.All(static character => character is > ' ' and <= '~') ? new AdminToken(text) : null;
        return token is not null;
    }

    /// <summary>Whether this is the token. Takes equally long wherever a wrong one differs.</summary>
    public bool Matches(string given) => CryptographicOperations.FixedTimeEquals(Digest(given), _digest);

    private static byte[] Digest(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
