using Walrus.Core.Files;

namespace Walrus.Hosting.Files;

/// <summary>Writes small files that only their owner can read.</summary>
internal static class PrivateFile
{
    /// <summary>Replaces a file atomically. Skips the write if the content is unchanged, because the disk may be full.</summary>
    public static void Write(string file, string text)
    {
        if (File.Exists(file) && File.ReadAllText(file) == text)
            return;
        DurableFile.Replace(file, text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
