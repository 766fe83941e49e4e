using System.Runtime.CompilerServices;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus;

/// <summary>An open collection. It returns only bytes and paths that its id fixes. It is safe for concurrent use.</summary>
public sealed class WalrusCollection
{
    private readonly Manifest _manifest;
    private readonly ChunkSource _source;

    internal WalrusCollection(Manifest manifest, ChunkSource source) => (_manifest, _source) = (manifest, source);

    /// <summary>Its id.</summary>
    public BlobId Id => _manifest.Id;

    /// <summary>The number of its files.</summary>
    public long FileCount => _manifest.Root.FileCount;

    /// <summary>The bytes of its files.</summary>
    public long Size => _manifest.Root.Size;

    /// <summary>All its blobs, the root last.</summary>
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
    /// <exception cref="WalrusException">There is no such file, or it cannot be read. The stream throws it too.</exception>
    public async Task<Stream> OpenReadAsync(string path, CancellationToken cancellationToken = default) =>
        await FindFileAsync(path, cancellationToken).ConfigureAwait(false) is { } file
            ? new ChunkStream(file, _source)
            : throw new WalrusException(WalrusError.NotFound, $"Collection {Id} has no file '{path}'.");

    /// <summary>Reads a whole file into memory.</summary>
    /// <inheritdoc cref="OpenReadAsync"/>
    public Task<byte[]> ReadAllBytesAsync(string path, CancellationToken cancellationToken = default) =>
        WalrusClient.ToArrayAsync(OpenReadAsync(path, cancellationToken), cancellationToken);

    /// <summary>
    /// Saves every file in a folder, and nothing outside it. It skips the files that are already there, so a second call continues.
    /// </summary>
    /// <exception cref="WalrusException">A file cannot be read, or does not verify.</exception>
    /// <exception cref="IOException">The disk is too small, or a path is taken by other content or by a link.</exception>
    public Task DownloadAsync(string folder, IProgress<TransferProgress>? progress = null, CancellationToken cancellationToken = default) =>
        DownloadAsync(folder, progress, warn: null, cancellationToken);

    /// <summary>Returns the bytes that it fetched.</summary>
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
/// <param name="Path">Its path, with <c>/</c> between names.</param>
/// <param name="Size">Its bytes.</param>
/// <param name="ContentType">Its media type.</param>
/// <param name="Sha256">Its SHA-256 in lowercase hex.</param>
public sealed record CollectionEntry(string Path, long Size, string ContentType, string Sha256);
