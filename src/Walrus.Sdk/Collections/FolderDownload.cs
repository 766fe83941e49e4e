using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>
/// Downloads files of a collection to a folder. A file gets its final name only when it is complete and verified. Existing files are never
/// overwritten.
/// </summary>
internal sealed class FolderDownload(ManifestRoot root, ChunkSource source, DownloadFolder folder, DownloadProgress progress)
    : IStepSink, IDisposable
{
    private static readonly EnumerationOptions Below =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    private PartFile? _part;

    /// <summary>Runs the download and returns the number of bytes fetched.</summary>
    public Task<long> RunAsync(IAsyncEnumerable<ManifestFile> files, CancellationToken cancellationToken)
    {
        folder.RequireRoom(progress.Total, new DirectoryInfo(folder.Root).EnumerateFiles("*", Below));
        IAsyncEnumerable<FileStep> steps = files.SelectMany(file => StepsOf(file, cancellationToken));
        return new ChunkPipeline(root, source) { ReliesOnFileHashes = true }.RunAsync(steps, this, cancellationToken);
    }

    public void Accept(FileStep step, ReadOnlySpan<byte> bytes)
    {
        _part ??= new PartFile(PartOf(step.File), root, step);
        _part.Append(bytes);
        progress.Add(bytes.Length);
        if (!step.IsLast)
            return;

        using PartFile whole = _part;
        _part = null;
        File.Move(whole.Finish(), folder.PathOf(step.File.Path), overwrite: false);
    }

    public void Dispose() => _part?.Dispose();

    /// <summary>Returns the steps for a file, skipping those that an earlier run completed.</summary>
    private IEnumerable<FileStep> StepsOf(ManifestFile file, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        folder.RequireValid(file.Path);
        string target = folder.Prepare(file.Path);
        if (Directory.Exists(target))
            throw DownloadFolder.Taken(target, "is a folder");
        if (File.Exists(target))
        {
            if (!PartFile.HasContent(target, file))
                throw new FolderException($"'{target}' exists with other content.", "Pass --update, or choose an empty folder.");
            progress.Add(file.Size);
            return [];
        }

        FileStep next = file.Chunks.Length > 1 ? PartFile.FindNextStep(PartOf(file), root, file) : new FileStep(file, 0);
        progress.Add(PartFile.BytesBefore(root, next));
        return FileStep.Of(file, next.Index);
    }

    /// <summary>Small files share one part. Each large file has its own, because one is checked while another is being written.</summary>
    private string PartOf(ManifestFile file) => folder.PartOf(file.Chunks.Length > 1 ? file.Path : null);
}

/// <summary>Counts the bytes of a download that are in place.</summary>
internal sealed class DownloadProgress(long total, IProgress<TransferProgress>? receiver)
{
    private long _done;

    public long Total => total;

    public void Add(long bytes) => receiver?.Report(new TransferProgress(IsUpload: false, Interlocked.Add(ref _done, bytes), total));
}
