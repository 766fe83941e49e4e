namespace Walrus.Client.Buffers;

/// <summary>A file that only this user can read, and that is gone however the process ends.</summary>
internal static class TemporaryFile
{
    /// <param name="folder">An existing folder; null for the system's temporary folder.</param>
    /// <param name="bufferSize">The stream's buffer; 0 for none.</param>
    public static FileStream Create(string? folder = null, int bufferSize = 0)
    {
        string path = Path.Combine(folder ?? Path.GetTempPath(), Path.GetRandomFileName());
        FileStreamOptions options =
            new() { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = bufferSize };
        if (OperatingSystem.IsWindows())
        {
            options.Options = FileOptions.DeleteOnClose;
            return new FileStream(path, options);
        }

        // On Unix, DeleteOnClose does nothing when the process is killed, but an open file needs no name.
        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        FileStream file = new(path, options);
        File.Delete(path);
        return file;
    }
}
