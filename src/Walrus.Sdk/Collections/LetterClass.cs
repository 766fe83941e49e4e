using System.Text;
using System.Text.RegularExpressions;

namespace Walrus.Sdk;

/// <summary>A class of characters in an ignore rule, such as <c>[a-c]</c>, <c>[!]x]</c> or <c>[[:digit:]]</c>, as Git reads it.</summary>
internal sealed partial class LetterClass(string members, bool isNegated)
{
    private static readonly Dictionary<string, string> Named = new()
    {
        ["alnum"] = "0-9A-Za-z",
        ["alpha"] = "A-Za-z",
        ["blank"] = " \t",
        ["cntrl"] = "\u007f\0-\u001f",
        ["digit"] = "0-9",
        ["graph"] = "!-~",
        ["lower"] = "a-z",
        ["print"] = " -~",
        ["punct"] = "!-/:-@[-`{-~",
        ["space"] = " \t-\r",
        ["upper"] = "A-Z",
        ["xdigit"] = "0-9A-Fa-f",
    };

    /// <summary>Removes the class from the start of a pattern. Returns null if its bracket is never closed.</summary>
    public static LetterClass? TryTake(ref ReadOnlySpan<char> pattern)
    {
        if (Class().Match(pattern.ToString()) is not { Success: true } found)
            return null;
        pattern = pattern[found.Length..];
        string members = Name().Replace(found.Groups[2].Value, static name => Named.GetValueOrDefault(name.Groups[1].Value, name.Value));
        return new LetterClass(members, isNegated: found.Groups[1].Length > 0);
    }

    public bool Contains(Rune letter) => isNegated != Range().Matches(members).Select(static range => range.Groups[1].Captures)
        .Any(ends => letter >= LetterOf(ends[0]) && letter <= LetterOf(ends[^1]));

    private static Rune LetterOf(Capture end) => end.Value.EnumerateRunes().First();

    // The first member may be a closing bracket.
    [GeneratedRegex(@"^\[([!^]|(?![!^]))((?:\]|(?!\]))(?:\[:[a-z]+:\]|\\.|[^\]\\])*)\]", RegexOptions.Singleline)]
    private static partial Regex Class();

    [GeneratedRegex(@"\[:([a-z]+):\]")]
    private static partial Regex Name();

    // The group captures a range's first character, and its last one if that differs.
    [GeneratedRegex(@"\\?(?<1>[\ud800-\udbff].|.)(?:-\\?(?<1>[\ud800-\udbff].|.))?", RegexOptions.Singleline)]
    private static partial Regex Range();
}
