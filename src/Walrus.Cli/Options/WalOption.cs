using System.CommandLine;
using Walrus.Client.Text;

namespace Walrus.Cli.Options;

/// <summary>Creates options whose value is an amount of WAL with up to nine decimals. Commands receive the amount in FROST.</summary>
internal static class WalOption
{
    /// <summary>The expected format of an amount.</summary>
    public const string Form = "an amount of WAL above 0, such as 1.5";

    public static Option<string> Create(string name, string description) =>
        new Option<string>(name) { Description = description, HelpName = "WAL" }.Accept(IsAmount, Form);

    /// <summary>Returns whether a string is a valid amount of WAL.</summary>
    public static bool IsAmount(string text) => TryParse(text, out _);

    /// <summary>Parses an amount of WAL and returns it in FROST.</summary>
    /// <exception cref="FormatException">The string is not a valid amount.</exception>
    public static ulong ParseFrost(string text) =>
        TryParse(text, out ulong frost) ? frost : throw new FormatException($"'{text}' is not {Form}.");

    /// <summary>Returns the option's amount in FROST, or null if it was not specified.</summary>
    public static ulong? Frost(this ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text && TryParse(text, out ulong frost) ? frost : null;

    private static bool TryParse(string text, out ulong frost) => WalInput.TryParse(text, out frost) && frost > 0;
}
