using System.Diagnostics.CodeAnalysis;
using Nethereum.Util;
using Walrus.Core.Identifiers;

namespace Walrus.Evm.Abi;

/// <summary>The address of an account or a contract. As a token address, the default value means the chain's native currency.</summary>
/// <param name="Word">The address in ABI encoding: 12 zero bytes followed by its 20 bytes.</param>
internal readonly record struct EvmAddress(Bytes32 Word)
{
    public const string Form = "0x and 40 hexadecimal digits, with a valid checksum if their case is mixed";

    private const int Digits = 40, Padding = 2 * Bytes32.Length - Digits;

    public bool IsZero => this == default;

    public static bool TryParse([NotNullWhen(true)] string? text, out EvmAddress address)
    {
        address = default;
        if (text is not ['0', 'x', .. { Length: Digits } digits] || !digits.All(char.IsAsciiHexDigit))
            return false;
        if (digits.Any(char.IsAsciiLetterUpper) && digits.Any(char.IsAsciiLetterLower) && !AddressUtil.Current.IsChecksumAddress(text))
            return false;
        address = new EvmAddress(new Bytes32(Convert.FromHexString(digits.PadLeft(Padding + Digits, '0'))));
        return true;
    }

    /// <summary>Parses a token address or the keyword <c>native</c>.</summary>
    public static bool TryParseToken(string text, out EvmAddress token) => TryParse(text, out token) || text == "native";

    /// <exception cref="FormatException">The string is not a valid address.</exception>
    public static EvmAddress Parse(string text) =>
        TryParse(text, out EvmAddress address) ? address : throw new FormatException($"Expected an address: {Form}.");

    public string ToTokenName() => IsZero ? "native" : ToString();

    public override string ToString() => $"0x{Word.ToString()[Padding..]}";
}
