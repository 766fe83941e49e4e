using System.CommandLine;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Options;

/// <summary>Creates options whose value is a 32-byte hash in hexadecimal.</summary>
internal static class HashOption
{
    public static Option<string> Create(string name, string description) =>
        new Option<string>(name) { Description = description, HelpName = "HASH", Required = true }
            .Accept(static text => Find(text) is not null, "64 hexadecimal digits");

    /// <summary>Returns the value of a required hash option.</summary>
    public static Bytes32 Hash(this ParseResult parsed, Option<string> option) => Find(parsed.GetValue(option)!)!.Value;

    private static Bytes32? Find(string text)
    {
        string digits = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..] : text;
        return digits.Length == 2 * Bytes32.Length && digits.All(char.IsAsciiHexDigit) ? new Bytes32(Convert.FromHexString(digits)) : null;
    }
}
