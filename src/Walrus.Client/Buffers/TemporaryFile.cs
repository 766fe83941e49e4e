using Walrus.Core.Files;

namespace Walrus.Client.Buffers;

/// <summary>Creates files that only the current user can read, and that are removed even if the process is killed.</summary>
internal static class TemporaryFile
{
    private const string Prefix = "walrus-scratch-";

    /// <param name="folder">An existing folder; null for the system's temporary folder.</param>
    /// <param name="bufferSize">The stream's buffer size; 1 disables buffering.</param>
    public static FileStream Create(string? folder = null, int bufferSize = 1)
    {
        string path = Path.Combine(folder ?? Path.GetTempPath(), Prefix + Path.GetRandomFileName());
        if (OperatingSystem.IsWindows())
            return PortableFile.CreatePrivate(path, FileOptions.DeleteOnClose, bufferSize);
        // On Unix, DeleteOnClose does nothing when the process is killed, so unlink the file while it is open.
        FileStream file = PortableFile.CreatePrivate(path, FileOptions.None, bufferSize);
        File.Delete(path);
        return file;
    }

    /// <summary>Returns true if the exception's message mentions a file that this class created in the system's temporary folder.</summary>
    public static bool IsNamedIn(Exception failure) =>
        failure.Message.Contains(Path.Combine(Path.GetTempPath(), Prefix), StringComparison.Ordinal);
}
