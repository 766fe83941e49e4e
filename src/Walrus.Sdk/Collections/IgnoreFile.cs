using Walrus.Client.Text;

namespace Walrus.Sdk;

/// <summary>Reads the files of a folder that say what stays private. A rule that was misread would publish a file.</summary>
internal static class IgnoreFile
{
    public const string Name = ".walrusignore";

    /// <summary>Returns the text of <c>.walrusignore</c> or another such file, or null if the folder lacks it.</summary>
    /// <exception cref="FolderException">The file is not in UTF-8, as after Windows PowerShell has written or appended to it.</exception>
    public static string? Read(string folder, string name = Name)
    {
        string path = Path.Combine(folder, name);
        if (!File.Exists(path))
            return null;
        return TextFile.TryDecodeUtf8(File.ReadAllBytes(path))
            ?? throw new FolderException($"{name} is not in UTF-8, so it could be misread. Save it as UTF-8.", "Nothing was stored.");
    }
}
