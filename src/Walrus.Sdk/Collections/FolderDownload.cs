using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>
/// Downloads a collection to a folder. It fetches the next batch of chunks while it writes the previous batch. A file gets its final name
/// only when it is complete and verified. Existing files are never overwritten, and links are never followed.
/// </summary>
internal sealed class FolderDownload(
    Manifest manifest, ChunkSource source, string folder, IProgress<TransferProgress>? progress, Action<string>? warn)
{
    // A batch ends at a blob boundary if possible. While nodes are down, the gateway decodes the whole blob for each request.
    private const int MinBatchBytes = 8 << 20, MaxBatchBytes = 24 << 20, MaxBatchSteps = 50_000;
    private const string PartPrefix = ".walrus-part-";

    private readonly string _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
    private readonly HashSet<string> _checkedFolders = [];
    private readonly PortablePaths? _portable = warn is null ? null : new();
    private PartFile? _part;
    private long _done;
    private long _fetched;

    /// <summary>One chunk of a file to write. An empty file has one step, without a chunk.</summary>
    private readonly record struct Step(ManifestFile File, string Target, int Index)
    {
        public Chunk? Chunk => Index < File.Chunks.Length ? File.Chunks[Index] : null;
    }

    /// <summary>Runs the download and returns the number of bytes fetched.</summary>
    public async Task<long> RunAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(_root);
        RequireRoom();
        Task writing = Task.CompletedTask;
        try
        {
            await foreach (List<Step> batch in BatchAsync(cancellationToken).ConfigureAwait(false))
            {
                Chunk[] chunks = [.. batch.Select(static step => step.Chunk).OfType<Chunk>()];
                ReadOnlyMemory<byte>[] fetched = await source.FetchAsync(chunks, cancellationToken).ConfigureAwait(false);
                await writing.ConfigureAwait(false);
                writing = Task.Run(() => Write(batch, new Queue<ReadOnlyMemory<byte>>(fetched)), CancellationToken.None);
            }

            await writing.ConfigureAwait(false);
            return _fetched;
        }
        finally
        {
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _part?.Dispose();
        }
    }

    private static bool IsLink(string path) => new FileInfo(path).LinkTarget is not null;

    private static FolderException Taken(string path, string by) => new($"'{path}' {by}.", "Remove it, or choose an empty folder.");

    /// <summary>
    /// Checks the free disk space, because a small collection with repeated chunks can fill a disk. Space used by files from an earlier run
    /// counts as free.
    /// </summary>
    private void RequireRoom()
    {
        long free = new DriveInfo(_root).AvailableFreeSpace;
        if (manifest.Root.Size <= free)
            return;
        EnumerationOptions below = new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        if (manifest.Root.Size > free + new DirectoryInfo(_root).EnumerateFiles("*", below).Sum(static file => file.Length))
            throw new FolderException($"The collection has {manifest.Root.Size} bytes, but only {free} are free.", "Choose a larger disk.");
    }

    private async IAsyncEnumerable<List<Step>> BatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<Step> batch = [];
        long bytes = 0;
        await foreach (ManifestFile file in manifest.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (Step step in StepsOf(file))
            {
                bool isOtherBlob = batch is [.., var last] && last.Chunk?.Blob != step.Chunk?.Blob;
                if (bytes >= (isOtherBlob ? MinBatchBytes : MaxBatchBytes) || batch.Count == MaxBatchSteps)
                {
                    yield return batch;
                    batch = [];
                    bytes = 0;
                }

                batch.Add(step);
                bytes += step.Chunk?.Length ?? 0;
            }
        }

        yield return batch;
    }

    /// <summary>Returns the steps for a file, skipping those that an earlier run completed.</summary>
    private IEnumerable<Step> StepsOf(ManifestFile file)
    {
        if (_portable?.Check(file.Path) is { } warning)
            warn!(warning);
        string target = PrepareTarget(file.Path);
        if (File.Exists(target))
        {
            if (new FileInfo(target).Length != file.Size || HashOfFile(target, file.Size) != file.Hash)
                throw Taken(target, "exists with other content");
            Report(file.Size);
            return [];
        }

        // The last chunk is always written, because that step gives the file its final name.
        int first = file.Chunks.Length > 1 ? CountSavedChunks(file) : 0;
        Report(file.Chunks.Take(first).Sum(static chunk => (long)chunk.Length));
        return Enumerable.Range(first, Math.Max(file.Chunks.Length - first, 1)).Select(index => new Step(file, target, index));
    }

    /// <summary>
    /// Creates a file's folders and returns its full path. It rejects links and invalid Windows names, which could lead outside the
    /// download folder even though manifest paths are relative and contain no '..'.
    /// </summary>
    private string PrepareTarget(string path)
    {
        if (OperatingSystem.IsWindows() && !PortablePaths.IsValidOnWindows(path))
            throw new FolderException($"'{path}' is not a valid path on Windows.", "Download the collection on another system.");
        if (path.StartsWith(PartPrefix, StringComparison.OrdinalIgnoreCase))
            throw new FolderException($"'{path}' has the name of a partial download.", "Read that file through the gateway.");

        string target = _root;
        foreach (string name in path.Split('/'))
        {
            if (target != _root && _checkedFolders.Add(target))
                Directory.CreateDirectory(target);
            target = Path.Join(target, name);
            if (!_checkedFolders.Contains(target) && IsLink(target))
                throw Taken(target, "is a link");
        }

        return Directory.Exists(target) ? throw Taken(target, "is a folder") : target;
    }

    private static Bytes32 HashOfFile(string path, long size)
    {
        using Stream content = size == 0 ? Stream.Null : File.OpenRead(path);
        return new Bytes32(SHA256.HashData(content));
    }

    /// <summary>
    /// Returns the path of the temporary file for a download. Small files share one path. Each large file has its own, because one file is
    /// checked while another is being written.
    /// </summary>
    private string PartPathOf(ManifestFile file)
    {
        string name = file.Chunks.Length > 1 ? Chunk.HashOf(Encoding.UTF8.GetBytes(file.Path)).ToString() : "small";
        string path = Path.Join(_root, PartPrefix + name);
        return IsLink(path) ? throw Taken(path, "is a link") : path;
    }

    private int CountSavedChunks(ManifestFile file)
    {
        if (!File.Exists(PartPathOf(file)))
            return 0;
        using FileStream part = File.OpenRead(PartPathOf(file));
        byte[] buffer = new byte[Chunk.MaxBytes];
        return file.Chunks.SkipLast(1).TakeWhile(chunk =>
            part.ReadAtLeast(buffer.AsSpan(0, chunk.Length), chunk.Length, throwOnEndOfStream: false) == chunk.Length
            && Chunk.HashOf(buffer.AsSpan(0, chunk.Length)) == chunk.Hash).Count();
    }

    private void Write(List<Step> batch, Queue<ReadOnlyMemory<byte>> fetched)
    {
        foreach (Step step in batch)
        {
            ReadOnlySpan<byte> bytes = step.Chunk is null ? default : fetched.Dequeue().Span;
            step.Chunk?.Verify(bytes);
            _part ??= new PartFile(PartPathOf(step.File), step.File, step.Index);
            _part.Append(bytes);
            _fetched += bytes.Length;
            Report(bytes.Length);
            if (step.Index < step.File.Chunks.Length - 1)
                continue;

            using PartFile whole = _part;
            _part = null;
            whole.Finish(step.Target);
        }
    }

    private void Report(long bytes) =>
        progress?.Report(new TransferProgress(IsUpload: false, Interlocked.Add(ref _done, bytes), manifest.Root.Size));

    /// <summary>A file that is being written, starting at a given chunk.</summary>
    private sealed class PartFile : IDisposable
    {
        private readonly ManifestFile _file;
        private readonly FileStream _content;
        private readonly IncrementalHash? _hash;

        public PartFile(string path, ManifestFile file, int firstChunk)
        {
            _file = file;
            FileMode mode = firstChunk == 0 ? FileMode.Create : FileMode.Open;
            _content = new FileStream(path, mode, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
            if (file.Chunks.Length <= 1)
                return;

            // Each chunk is verified separately, but the listed hash of the whole file must be verified too.
            _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            _content.SetLength(file.Chunks.Take(firstChunk).Sum(static chunk => (long)chunk.Length));
            byte[] buffer = new byte[firstChunk == 0 ? 1 : Chunk.MaxBytes];
            while (_content.Read(buffer) is > 0 and int count)
                _hash.AppendData(buffer, 0, count);
        }

        public void Append(ReadOnlySpan<byte> bytes)
        {
            _content.Write(bytes);
            _hash?.AppendData(bytes);
        }

        public void Finish(string target)
        {
            _content.Dispose();
            if (_hash is not null && new Bytes32(_hash.GetHashAndReset()) != _file.Hash)
            {
                File.Delete(_content.Name);
                throw new InvalidManifestException($"'{_file.Path}' does not have its listed SHA-256");
            }

            File.Move(_content.Name, target, overwrite: false);
        }

        public void Dispose()
        {
            _content.Dispose();
            _hash?.Dispose();
        }
    }
}
