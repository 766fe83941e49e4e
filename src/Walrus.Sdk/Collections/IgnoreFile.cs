using System.Text;
using System.Text.RegularExpressions;
using Walrus.Client.Text;

namespace Walrus.Sdk;

/// <summary>Reads a folder's <c>.walrusignore</c> file, detecting its encoding.</summary>
internal sealed partial class IgnoreFile
{
    public const string Name = ".walrusignore";

    private const string Advice = "Nothing was stored.";

    private readonly bool _isUnicode;

    /// <exception cref="FolderException">The file mixes encodings, as it does after Windows PowerShell has appended to it.</exception>
    public IgnoreFile(string folder)
    {
        string path = Path.Combine(folder, Name);
        byte[] bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        string text = TextFile.DecodeAny(bytes);
        if (bytes.AsSpan().Contains((byte)0) && MisreadText().IsMatch(text))
            throw new FolderException($"{Name} has an unknown or mixed encoding. Save it as UTF-8.", Advice);
        _isUnicode = TextFile.IsUnicode(bytes);
        Lines = text.Split('\r', '\n');
    }

    public string[] Lines { get; }

    /// <summary>
    /// Throws if the file is not Unicode, and a rule could match a published path when decoded with another code page. Such a file is
    /// decoded as Windows-1252, which may be wrong.
    /// </summary>
    public void RequireUnambiguous(IEnumerable<string> published)
    {
        if (_isUnicode)
            return;

        IEnumerable<string> guessed = Lines.Where(static line => !Ascii.IsValid(line) && line[0] != '!')
            .Select(static line => GuessedLetters().Replace(line, "*").TrimEnd(' ', '/', '\\'));
        IgnoreRules possible = new(guessed);
        foreach (string path in published.SelectMany(WithFolders).Where(static path => !Ascii.IsValid(path)))
        {
            if (possible.Ignores(path, isFolder: false))
                throw new FolderException($"{Name} is not in UTF-8, and may name '{path}'. Save it as UTF-8.", Advice);
        }
    }

    private static IEnumerable<string> WithFolders(string path)
    {
        string[] names = path.Split('/');
        return names.Select((_, last) => string.Join('/', names[..(last + 1)]));
    }

    /// <summary>
    /// Matches text that was decoded with the wrong encoding. UTF-16 decoded as UTF-8 contains NUL characters. UTF-8 decoded as UTF-16
    /// contains an incomplete character, or a character with a line break as one of its bytes.
    /// </summary>
    /// <remarks>
    /// A character that contains a line break looks like a Gurmukhi or Gujarati letter that follows an unrelated script, or that is alone
    /// at the start of a line.
    /// </remarks>
    [GeneratedRegex(@"[\0\ufffd\u0a0d]|[^\0-\u0aff\u2000-\u201f][\u0a00-\u0aff]|\n[\u0a00-\u0aff](?![\u0a00-\u0aff])")]
    private static partial Regex MisreadText();

    /// <summary>Matches non-ASCII characters. In East Asian code pages, the second byte of a character can look like ASCII.</summary>
    [GeneratedRegex("([^ -~][@-~]?)+")]
    private static partial Regex GuessedLetters();
}
