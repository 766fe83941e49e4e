using System.Globalization;
using System.Text.RegularExpressions;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Hardware;

/// <summary>
/// Expands brace patterns in disk paths. Shells do not expand MinIO's <c>{1...4}</c> syntax, and some shells do not expand <c>{1..4}</c> or
/// <c>{a,b}</c> either.
/// </summary>
internal static partial class DiskPatterns
{
    private const int MaxDisks = 1000;

    /// <summary>
    /// Expands a pattern into folder paths. The path of an existing folder is returned unchanged, even if it contains braces.
    /// </summary>
    /// <exception cref="OptionException">A range runs backward, or there are too many folders.</exception>
    public static string[] Expand(string pattern)
    {
        if (!Braces().IsMatch(pattern) || Directory.Exists(pattern))
            return [pattern];
        string[] folders = [.. ExpandAll(pattern).Take(MaxDisks + 1)];
        return folders.Length <= MaxDisks ? folders : throw new OptionException($"{pattern} names more than {MaxDisks} disks.");
    }

    private static IEnumerable<string> ExpandAll(string pattern)
    {
        if (Braces().Match(pattern) is not { Success: true } braces)
            return [pattern];
        (string before, string after) = (pattern[..braces.Index], pattern[(braces.Index + braces.Length)..]);
        return from choice in ListChoices(braces) from rest in ExpandAll(after) select before + choice + rest;
    }

    private static IEnumerable<string> ListChoices(Match braces)
    {
        if (braces.Groups["list"] is { Success: true } list)
            return list.Value.Split(',');
        (string first, string last) = (braces.Groups["first"].Value, braces.Groups["last"].Value);
        (int from, int to) = (ValueOf(first), ValueOf(last));
        if (to < from)
            throw new OptionException($"The range {braces.Value} runs backward. Write {{{last}...{first}}}.");
        return Enumerable.Range(from, to - from + 1).Select(Format);

        // Pad numbers with zeros to the width of the first bound, as in {01...12}.
        string Format(int value) =>
            char.IsAsciiDigit(first[0]) ? value.ToString(CultureInfo.InvariantCulture).PadLeft(first.Length, '0') : $"{(char)value}";
    }

    private static int ValueOf(string bound) => char.IsAsciiDigit(bound[0]) ? int.Parse(bound, CultureInfo.InvariantCulture) : bound[0];

    [GeneratedRegex(
        """
        \{( (?<first>[0-9]{1,9}) \.\.\.? (?<last>[0-9]{1,9})
          | (?<first>[a-z]) \.\.\.? (?<last>[a-z])
          | (?<first>[A-Z]) \.\.\.? (?<last>[A-Z])
          | (?<list>[^{}]*,[^{}]*) )\}
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Braces();
}
