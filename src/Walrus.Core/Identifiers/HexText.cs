using System.Diagnostics.CodeAnalysis;

namespace Walrus.Core.Identifiers;

/// <summary>Parses and formats the <c>0x…</c> strings that represent object ids and addresses (HTTP API 1).</summary>
internal static class HexText
{
    public static bool TryParse([NotNullWhen(true)] string? text, out Bytes32 bytes)
    {
        bytes = default;
        if (text is null || text.Length is < 3 or > 2 + 2 * Bytes32.Length || !text.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
            return false;
        return Bytes32.TryParse(text[2..].PadLeft(2 * Bytes32.Length, '0'), out bytes);
    }

    public static string Format(Bytes32 bytes) => "0x" + bytes;
}
