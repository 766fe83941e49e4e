using Walrus.Client.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Files;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>
/// A target in a folder. A file is written into a subfolder for partial files, synced, and then renamed. Only <see cref="PrepareAsync"/>
/// creates that subfolder, so a run whose disk is unmounted fails, instead of filling the disk under the mount point.
/// </summary>
internal sealed class FolderStore(string folder) : ITargetStore
{
    private const int BufferBytes = 1 << 20;

    private static readonly EnumerationOptions Everything = new() { RecurseSubdirectories = true, IgnoreInaccessible = false };

    public string Place { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    private string Partial => Path.Combine(Place, ".walrus-partial");

    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken) => List(prefix).ToAsyncEnumerable();

    public async Task<T?> ReadAsync<T>(string name, Func<long, FillBuffer, Task<T>> read, CancellationToken cancellationToken)
        where T : class
    {
        await using FileStream? file = Open(name);
        return file is null ? null : await read(file.Length, FillAsync);

        async ValueTask FillAsync(Memory<byte> buffer)
        {
            try
            {
                await file.ReadExactlyAsync(buffer, cancellationToken);
            }
            catch (IOException exception)
            {
                throw new DamagedFileException($"The file {name} cannot be read: {exception.Message}", exception);
            }
        }
    }

    public Task PrepareAsync(CancellationToken cancellationToken) => ChangeAsync(
        () =>
        {
            DurableFile.CreateFolder(Partial);
            Array.ForEach(Directory.GetFiles(Partial), PortableFile.Delete);
        },
        cancellationToken);

    public async Task<bool> AddAsync(string name, IBlobSource content, CancellationToken cancellationToken)
    {
        bool isAdded = false;
        await ChangeAsync(() => isAdded = Add(Path.Combine(Place, name), content, cancellationToken), cancellationToken);
        return isAdded;
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => ChangeAsync(
        () =>
        {
            if (!PortableFile.IsGone(Path.Combine(Place, name)))
                PortableFile.Delete(Path.Combine(Place, name));
        },
        cancellationToken);

    public void Sync() => Use(() =>
    {
        string[] folders = [Place, .. Directory.GetDirectories(Place).Where(IsOurs)];
        Array.ForEach([.. folders, .. folders.Skip(1).SelectMany(Directory.GetDirectories)], DurableFile.SyncFolder);
        return true;
    });

    public void Dispose() { }

    // A target may be the root of a disk, which has folders such as lost+found that we may not open.
    private static bool IsOurs(string path) => TargetNames.Folders.Contains(Path.GetFileName(path));

    private IEnumerable<string> List(string prefix)
    {
        int slash = prefix.LastIndexOf('/');
        string parent = Path.Combine(Place, prefix[..(slash + 1)]);
        if (PortableFile.IsGone(parent))
            yield break;

        using IEnumerator<string> files =
            Use(() => Directory.EnumerateFiles(parent, $"{prefix[(slash + 1)..]}*", Everything).GetEnumerator());
        while (Use(files.MoveNext))
            yield return Path.GetRelativePath(Place, files.Current).Replace(Path.DirectorySeparatorChar, '/');
    }

    private FileStream? Open(string name)
    {
        try
        {
            return new FileStream(Path.Combine(Place, name), FileMode.Open, FileAccess.Read, FileShare.Read, 1, FileOptions.SequentialScan);
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (IOException exception)
        {
            throw new DamagedFileException($"The file {name} cannot be opened: {exception.Message}", exception);
        }
        catch (UnauthorizedAccessException exception)
        {
            throw Explain(exception);
        }
    }

    private bool Add(string path, IBlobSource content, CancellationToken cancellationToken)
    {
        string partial = Path.Combine(Partial, Path.GetRandomFileName());
        try
        {
            using (FileStream file = new(partial, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 1))
            {
                Copy(content, file, cancellationToken);
                DurableFile.Sync(file);
            }

            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            DurableFile.Publish(partial, path);
            return true;
        }
        catch (IOException) when (File.Exists(path) && File.Exists(partial))
        {
            return false;
        }
        finally
        {
            if (File.Exists(partial))
                File.Delete(partial);
        }
    }

    private static void Copy(IBlobSource content, FileStream file, CancellationToken cancellationToken)
    {
        using PooledBytes buffer = PooledBytes.Rent((int)Math.Min(BufferBytes, content.Length));
        for (long offset = 0; offset < content.Length; offset += BufferBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Span<byte> piece = buffer.Memory.Span[..(int)Math.Min(BufferBytes, content.Length - offset)];
            content.Read(offset, piece);
            file.Write(piece);
        }
    }

    /// <summary>Makes a change on a thread of its own, because waiting for a slow disk would starve the thread pool.</summary>
    private Task<bool> ChangeAsync(Action change, CancellationToken cancellationToken) => Task.Factory.StartNew(
        () => Use(() =>
        {
            change();
            return true;
        }),
        cancellationToken, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);

    private T Use<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Explain(exception);
        }
    }

    private BackupException Explain(Exception failure) => new($"The target {Place} cannot be used: {failure.Message}", failure);
}
