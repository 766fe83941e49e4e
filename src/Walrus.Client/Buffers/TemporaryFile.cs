using Walrus.Core.Files;

namespace Walrus.Client.Buffers;

/// <summary>A file that only this user can read, and that is gone however the process ends.</summary>
internal static class TemporaryFile
{
    /// <param name="folder">An existing folder; null for the system's temporary folder.</param>
    /// <param name="bufferSize">The stream's buffer; 1 for none.</param>
    public static FileStream Create(string? folder = null, int bufferSize = 1)
    {
        string path = Path.Combine(folder ?? Path.GetTempPath(), Path.GetRandomFileName());
        if (OperatingSystem.IsWindows())
            return PortableFile.CreatePrivate(path, FileOptions.DeleteOnClose, bufferSize);
        // On Unix, DeleteOnClose does nothing when the process is killed, but an open file needs no name.
        FileStream file = PortableFile.CreatePrivate(path, FileOptions.None, bufferSize);
        File.Delete(path);
        return file;
    }
}
