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

    /// <summary>The ids of the collection's blobs, with the root last.</summary>
    public IEnumerable<BlobId> Blobs => _manifest.Blobs;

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
            ? new ChunkStream(file, _source)
            : throw new WalrusException(WalrusError.NotFound, $"Collection {Id} has no file '{path}'.");

    /// <summary>Reads a whole file into memory.</summary>
    /// <inheritdoc cref="OpenReadAsync"/>
    public async Task<byte[]> ReadAllBytesAsync(string path, CancellationToken cancellationToken = default)
    {
        byte[] bytes = await WalrusClient.ToArrayAsync(OpenReadAsync(path, cancellationToken), cancellationToken).ConfigureAwait(false);
        ManifestFile file = (await FindFileAsync(path, cancellationToken).ConfigureAwait(false))!;
        return file.Chunks.Length <= 1 || Chunk.HashOf(bytes) == file.Hash
            ? bytes
            : throw GatewayConnection.Translate(new InvalidManifestException($"'{path}' does not have its listed SHA-256"))!;
    }

    /// <summary>
    /// Downloads every file to a folder, and writes nothing outside it. Files that are already there are skipped, so a second call resumes
    /// the download.
    /// </summary>
    /// <exception cref="WalrusException">A file cannot be read, or fails verification.</exception>
    /// <exception cref="IOException">The disk is too small, or a path is taken by other content or by a link.</exception>
    public Task DownloadAsync(string folder, IProgress<TransferProgress>? progress = null, CancellationToken cancellationToken = default) =>
        DownloadAsync(folder, progress, warn: null, cancellationToken);

    /// <summary>Downloads the collection and returns the number of bytes fetched.</summary>
    internal Task<long> DownloadAsync(
        string folder, IProgress<TransferProgress>? progress, Action<string>? warn, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        return GatewayConnection.TranslateAsync(new FolderDownload(_manifest, _source, folder, progress, warn).RunAsync(cancellationToken));
    }

    private static CollectionEntry ToEntry(ManifestFile file) => new(file.Path, file.Size, file.ContentType, file.Hash.ToString());

    private Task<ManifestFile?> FindFileAsync(string path, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(path);
        return GatewayConnection.TranslateAsync(_manifest.FindAsync(path, cancellationToken).AsTask());
    }

    private sealed class ChunkStream(ManifestFile file, ChunkSource source) : SeekableReadStream(file.Size)
    {
        private ReadOnlyMemory<byte> _bytes;
        private long _start;

        protected override async ValueTask<int> ReadAtPositionAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            if (Position < _start || Position >= _start + _bytes.Length)
                (_start, _bytes) = await GatewayConnection.TranslateAsync(FetchAsync(cancellationToken)).ConfigureAwait(false);
            ReadOnlyMemory<byte> rest = _bytes[(int)(Position - _start)..];
            int count = Math.Min(rest.Length, buffer.Length);
            rest[..count].CopyTo(buffer);
            return count;
        }

        private async Task<(long Start, ReadOnlyMemory<byte> Bytes)> FetchAsync(CancellationToken cancellationToken)
        {
            long start = 0;
            int index = 0;
            while (start + file.Chunks[index].Length <= Position)
                start += file.Chunks[index++].Length;

            ReadOnlyMemory<byte> bytes = (await source.FetchAsync([file.Chunks[index]], cancellationToken).ConfigureAwait(false))[0];
            file.Chunks[index].Verify(bytes.Span);
            return (start, bytes);
        }
    }
}

/// <summary>A file of a collection.</summary>
/// <param name="Path">The path, with <c>/</c> as the separator.</param>
/// <param name="Size">The size in bytes.</param>
/// <param name="ContentType">The media type.</param>
/// <param name="Sha256">The SHA-256 hash of the content, in lowercase hex.</param>
public sealed record CollectionEntry(string Path, long Size, string ContentType, string Sha256);
