using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Core.Files;

/// <summary>
/// Writes small files so that they survive a power loss once the call returns. Syncing the contents is not enough, because the file name is
/// stored in the folder, which must also be synced.
/// </summary>
internal static partial class DurableFile
{
    private const string Unfinished = ".part";

    /// <summary>Atomically creates a new file, and its folder if necessary. After a crash, the file is either complete or absent.</summary>
    /// <param name="path">The path of the file, which must not exist yet.</param>
    /// <param name="bytes">The contents of the file.</param>
    /// <param name="mode">The permissions, or null for the system default. On Windows, an owner-only mode is translated to an ACL.</param>
    /// <exception cref="IOException">The file already exists or cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The process does not have permission to create the file.</exception>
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
                Sync(stream);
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

    /// <summary>
    /// Atomically replaces or creates a text file, and its folder if necessary. After a crash, it has either the old or the new text.
    /// Several processes may do this at once.
    /// </summary>
    internal static void Replace(string path, string text, UnixFileMode? mode = null)
    {
        string unfinished = $"{path}.{Path.GetRandomFileName()}";
        Create(unfinished, System.Text.Encoding.UTF8.GetBytes(text), mode);
        Overwrite(unfinished, path);
    }

    /// <summary>
    /// Atomically replaces or creates a file that has one writer. The draft is always <c>PATH.new</c>, so crashes leave at most one.
    /// </summary>
    internal static void Replace(string path, Action<Stream> write)
    {
        string unfinished = $"{path}.new";
        using (FileStream stream = File.Create(unfinished))
        {
            write(stream);
            Sync(stream);
        }

        Overwrite(unfinished, path);
    }

    /// <summary>Durably creates a folder and any missing parent folders.</summary>
    public static void CreateFolder(string path)
    {
        path = Path.GetFullPath(path);
        if (Directory.Exists(path))
            return;
        FolderInUse.RequireUnused(path);
        string? parent = Path.GetDirectoryName(path);
        if (parent is not null)
            CreateFolder(parent);
        Directory.CreateDirectory(path);
        if (parent is not null)
            SyncFolder(parent);
    }

    /// <summary>
    /// Flushes a folder's entries to disk. Does nothing on Windows, which journals folder entries and has no equivalent call.
    /// </summary>
    /// <exception cref="IOException">The folder cannot be opened or synced.</exception>
    public static void SyncFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            return;
        int descriptor = OpenFolder(path, 0);
        if (descriptor < 0)
            throw Failure("open", path, Marshal.GetLastPInvokeError());
        using SafeFileHandle folder = new(descriptor, ownsHandle: true);
        Sync(folder, path);
    }

    /// <summary>
    /// Gives a finished file its final name, and throws if that name already exists. On Unix, this uses a hard link, which is atomic. A
    /// move checks for the name and renames in two steps, so one process could overwrite a file that another process has just created.
    /// </summary>
    internal static void Publish(string unfinished, string path)
    {
        if (!OperatingSystem.IsWindows() && Link(unfinished, path) == 0)
        {
            File.Delete(unfinished);
            return;
        }

        // The move throws if the name already exists. It also works on file systems without hard links.
        PortableFile.Move(unfinished, path, overwrite: false);
    }

    private static void Overwrite(string unfinished, string path)
    {
        PortableFile.Move(unfinished, path, overwrite: true);
        SyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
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

    private static IOException Failure(string call, string path, int error) =>
        new($"{call} {path}: {Marshal.GetPInvokeErrorMessage(error)}", error);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFolder(string path, int flags);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string added);
}
