using System.Collections.Frozen;
using System.Text;

namespace Walrus.Client.Collections;

/// <summary>
/// Splits letters from their accents, as macOS does in file names. The programs run without ICU, where <see cref="string.Normalize()"/>
/// does nothing.
/// </summary>
internal static class UnicodeForms
{
    // Hangul syllables decompose by arithmetic (Unicode 3.12).
    private const int FirstSyllable = 0xac00, LastSyllable = 0xd7a3, Lead = 0x1100, Vowel = 0x1161, Tail = 0x11a7, Vowels = 21, Tails = 28;

    private static FrozenDictionary<char, string> Decompositions => field ??= ReadTable();

    public static string Decompose(string text) => Ascii.IsValid(text) ? text : string.Concat(text.Select(Decompose));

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
