using Microsoft.Win32.SafeHandles;
using Walrus.Core.Files;

namespace Walrus.Cli.Slivers;

/// <summary>
/// A file that is written under another name beside its own, and takes its own name, and place, when it is finished. A link stays and leads
/// to it; the new file keeps the permissions of the one it replaces.
/// </summary>
internal sealed class OutputFile : IDisposable
{
    // Here Unix has names for what processes have open.
    private static readonly string[] InputFiles = ["/proc/", "/dev/fd/"];

    private readonly string _path;
    private readonly string _temporaryPath;
    private readonly FileStream _stream;

    /// <summary>Begins the file that will be <paramref name="path"/>.</summary>
    /// <exception cref="CommandFailedException">The name belongs to something other than a regular file.</exception>
    public OutputFile(string path)
    {
        if (IsNameOfOpenFile(path))
            throw new CommandFailedException($"'{path}' is not a regular file: it is an open file descriptor.", "Choose another name.");
        // The library would resolve a bare name against the root folder.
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

    /// <summary>The file, to be written by position.</summary>
    public SafeFileHandle Handle => _stream.SafeFileHandle;

    /// <summary>The file, to be written from its beginning on. It is closed with this object.</summary>
    public Stream Stream => _stream;

    /// <summary>Gives the file its name, and returns when both are on the disk.</summary>
    public void Finish()
    {
        _stream.Flush(flushToDisk: true);
        _stream.Dispose();
        PortableFile.Move(_temporaryPath, _path, overwrite: true);
        DurableFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(_path))!);
    }

    /// <summary>Removes what was not finished.</summary>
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
        // The system takes away what it takes from every new file.
        File.SetUnixFileMode(file.SafeFileHandle, mode);
        return file;
    }

    // A device or a pipe must not be replaced by a file. It shows by having no length to set.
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

    // Nor must /dev/stdout, whatever it leads to.
    private static bool IsNameOfOpenFile(string path) =>
        new[] { Path.GetFullPath(path), new FileInfo(path).LinkTarget }.Any(static name =>
            name is not null && InputFiles.Any(folder => name.StartsWith(folder, StringComparison.Ordinal)));
}
