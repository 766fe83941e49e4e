using System.Runtime.CompilerServices;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus;

/// <summary>An open collection. All content and paths are verified against its id. It is safe for concurrent use.</summary>
public sealed class WalrusCollection
{
    private readonly Manifest _manifest;
    private readonly ChunkSource _source;

    internal WalrusCollection(Manifest manifest, ChunkSource source) => (_manifest, _source) = (manifest, source);

    /// <summary>The collection's id.</summary>
    public BlobId Id => _manifest.Id;

    /// <summary>The number of files.</summary>
    public long FileCount => _manifest.Root.FileCount;

    /// <summary>The total size of the files, in bytes.</summary>
    public long Size => _manifest.Root.Size;

    /// <summary>Whether the collection is encrypted.</summary>
    public bool IsPrivate => _manifest.Root.IsPrivate;

    /// <summary>The ids of the collection's blobs, with the root last.</summary>
    public IEnumerable<BlobId> Blobs => _manifest.Blobs;

    /// <inheritdoc cref="Manifest.IsLocked"/>
    internal bool IsLocked => _manifest.IsLocked;

    /// <summary>Computes the digest of the paths and their hashes, in lowercase hex. It is the same wherever the same files are.</summary>
    /// <inheritdoc cref="ListAsync"/>
    public async Task<string> GetContentDigestAsync(CancellationToken cancellationToken = default) =>
        $"{await GatewayConnection.TranslateAsync(ContentDigest.OfAsync(_manifest, cancellationToken)).ConfigureAwait(false)}";

    /// <summary>Lists every file, in the order of the paths' UTF-8 bytes.</summary>
    /// <exception cref="WalrusException">The manifest cannot be read, or is invalid.</exception>
    public async IAsyncEnumerable<CollectionEntry> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        IAsyncEnumerable<ManifestFile> files = GatewayConnection.TranslateAsync(_manifest.ReadAllAsync(cancellationToken));
        await foreach (ManifestFile file in files.ConfigureAwait(false))
            yield return ToEntry(file);
    }

    /// <summary>Finds a file by its exact path; null if there is none.</summary>
    /// <inheritdoc cref="ListAsync"/>
    public async Task<CollectionEntry?> FindAsync(string path, CancellationToken cancellationToken = default) =>
        await FindFileAsync(path, cancellationToken).ConfigureAwait(false) is { } file ? ToEntry(file) : null;

    /// <summary>Opens a file as a seekable stream. It fetches and verifies up to 4 MiB at a time.</summary>
    /// <exception cref="WalrusException">The file is missing or unreadable. Reads from the stream can throw this too.</exception>
    public async Task<Stream> OpenReadAsync(string path, CancellationToken cancellationToken = default) =>
        await FindFileAsync(path, cancellationToken).ConfigureAwait(false) is { } file
            ? new ChunkStream(file, _manifest.Root, _source)
            : throw new WalrusException(WalrusError.NotFound, $"Collection {Id} has no file '{path}'.");

    /// <summary>Reads a whole file into memory.</summary>
    /// <inheritdoc cref="OpenReadAsync"/>
    public async Task<byte[]> ReadAllBytesAsync(string path, CancellationToken cancellationToken = default)
    {
        byte[] bytes = await WalrusClient.ToArrayAsync(OpenReadAsync(path, cancellationToken), cancellationToken).ConfigureAwait(false);
        ManifestFile file = (await FindFileAsync(path, cancellationToken).ConfigureAwait(false))!;
        return file.Chunks.Length <= 1 || Chunk.HashOf(bytes) == file.Hash
            ? bytes
            : throw GatewayConnection.Translate(file.HasWrongHash())!;
    }

    /// <summary>
    /// Downloads every file to a folder, and writes nothing outside it. Files that are already there are skipped, so a second call resumes
    /// the download.
    /// </summary>
    /// <exception cref="WalrusException">A file cannot be read, or fails verification.</exception>
    /// <exception cref="IOException">The disk is too small, or a path is taken by other content or by a link.</exception>
    [OverloadResolutionPriority(1)]
    public Task DownloadAsync(string folder, IProgress<TransferProgress>? progress = null, CancellationToken cancellationToken = default) =>
        DownloadAsync(folder, new DownloadOptions { Progress = progress }, cancellationToken);

    /// <summary>Downloads some of the files, or brings a folder to this version. A second call resumes an interrupted one.</summary>
    /// <exception cref="WalrusException">A file cannot be read or fails verification, or no file is included.</exception>
    /// <exception cref="IOException">The disk is too small, a glob is invalid, or something that stays is in a file's way.</exception>
    public Task<DownloadedCollection> DownloadAsync(
        string folder, DownloadOptions options, CancellationToken cancellationToken = default) =>
        DownloadAsync(folder, options, warn: null, cancellationToken);

    internal Task<DownloadedCollection> DownloadAsync(
        string folder, DownloadOptions options, Action<string>? warn, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        ArgumentNullException.ThrowIfNull(options);
        if (options is { Delete: true, Update: false })
            throw new ArgumentException("Delete needs Update.", nameof(options));
        return GatewayConnection.TranslateAsync(SaveAsync(new DownloadFolder(folder, warn), options, cancellationToken));
    }

    internal CollectionAudit CreateAudit(IProgress<TransferProgress>? progress) => new(_manifest, _source, progress);

    private async Task<DownloadedCollection> SaveAsync(DownloadFolder folder, DownloadOptions options, CancellationToken cancellationToken)
    {
        FileSelection selection = new(options.Include, options.Exclude);
        IAsyncEnumerable<ManifestFile> listed = _manifest.ReadAroundAsync(selection.Prefixes, cancellationToken);
        // A plain download of everything streams the list of files, however long it is.
        ManifestFile[]? chosen = selection.IsEverything && !options.Update
            ? null
            : await listed.Where(file => selection.Contains(file.Path)).ToArrayAsync(cancellationToken).ConfigureAwait(false);
        if (chosen is [] && options.Include is not [])
            throw new WalrusException(WalrusError.NotFound, $"No file of collection {Id} matches the globs. '**/' stands for any folders.");

        Directory.CreateDirectory(folder.Root);
        DownloadProgress progress = new(chosen?.Sum(static file => file.Size) ?? Size, options.Progress);
        if (options.Update)
        {
            using FolderUpdate update = new(_manifest.Root, _source, folder, progress);
            return await update.RunAsync(chosen!, selection, options.Delete, cancellationToken).ConfigureAwait(false);
        }

        using FolderDownload download = new(_manifest.Root, _source, folder, progress);
        long fetched = await download.RunAsync(chosen?.ToAsyncEnumerable() ?? listed, cancellationToken).ConfigureAwait(false);
        return new DownloadedCollection(chosen?.Length ?? FileCount, progress.Total, fetched, others: [], deleted: []);
    }

    private static CollectionEntry ToEntry(ManifestFile file) => new(file.Path, file.Size, file.ContentType, file.Hash.ToString());

    private Task<ManifestFile?> FindFileAsync(string path, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(path);
        return GatewayConnection.TranslateAsync(_manifest.FindAsync(path, cancellationToken).AsTask());
    }
}

/// <summary>A file of a collection.</summary>
/// <param name="Path">The path, with <c>/</c> as the separator.</param>
/// <param name="Size">The size in bytes.</param>
/// <param name="ContentType">The media type.</param>
/// <param name="Sha256">The SHA-256 hash of the content, in lowercase hex.</param>
public sealed record CollectionEntry(string Path, long Size, string ContentType, string Sha256);

/// <summary>Options for downloading a collection.</summary>
public sealed class DownloadOptions
{
    /// <summary>
    /// Replaces the files that differ, each atomically, and fetches only the chunks that the folder lacks. The disk needs room for the new
    /// files beside the old ones.
    /// </summary>
    public bool Update { get; init; }

    /// <summary>
    /// With <see cref="Update"/>, deletes the selected files that the collection does not have. It spares secret keys, and what publishing
    /// leaves out, such as <c>.git</c> and the paths in the folder's <c>.walrusignore</c>. An empty collection is refused.
    /// </summary>
    public bool Delete { get; init; }

    /// <summary>Globs that select paths, such as <c>train/**</c> or <c>**/*.png</c>. Without any, every path is selected.</summary>
    public IReadOnlyList<string> Include { get; init; } = [];

    /// <summary>Globs of paths that are neither written nor deleted, even if they are included.</summary>
    public IReadOnlyList<string> Exclude { get; init; } = [];

    /// <summary>Receives the number of bytes that are in place, and the size of the selected files.</summary>
    public IProgress<TransferProgress>? Progress { get; init; }
}

/// <summary>The result of a download.</summary>
public sealed class DownloadedCollection
{
    internal DownloadedCollection(long files, long size, long downloaded, string[] others, string[] deleted) =>
        (FileCount, Size, DownloadedBytes, OtherFiles, DeletedFiles) = (files, size, downloaded, others, deleted);

    /// <summary>The number of selected files, all of which are now in the folder and verified.</summary>
    public long FileCount { get; }

    /// <summary>Their total size, in bytes.</summary>
    public long Size { get; }

    /// <summary>How many of those bytes came from the network.</summary>
    public long DownloadedBytes { get; }

    /// <summary>After an update, the selected paths that are still in the folder although the collection does not have them.</summary>
    public IReadOnlyList<string> OtherFiles { get; }

    /// <summary>The paths that <see cref="DownloadOptions.Delete"/> has deleted.</summary>
    public IReadOnlyList<string> DeletedFiles { get; }
}
