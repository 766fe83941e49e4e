using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus.Storage.Postgres;

/// <summary>What <c>synchronous_standby_names</c> asks of a commit: <c>a, b</c>, <c>2 (a, b)</c>, or that after ANY or FIRST.</summary>
/// <param name="Count">How many standbys must confirm it.</param>
internal sealed partial record RequiredStandbys(int Count, string[] Names)
{
    /// <summary>Reads a value that PostgreSQL has accepted.</summary>
    public static RequiredStandbys Parse(string setting)
    {
        Match counted = Counted().Match(setting);
        string list = counted.Success ? counted.Groups["list"].Value : setting;
        string[] names =
            [.. Name().Matches(list).Select(static name => name.Groups["name"].Value.Replace("\"\"", "\"", StringComparison.Ordinal))];
        int count = counted.Success ? int.Parse(counted.Groups["count"].Value, CultureInfo.InvariantCulture) : Math.Min(names.Length, 1);
        return new RequiredStandbys(count, names);
    }

    /// <summary>Returns whether the standbys with these names can confirm a commit.</summary>
    public bool AreAmong(IEnumerable<string> connected) =>
        connected.Count(name => Names.Contains("*") || Names.Contains(name, StringComparer.OrdinalIgnoreCase)) >= Math.Max(Count, 1);

    [GeneratedRegex(
        @"^\s*(any|first)?\s*(?<count>[0-9]+)\s*\((?<list>.*)\)\s*$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Counted();

    [GeneratedRegex("""
        "(?<name>([^"]|"")*)"|(?<name>[^\s,]+)
        """, RegexOptions.ExplicitCapture)]
    private static partial Regex Name();
}
