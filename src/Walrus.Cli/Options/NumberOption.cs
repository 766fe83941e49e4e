using System.CommandLine;
using System.Globalization;

namespace Walrus.Cli.Options;

/// <summary>Creates options whose value is an integer in a given range.</summary>
internal static class NumberOption
{
    public static Option<string> Create(string name, string unit, string description, long least, long most)
    {
        string limits = most == long.MaxValue ? $"of at least {least}" : $"from {least} to {most}";
        return new Option<string>(name) { Description = description, HelpName = unit }.Accept(
            text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value) && value >= least && value <= most,
            $"a whole number {limits}");
    }

    /// <summary>Returns the option's value, or <paramref name="otherwise"/> if it was not specified.</summary>
    public static long Number(this ParseResult parsed, Option<string> option, long otherwise) =>
        parsed.GetValue(option) is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
