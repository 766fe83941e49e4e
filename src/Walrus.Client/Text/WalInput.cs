using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus.Client.Text;

/// <summary>
/// Reads the amounts that people type into pages and commands. It takes whatever <see cref="HumanText.Wal"/> prints. The TypeScript client
/// follows the same vectors, <c>tests/vectors/amounts.json</c>.
/// </summary>
internal static partial class WalInput
{
    private const int Decimals = 9;

    /// <summary>Reads WAL, or FROST if the text says so: <c>1.5</c>, <c>1,000 WAL</c>, <c>2,100 FROST</c>.</summary>
    public static bool TryParse(string? text, out ulong frost)
    {
        Match match = Amount().Match(text?.Trim() ?? "");
        string whole = match.Groups["whole"].Value.Replace(",", "", StringComparison.Ordinal);
        string fraction = match.Groups["frost"].Success ? "" : match.Groups["fraction"].Value.PadRight(Decimals, '0');
        return ulong.TryParse(match.Success ? whole + fraction : null, NumberStyles.None, CultureInfo.InvariantCulture, out frost);
    }

    // A comma must separate thousands, so that a decimal comma, as in 1,5 or 0,500, is refused.
    [GeneratedRegex(
        @"^(?<whole>[0-9]+|[1-9][0-9]{0,2}(,[0-9]{3})+)((\.(?<fraction>[0-9]{1,9}))? *(WAL)?| *(?<frost>FROST))\z",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Amount();
}
