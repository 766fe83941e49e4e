using System.Text.RegularExpressions;

namespace Walrus.Hosting.Options;

/// <summary>
/// Parses <c>--oidc-allow</c>, a comma-separated list of claim=value. A value may contain commas if it is in double quotes, or if it is a
/// distinguished name, which directories use for groups.
/// </summary>
internal static partial class ClaimRules
{
    // The attributes that RFC 4514 lists.
    private const string Attribute = @"(?i:cn|l|st|o|ou|c|street|dc|uid)\s*=";
    private const string NamePart = Attribute + @"(?:\\.|[^,\\])+";
    private const string Value = $@"(?<quoted>"")(?<value>[^""]+)""|(?<value>{NamePart}(?:,\s*{NamePart})*|[^,""\s][^,]*)";

    public static ValueFormat<IReadOnlyList<(string Claim, string Value)>?> Format { get; } =
        new("a comma-separated list of claim=value; double quotes keep the commas of a value", TryParse);

    /// <summary>
    /// Parses the rules. Returns null if the string is malformed, or if the rest of a distinguished name would be parsed as another rule.
    /// </summary>
    private static IReadOnlyList<(string Claim, string Value)>? TryParse(string text)
    {
        string list = text.TrimEnd(',', ' ');
        MatchCollection rules = Rule().Matches(list);
        bool isComplete = rules.Count > 0 && rules.Sum(static rule => rule.Length) == list.Length;
        bool isAmbiguous = rules.SkipWhile(static rule => !MayContinue(rule)).Skip(1).Any(static rule => IsNamePart(rule.Value));
        return isComplete && !isAmbiguous ? [.. rules.Select(Split)] : null;
    }

    private static (string Claim, string Value) Split(Match rule) => (rule.Groups["claim"].Value.Trim(), rule.Groups["value"].Value.Trim());

    /// <summary>
    /// Returns whether a rule's value may continue after the comma. An unquoted value with an equals sign may be a distinguished name with
    /// unknown attributes.
    /// </summary>
    private static bool MayContinue(Match rule) => !rule.Groups["quoted"].Success && rule.Groups["value"].ValueSpan.Contains('=');

    private static bool IsNamePart(string rule) => StartOfName().IsMatch(rule);

    [GeneratedRegex($@"\G[,\s]*(?<claim>[^=,\s][^=,]*)=\s*(?:{Value})\s*(?=,|$)")]
    private static partial Regex Rule();

    [GeneratedRegex($@"^[,\s]*{Attribute}")]
    private static partial Regex StartOfName();
}
