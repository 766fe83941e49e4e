using System.Text.RegularExpressions;

namespace Walrus.Dashboard.Explorer;

/// <summary>Converts the ledger's identifiers to readable text.</summary>
internal static partial class Names
{
    /// <summary>Converts a name such as "RevealNonce" to "reveal nonce".</summary>
    public static string Spaced(string name) => Capital().Replace(name, static letter => " " + letter.Value).ToLowerInvariant();

    /// <summary>Converts a rejection reason such as "EInsufficientBalance" to "insufficient balance".</summary>
    public static string OfReason(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return Spaced(reason.Length > 1 && reason[0] == 'E' && char.IsUpper(reason[1]) ? reason[1..] : reason);
    }

    [GeneratedRegex("(?<=[a-z0-9])[A-Z]")]
    private static partial Regex Capital();
}
