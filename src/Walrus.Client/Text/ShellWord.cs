namespace Walrus.Client.Text;

/// <summary>Prepares the words of a command that is printed for the user to paste into a shell.</summary>
internal static class ShellWord
{
    public static string Quote(string word) => word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "/._-:".Contains(letter))
        ? word
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
