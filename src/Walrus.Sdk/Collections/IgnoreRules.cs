using System.Text;
using System.Text.RegularExpressions;
using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>Ignore patterns in <c>.gitignore</c> syntax. The last matching pattern wins.</summary>
internal sealed partial class IgnoreRules(IEnumerable<string> lines)
{
    private const string AnyFolders = "**";

    private readonly Rule[] _rules = [.. WithOtherSpellings([.. lines]).Select(Parse).OfType<Rule>()];

    private sealed record Rule(string[] Names, bool IsNegated, bool NeedsFolder);

    /// <summary>Whether a path is ignored. The caller skips ignored folders, so a later rule cannot re-include their files.</summary>
    public bool Ignores(string path, bool isFolder)
    {
        string[] names = path.Split('/');
        string composed = UnicodeForms.Compose(path);
        return Array.FindLast(_rules, Applies) is { IsNegated: false };

        bool Applies(Rule rule) => (isFolder || !rule.NeedsFolder)
            && (Matches(rule.Names, names) || (composed != path && Matches(rule.Names, composed.Split('/'))));
    }

    /// <summary>
    /// Returns each rule as written, in composed Unicode form, and with normalized slashes. Without these variants, a rule could fail to
    /// match, and its file would be published.
    /// </summary>
    private static IEnumerable<string> WithOtherSpellings(string[] lines)
    {
        // Normalize slashes only if an ignore pattern needs it. Normalizing only negated patterns would publish more files from an
        // unchanged folder.
        bool isSloppy = lines.Any(static line => line is not ['!' or '#', ..] && SloppySlash().IsMatch(line));
        return lines.SelectMany(line =>
        {
            string composed = UnicodeForms.Compose(line);
            string[] spellings = [line, composed, isSloppy ? SloppySlash().Replace(composed, "/") : composed];
            return spellings.Distinct();
        });
    }

    [GeneratedRegex(@"(?<=^!?)\.[/\\]|(?<=[^/!])\\(?![ #!?\[\]])")]
    private static partial Regex SloppySlash();

    private static Rule? Parse(string line)
    {
        string pattern = line.TrimEnd('\r');
        while (pattern is [.., ' '] and not [.., '\\', ' '])
            pattern = pattern[..^1];
        if (pattern is "" or ['#', ..])
            return null;

        bool isNegated = pattern[0] == '!';
        pattern = isNegated ? pattern[1..] : pattern;
        string[] names = pattern.Split('/', StringSplitOptions.RemoveEmptyEntries);
        // A pattern is anchored to the root only if it has a slash before its end.
        bool isAnchored = pattern.TrimEnd('/').Contains('/', StringComparison.Ordinal);
        bool needsFolder = pattern.EndsWith('/');
        return names.Length == 0 ? null : new Rule(isAnchored ? names : [AnyFolders, .. names], isNegated, needsFolder);
    }

    private static bool Matches(ReadOnlySpan<string> patterns, ReadOnlySpan<string> names) => patterns switch
    {
        _ when patterns.IsEmpty || names.IsEmpty => patterns.IsEmpty && names.IsEmpty,
        [AnyFolders] => true,
        [AnyFolders, .. var rest] => Matches(rest, names) || Matches(patterns, names[1..]),
        _ => MatchesName(patterns[0], names[0]) && Matches(patterns[1..], names[1..]),
    };

    /// <summary>Compares whole code points, so that <c>?</c> and a class also match a character that takes two UTF-16 units.</summary>
    private static bool MatchesName(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name)
    {
        // After a mismatch, the last star takes one more character.
        ReadOnlySpan<char> afterStar = [];
        ReadOnlySpan<char> untaken = [];
        while (!name.IsEmpty)
        {
            if (pattern is ['*', ..])
            {
                pattern = afterStar = pattern[1..];
                untaken = name;
            }
            else if (pattern.IsEmpty || !TakeMatch(ref pattern, TakeLetter(ref name)))
            {
                if (untaken.IsEmpty)
                    return false;
                _ = TakeLetter(ref untaken);
                pattern = afterStar;
                name = untaken;
            }
        }

        return !pattern.ContainsAnyExcept('*');
    }

    /// <summary>Removes the part of a pattern that stands for one character, and returns whether it matches this one.</summary>
    private static bool TakeMatch(ref ReadOnlySpan<char> pattern, Rune letter)
    {
        if (pattern[0] == '[' && LetterClass.TryTake(ref pattern) is { } letters)
            return letters.Contains(letter);

        bool isEscaped = pattern is ['\\', _, ..];
        pattern = isEscaped ? pattern[1..] : pattern;
        Rune wanted = TakeLetter(ref pattern);
        return wanted == letter || (!isEscaped && wanted.Value == '?');
    }

    private static Rune TakeLetter(ref ReadOnlySpan<char> text)
    {
        _ = Rune.DecodeFromUtf16(text, out Rune letter, out int length);
        text = text[length..];
        return letter;
    }
}
