using System.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Reading;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Aggregating;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Reads short ranges of blobs through a cache of verified pieces. A piece is made of whole slivers, because a node sends no less,
/// and the neighbours of a small file are often wanted next.
/// </summary>
internal sealed class BlobPieces(Aggregator aggregator)
{
    private const int CacheBytes = 64 << 20;
    private const int MinPieceBytes = 32 << 10, MaxPieceBytes = 1 << 20;

    private readonly LruCache<(BlobId, long), byte[]> _pieces = new(CacheBytes);
    private readonly KeyedTurns<(BlobId, long)> _loads = new(64);

    /// <exception cref="RefusalException">The blob is not certified, or is blocked.</exception>
    /// <exception cref="InvalidManifestException">The blob is shorter than the range.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(BlobId blob, ByteRange range, CancellationToken cancellationToken)
    {
        List<ReadOnlyMemory<byte>> parts = await ReadPartsAsync(blob, range, cancellationToken);
        if (parts is [var only])
            return only;
        ArrayBufferWriter<byte> joined = new((int)range.Length);
        parts.ForEach(part => joined.Write(part.Span));
        return joined.WrittenMemory;
    }

    /// <summary>The same without a copy: the range as it lies in the pieces.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<List<ReadOnlyMemory<byte>>> ReadPartsAsync(BlobId blob, ByteRange range, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await FindAsync(blob, range, cancellationToken);
        await aggregator.WaitForChallengeAsync(blob, cancellationToken);
        (long index, long skipped) = Math.DivRem(range.Offset, PieceBytesOf(metadata));
        List<ReadOnlyMemory<byte>> parts = new(capacity: 1);
        for (long left = range.Length; left > 0 || parts.Count == 0; left -= parts[^1].Length, index++, skipped = 0)
        {
            byte[] piece = await GetAsync(metadata, index, cancellationToken);
            parts.Add(piece.AsMemory((int)skipped, (int)Math.Min(piece.Length - skipped, left)));
        }

        return parts;
    }

    /// <summary>The metadata of a blob that has this range.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<VerifiedBlobMetadata> FindAsync(BlobId blob, ByteRange range, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, cancellationToken);
        return range.End <= metadata.UnencodedLength ? metadata : throw new InvalidManifestException($"blob {blob} is shorter than listed");
    }

    private static int PieceBytesOf(VerifiedBlobMetadata metadata)
    {
        int sliver = metadata.SliverLength(Axis.Primary);
        return Math.Min((MinPieceBytes + sliver - 1) / sliver * sliver, MaxPieceBytes);
    }

    private static ByteRange RangeOf(VerifiedBlobMetadata metadata, long index)
    {
        int size = PieceBytesOf(metadata);
        return new ByteRange(index * size, Math.Min(size, metadata.UnencodedLength - index * size));
    }

    private async ValueTask<byte[]> GetAsync(VerifiedBlobMetadata metadata, long index, CancellationToken cancellationToken)
    {
        (BlobId, long) key = (metadata.BlobId, index);
        return _pieces.Find(key) ?? await _loads.RunAsync(key, LoadOnceAsync, cancellationToken);

        async Task<byte[]> LoadOnceAsync() => _pieces.Find(key) ?? await LoadAsync(metadata, index, cancellationToken);
    }

    private async Task<byte[]> LoadAsync(VerifiedBlobMetadata metadata, long index, CancellationToken cancellationToken)
    {
        ByteRange range = RangeOf(metadata, index);
        byte[] piece = new byte[range.Length];
        await using BlobRead read = await aggregator.OpenAsync(metadata, range, ConsistencyCheck.Default, cancellationToken);
        using MemoryStream destination = new(piece);
        await read.CopyToAsync(destination, cancellationToken);
        if (read.Rebuilt is { Length: <= CacheBytes / 2 } whole)
            KeepAll(metadata, whole);
        return _pieces.GetOrAdd((metadata.BlobId, index), piece, piece.Length);
    }

    /// <summary>With nodes down, the blob's other pieces would each cost another decoding.</summary>
    private void KeepAll(VerifiedBlobMetadata metadata, IBlobSource whole)
    {
        for (long index = 0; RangeOf(metadata, index) is { Length: > 0 } range; index++)
        {
            if (_pieces.Find((metadata.BlobId, index)) is not null)
                continue;
            byte[] piece = new byte[range.Length];
            whole.Read(range.Offset, piece);
            _pieces.GetOrAdd((metadata.BlobId, index), piece, piece.Length);
        }
    }
}

/// <summary>Runs work with equal keys one after the other, and at most <paramref name="lanes"/> pieces of work at a time.</summary>
internal sealed class KeyedTurns<TKey>(int lanes) where TKey : notnull
{
    private readonly SemaphoreSlim[] _lanes = [.. Enumerable.Range(0, lanes).Select(static _ => new SemaphoreSlim(1, 1))];

    public async Task<T> RunAsync<T>(TKey key, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        SemaphoreSlim lane = _lanes[(uint)key.GetHashCode() % _lanes.Length];
        await lane.WaitAsync(cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            lane.Release();
        }
    }
}
