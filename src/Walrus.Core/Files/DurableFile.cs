using System.Runtime.InteropServices;

namespace Walrus.Core.Files;

/// <summary>
/// Small files that survive a loss of power once a call has returned. Syncing the bytes is not enough: the name is an entry of
/// the folder, which has to be synced as well.
/// </summary>
public static partial class DurableFile
{
    private const string Unfinished = ".part";

    /// <summary>
    /// Writes a file that must not exist yet; its folder is created when necessary. A crash leaves all of it or nothing under this name.
    /// </summary>
    /// <param name="path">The new file.</param>
    /// <param name="bytes">What it holds.</param>
    /// <param name="mode">The permissions; null for the system's default. On Windows, a mode for the owner alone becomes an ACL.</param>
    /// <exception cref="IOException">The file exists already, or cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The process may not write there.</exception>
    public static void Create(string path, ReadOnlySpan<byte> bytes, UnixFileMode? mode = null)
    {
        path = Path.GetFullPath(path);
        string folder = Path.GetDirectoryName(path) ?? throw new IOException($"'{path}' is a folder.");
        CreateFolder(folder);
        string unfinished = $"{path}.{Path.GetRandomFileName()}{Unfinished}";
        try
        {
            using (FileStream stream = CreateNew(unfinished, mode))
            {
                stream.Write(bytes);
                stream.Flush(flushToDisk: true);
            }

            Publish(unfinished, path);
        }
        catch
        {
            File.Delete(unfinished);
            throw;
        }

        SyncFolder(folder);
    }

    /// <summary>Creates a folder and those above it that do not exist.</summary>
    public static void CreateFolder(string path)
    {
        path = Path.GetFullPath(path);
        if (Directory.Exists(path))
            return;
        string? parent = Path.GetDirectoryName(path);
        if (parent is not null)
            CreateFolder(parent);
        Directory.CreateDirectory(path);
        if (parent is not null)
            SyncFolder(parent);
    }

    /// <summary>Makes the names in a folder durable. Windows journals names itself and has no such call.</summary>
    /// <exception cref="IOException">The folder cannot be opened or synced.</exception>
    public static void SyncFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            return;
        int folder = OpenFolder(path, 0);
        if (folder < 0)
            throw LastError("open", path);
        try
        {
            if (SyncDescriptor(folder) != 0)
                throw LastError("fsync", path);
        }
        finally
        {
            _ = CloseDescriptor(folder);
        }
    }

    /// <summary>
    /// Gives a finished file its name, unless the name is taken. On Unix, a move first looks for the name and then renames, so two
    /// processes could both succeed, and the second would replace the file of the first. A hard link does both in one step.
    /// </summary>
    private static void Publish(string unfinished, string path)
    {
        if (!OperatingSystem.IsWindows() && Link(unfinished, path) == 0)
        {
            File.Delete(unfinished);
            return;
        }

        // If the name is taken, this reports it. It also works on file systems without hard links.
        PortableFile.Move(unfinished, path, overwrite: false);
    }

    private static FileStream CreateNew(string path, UnixFileMode? mode)
    {
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = mode;
        else if (mode is { } given && (given & (UnixFileMode.GroupRead | UnixFileMode.OtherRead)) == 0)
            return PortableFile.CreatePrivate(path);
        return new FileStream(path, options);
    }

    private static IOException LastError(string call, string path)
    {
        int error = Marshal.GetLastPInvokeError();
        return new IOException($"{call} {path}: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFolder(string path, int flags);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string added);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int SyncDescriptor(int descriptor);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int CloseDescriptor(int descriptor);
}
