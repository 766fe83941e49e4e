using Microsoft.Win32.SafeHandles;
using Walrus.Core.Files;

namespace Walrus.Cli.Slivers;

/// <summary>
/// An output file that is written under a temporary name in the same folder, and renamed when it is finished. If the path is a symbolic
/// link, the link's target is replaced. The new file keeps the permissions of the file that it replaces.
/// </summary>
internal sealed class OutputFile : IDisposable
{
    // On Unix, paths in these folders refer to a process's open files.
    private static readonly string[] InputFiles = ["/proc/", "/dev/fd/"];

    private readonly string _path;
    private readonly string _temporaryPath;
    private readonly FileStream _stream;

    /// <summary>Starts writing a file that will be moved to <paramref name="path"/>.</summary>
    /// <exception cref="CommandFailedException">The path refers to something other than a regular file.</exception>
    public OutputFile(string path)
    {
        if (IsNameOfOpenFile(path))
            throw new CommandFailedException($"'{path}' is not a regular file: it is an open file descriptor.", "Choose another name.");
        // Pass the full path, because ResolveLinkTarget would resolve a bare file name against the root folder.
        _path = new FileInfo(path).LinkTarget is null
            ? path
            : File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)!.FullName;
        RequirePlainFile(_path);
        _temporaryPath = $"{_path}.{Path.GetRandomFileName()}.part";
        try
        {
            _stream = Create(_temporaryPath, _path);
        }
        catch (DirectoryNotFoundException)
        {
            throw new CommandFailedException($"There is no folder for '{path}'.", "Create the folder first, or choose another one.");
        }
    }

    /// <summary>The file's handle, for writes at specific offsets.</summary>
    public SafeFileHandle Handle => _stream.SafeFileHandle;

    /// <summary>The file's stream, for sequential writes. It is closed when this object is disposed.</summary>
    public Stream Stream => _stream;

    /// <summary>Moves the file to its final name, and returns once the data and the name are durable.</summary>
    public void Finish()
    {
        DurableFile.Sync(_stream);
        _stream.Dispose();
        PortableFile.Move(_temporaryPath, _path, overwrite: true);
        DurableFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(_path))!);
    }

    /// <summary>Closes the file, and deletes it if it was not finished.</summary>
    public void Dispose()
    {
        _stream.Dispose();
        File.Delete(_temporaryPath);
    }

    private static FileStream Create(string path, string model)
    {
        FileStreamOptions options =
            new() { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = 0 };
        if (OperatingSystem.IsWindows() || !File.Exists(model))
            return new FileStream(path, options);
        UnixFileMode mode = File.GetUnixFileMode(model);
        options.UnixCreateMode = mode;
        FileStream file = new(path, options);
        // Set the mode again, because the umask is applied when the file is created.
        File.SetUnixFileMode(file.SafeFileHandle, mode);
        return file;
    }

    // Throws if the path is a folder, a device or a pipe. Devices and pipes are detected by setting the length, which fails for both.
    private static void RequirePlainFile(string path)
    {
        if (Directory.Exists(path))
            throw new CommandFailedException($"'{path}' is a folder.", "Expected the name of a file to write.");
        if (!File.Exists(path))
            return;
        try
        {
            using FileStream existing = new(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            existing.SetLength(existing.Length);
        }
        catch (Exception exception) when (exception is NotSupportedException or ArgumentException or IOException)
        {
            throw new CommandFailedException($"'{path}' is not a regular file that can be written.", "Choose another name.");
        }
    }

    // Detects paths such as /dev/stdout, which must not be replaced even if they point to a regular file.
    private static bool IsNameOfOpenFile(string path) =>
        new[] { Path.GetFullPath(path), new FileInfo(path).LinkTarget }.Any(static name =>
            name is not null && InputFiles.Any(folder => name.StartsWith(folder, StringComparison.Ordinal)));
}
