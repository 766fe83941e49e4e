using Walrus.Client.Collections;
using Walrus.Core.Files;

namespace Walrus.Sdk;

/// <summary>
/// Brings a folder to a version of a collection. It first writes every changed file to a part, from local chunks where it can. Only then
/// does it delete and rename, so old files serve as sources to the end, and a failed download leaves the folder at its old version.
/// </summary>
internal sealed class FolderUpdate(ManifestRoot root, ChunkSource source, DownloadFolder folder, DownloadProgress progress)
    : IStepSink, IDisposable
{
    private PartFile? _part;

    public async Task<DownloadedCollection> RunAsync(
        ManifestFile[] wanted, FileSelection selection, bool deletes, CancellationToken cancellationToken)
    {
        Array.ForEach(wanted, file => folder.RequireValid(file.Path));
        using FileStream locked = folder.Lock();
        FolderContents contents = new(folder, wanted, selection);
        // An earlier run may have given a part the permissions of a read-only file, and then failed to rename it.
        foreach (FileInfo part in contents.Parts)
            part.IsReadOnly = false;
        string[] deleted = deletes ? contents.FindDeletable(root) : [];
        ManifestFile[] changed =
            await FindMissingAsync(wanted, file => contents.FindFile(file.Path)?.FullName, cancellationToken).ConfigureAwait(false);
        contents.RequireNoneInTheWay(changed, deleted);
        folder.RequireRoom(changed.Sum(static file => file.Size), contents.Parts);

        long fetched = await WritePartsAsync(wanted, changed, contents, cancellationToken).ConfigureAwait(false);
        await SyncAsync(changed.Where(file => contents.FindFile(file.Path) is not null), cancellationToken).ConfigureAwait(false);
        contents.Delete(deleted);
        Array.ForEach(changed, file => Install(file, contents.FindFile(file.Path)));
        foreach (FileInfo stale in contents.Parts)
            stale.Delete();
        return new DownloadedCollection(wanted.Length, progress.Total, fetched, [.. contents.Others.Except(deleted)], deleted);
    }

    public void Accept(FileStep step, ReadOnlySpan<byte> bytes)
    {
        _part ??= new PartFile(folder.PartOf(step.File.Path), root, step);
        _part.Append(bytes);
        progress.Add(bytes.Length);
        if (!step.IsLast)
            return;

        using PartFile whole = _part;
        _part = null;
        whole.Finish();
    }

    public void Dispose() => _part?.Dispose();

    /// <summary>Removes a folder that holds nothing but folders. It fails on any file.</summary>
    private static void DeleteEmpty(DirectoryInfo empty)
    {
        foreach (DirectoryInfo below in empty.GetDirectories().Where(static below => below.LinkTarget is null))
            DeleteEmpty(below);
        empty.Delete(recursive: false);
    }

    /// <summary>Writes the parts that no earlier run has finished, and returns the number of bytes fetched.</summary>
    private async Task<long> WritePartsAsync(
        ManifestFile[] wanted, ManifestFile[] changed, FolderContents contents, CancellationToken cancellationToken)
    {
        ManifestFile[] unwritten =
            await FindMissingAsync(changed, file => folder.PartOf(file.Path), cancellationToken).ConfigureAwait(false);
        LocalChunks local = new(root, [.. unwritten.SelectMany(static file => file.Chunks)]);
        foreach (ManifestFile file in wanted.Except(changed))
            local.Add(folder.PathOf(file.Path), file);
        IEnumerable<FileInfo?> old = changed.Select(static file => file.Path).Concat(contents.Others).Select(contents.FindFile);
        await local.SearchAsync(old.OfType<FileInfo>(), Cut.Infer(root, wanted), cancellationToken).ConfigureAwait(false);

        IAsyncEnumerable<FileStep> steps = unwritten.SelectMany(StepsOf).ToAsyncEnumerable();
        return await new ChunkPipeline(root, source, local).RunAsync(steps, this, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the files whose content is not at the local path that <paramref name="locate"/> gives.</summary>
    private async Task<ManifestFile[]> FindMissingAsync(
        ManifestFile[] files, Func<ManifestFile, string?> locate, CancellationToken cancellationToken)
    {
        bool[] isThere = new bool[files.Length];
        await Parallel.ForAsync(0, files.Length, cancellationToken, (index, _) =>
        {
            isThere[index] = locate(files[index]) is { } path && PartFile.HasContent(path, files[index]);
            progress.Add(isThere[index] ? files[index].Size : 0);
            return ValueTask.CompletedTask;
        }).ConfigureAwait(false);
        return [.. files.Where((_, index) => !isThere[index])];
    }

    private IEnumerable<FileStep> StepsOf(ManifestFile file)
    {
        FileStep next = PartFile.FindNextStep(folder.PartOf(file.Path), root, file);
        progress.Add(PartFile.BytesBefore(root, next));
        return FileStep.Of(file, next.Index);
    }

    /// <summary>Flushes the parts that replace a file. After a power cut, the file could otherwise be neither old nor new.</summary>
    private Task SyncAsync(IEnumerable<ManifestFile> files, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(files, cancellationToken, (file, _) =>
        {
            using FileStream part = new(folder.PartOf(file.Path), FileMode.Open, FileAccess.Write);
            DurableFile.Sync(part);
            return ValueTask.CompletedTask;
        });

    /// <summary>Gives a part its final name. A collection has no permissions, so a file keeps those that it had.</summary>
    private void Install(ManifestFile file, FileInfo? old)
    {
        string part = folder.PartOf(file.Path), target = folder.Prepare(file.Path);
        if (Directory.Exists(target))
            DeleteEmpty(new DirectoryInfo(target));
        if (old is not null && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(part, old.UnixFileMode & ~(UnixFileMode.SetUser | UnixFileMode.SetGroup));
        File.Move(part, target, overwrite: old is not null);
    }
}
