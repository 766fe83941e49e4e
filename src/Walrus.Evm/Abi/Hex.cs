using System.Globalization;
using System.Numerics;
using Walrus.Core.Identifiers;

namespace Walrus.Evm.Abi;

/// <summary>Converts bytes and numbers to and from the hexadecimal format of JSON-RPC.</summary>
internal static class Hex
{
    public static string Of(ReadOnlySpan<byte> bytes) => $"0x{Convert.ToHexStringLower(bytes)}";

    public static string Of(Bytes32 word) => $"0x{word}";

    public static string OfNumber(BigInteger number) =>
        number.IsZero ? "0x0" : $"0x{number.ToString("x", CultureInfo.InvariantCulture).TrimStart('0')}";

    /// <exception cref="FormatException">The string is not hexadecimal.</exception>
    public static byte[] ToBytes(string? text) => Convert.FromHexString(DigitsOf(text));

    /// <inheritdoc cref="ToBytes"/>
    public static BigInteger ToNumber(string? text) =>
        BigInteger.Parse($"0{DigitsOf(text)}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    /// <inheritdoc cref="ToBytes"/>
    public static Bytes32 ToWord(string? text) => FindWord(text) ?? throw new FormatException("Expected 0x and 64 hexadecimal digits.");

    public static Bytes32? FindWord(string? text) =>
        text is ['0', 'x', .. { Length: 2 * Bytes32.Length } digits] && digits.All(char.IsAsciiHexDigit)
            ? new Bytes32(Convert.FromHexString(digits))
            : null;

    private static string DigitsOf(string? text) => text is ['0', 'x', .. var digits] ? digits : throw new FormatException("Expected 0x.");
}
