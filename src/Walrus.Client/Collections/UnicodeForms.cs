using System.Collections.Frozen;
using System.Globalization;
using System.Text;

namespace Walrus.Client.Collections;

/// <summary>
/// Decomposes accented letters, as macOS does in file names, and composes them again. The programs run without ICU, so
/// <see cref="string.Normalize()"/> has no effect.
/// </summary>
internal static class UnicodeForms
{
    // Hangul syllables are decomposed algorithmically (Unicode 3.12).
    private const int FirstSyllable = 0xac00, LastSyllable = 0xd7a3, Lead = 0x1100, Vowel = 0x1161, Tail = 0x11a7, Vowels = 21, Tails = 28;

    private static FrozenDictionary<char, string> Decompositions => field ??= ReadTable();

    private static FrozenDictionary<string, char> Compositions => field ??= InvertTable();

    public static string Decompose(string text) => Ascii.IsValid(text) ? text : string.Concat(text.Select(Decompose));

    /// <summary>Composes accented letters into single characters where Unicode has them, so that equivalent strings are equal.</summary>
    public static string Compose(string text)
    {
        if (Ascii.IsValid(text))
            return text;

        StringBuilder composed = new();
        for (TextElementEnumerator letters = StringInfo.GetTextElementEnumerator(text); letters.MoveNext();)
        {
            string parts = PartsOf(letters.GetTextElement());
            composed.Append(Compositions.TryGetValue(parts, out char whole) ? whole.ToString() : parts);
        }

        return composed.ToString();
    }

    /// <summary>Decomposes a letter and sorts its accents, because keyboards produce accents in different orders.</summary>
    private static string PartsOf(string letter) => string.Concat(
        Decompose(letter).OrderBy(static part => char.GetUnicodeCategory(part) == UnicodeCategory.NonSpacingMark ? part : 0));

    private static FrozenDictionary<string, char> InvertTable() => Decompositions.Keys.Order()
        .Concat(Enumerable.Range(FirstSyllable, LastSyllable - FirstSyllable + 1).Select(static code => (char)code))
        .Select(static letter => KeyValuePair.Create(PartsOf(letter.ToString()), letter))
        .Where(static entry => entry.Key.Length > 1)
        .DistinctBy(static entry => entry.Key)
        .ToFrozenDictionary();

    private static string Decompose(char letter)
    {
        if ((int)letter is < FirstSyllable or > LastSyllable)
            return Decompositions.GetValueOrDefault(letter) ?? letter.ToString();

        (int open, int tail) = Math.DivRem(letter - FirstSyllable, Tails);
        return $"{(char)(Lead + open / Vowels)}{(char)(Vowel + open % Vowels)}{(tail == 0 ? "" : (char)(Tail + tail))}";
    }

    private static FrozenDictionary<char, string> ReadTable()
    {
        using StreamReader table = new(typeof(UnicodeForms).Assembly.GetManifestResourceStream("decompositions.txt")!);
        _ = table.ReadLine();
        return table.ReadToEnd().Split([',', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(static entry => string.Concat(entry.Split(' ').Select(static code => (char)Convert.ToInt32(code, 16))))
            .ToFrozenDictionary(static letters => letters[0], static letters => letters[1..]);
    }
}
