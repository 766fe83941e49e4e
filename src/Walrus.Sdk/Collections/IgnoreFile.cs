using Walrus.Client.Text;

namespace Walrus.Sdk;

/// <summary>Reads the files of a folder that say what stays private. A rule that was misread would publish a file.</summary>
internal static class IgnoreFile
{
    public const string Name = ".walrusignore";

    private const string Advice = "Nothing was stored.";

    /// <summary>Returns the text of <c>.walrusignore</c> or another such file, or null if the folder lacks it.</summary>
    /// <exception cref="FolderException">
    /// The file is not in UTF-8, as after Windows PowerShell has written to it, or has the byte order mark of a file that was appended.
    /// </exception>
    public static string? Read(string folder, string name = Name)
    {
        string path = Path.Combine(folder, name);
        if (!File.Exists(path))
            return null;
        string text = TextFile.TryDecodeUtf8(File.ReadAllBytes(path))
            ?? throw new FolderException($"{name} is not in UTF-8, so it could be misread. Save it as UTF-8.", Advice);
        int line = Array.FindIndex(text.Split('\n'), static rule => rule.Contains('\ufeff', StringComparison.Ordinal)) + 1;
        return line == 0
            ? text
            : throw new FolderException($"{name} has an invisible byte order mark in line {line}. Type that line again.", Advice);
    }
}
