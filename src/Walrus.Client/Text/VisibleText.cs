using System.Globalization;
using System.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Text;

/// <summary>
/// Makes users' text safe to print on one line.
/// Names and attributes may contain characters that end the line, move the cursor or reverse the text direction.
/// </summary>
internal static class VisibleText
{
    /// <summary>Replaces unsafe characters with escape sequences.</summary>
    public static string Visible(this string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (!text.Any(IsHarmful))
            return text;
        StringBuilder visible = new(text.Length + 8);
        foreach (char letter in text)
        {
            visible.Append(letter switch
            {
                '\n' => "\\n",
                '\r' => "\\r",
                '\t' => "\\t",
                _ when IsHarmful(letter) => $"\\u{(int)letter:x4}",
                _ => letter.ToString(),
            });
        }

        return visible.ToString();
    }

    /// <summary>
    /// Makes a name, or any other text of somebody else, safe to put into one of our sentences. Those mark commands with backticks, so a
    /// name must not contain any.
    /// </summary>
    internal static string AsName(this string text) => text.Visible().Replace("`", @"\u0060", StringComparison.Ordinal);

    /// <summary>Names a node for somebody who chooses among them. An unusual name can look like another, so it gets its id.</summary>
    internal static string AsChoice(this string name, ObjectId node)
    {
        string id = node.ToString();
        return name is [var first, ..] && char.IsAsciiLetter(first) && name.All(IsPlain)
            ? name
            : $"“{name.Visible()}” ({id[..6]}…{id[^4..]})";

        static bool IsPlain(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '.' or '-';
    }

    // Zero-width joiners are allowed, because some scripts and emoji need them.
    private static bool IsHarmful(char letter) =>
        char.GetUnicodeCategory(letter) is UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        || letter is '\u061c' or '\u200e' or '\u200f' or (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
