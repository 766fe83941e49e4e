using Walrus.Client.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Reading;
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
    private const int CacheBytes = 64 << 20, MaxLoadBytes = 2 << 20;
    private const int MinPieceBytes = 32 << 10, MaxPieceBytes = 1 << 20;

    private readonly PieceCache _pieces = new(CacheBytes);
    private readonly KeyedTurns<PieceKey> _loads = new(64);

    /// <summary>The bytes of a range, which the caller disposes.</summary>
    /// <exception cref="RefusalException">The blob is not certified, or is blocked.</exception>
    /// <exception cref="InvalidManifestException">The blob is shorter than the range.</exception>
    public async ValueTask<PooledBytes> ReadAsync(BlobId blob, ByteRange range, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await FindAsync(blob, range, cancellationToken);
        await aggregator.WaitForChallengeAsync(blob, cancellationToken);
        using PooledBytes bytes = PooledBytes.Rent((int)range.Length);
        for (int done = 0; done < range.Length;)
            done += await CopyNextAsync(metadata, range.Offset + done, bytes.Memory[done..], cancellationToken);
        return bytes.Shorten((int)range.Length);
    }

    /// <summary>The metadata of a blob that has this range.</summary>
    /// <exception cref="RefusalException">The blob is not certified, or is blocked.</exception>
    /// <exception cref="InvalidManifestException">The blob is shorter than the range.</exception>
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

    /// <summary>Fills the start of the destination, and returns the number of bytes.</summary>
    private async ValueTask<int> CopyNextAsync(
        VerifiedBlobMetadata metadata, long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        int skipped = (int)(offset % PieceBytesOf(metadata));
        PieceKey key = new(metadata.BlobId, offset - skipped);
        return _pieces.TryCopy(key, skipped, destination.Span) ?? await _loads.RunAsync(key, LoadOnceAsync, cancellationToken);

        async Task<int> LoadOnceAsync()
        {
            if (_pieces.TryCopy(key, skipped, destination.Span) is { } copied)
                return copied;
            ByteRange missing = MissingFrom(metadata, key, wantedEnd: offset + destination.Length);
            using PooledBytes loaded = await LoadAsync(metadata, missing, cancellationToken);
            int count = Math.Min(loaded.Memory.Length - skipped, destination.Length);
            loaded.Memory.Slice(skipped, count).CopyTo(destination);
            return count;
        }
    }

    /// <summary>A missing piece and the missing ones after it. With their node down, neighbours cost little more to recover.</summary>
    private ByteRange MissingFrom(VerifiedBlobMetadata metadata, PieceKey first, long wantedEnd)
    {
        int size = PieceBytesOf(metadata);
        long end = first.Offset + size;
        while (end < wantedEnd && end + size <= first.Offset + MaxLoadBytes && !_pieces.Contains(first with { Offset = end }))
            end += size;
        return new ByteRange(first.Offset, Math.Min(end, metadata.UnencodedLength) - first.Offset);
    }

    /// <summary>Reads whole pieces from the nodes, and caches them.</summary>
    private async Task<PooledBytes> LoadAsync(VerifiedBlobMetadata metadata, ByteRange range, CancellationToken cancellationToken)
    {
        await using BlobRead read = await aggregator.OpenAsync(metadata, range, ConsistencyCheck.Default, cancellationToken);
        using PooledBytes bytes = PooledBytes.Rent((int)range.Length);
        await using Stream destination = bytes.AsStream();
        await read.CopyToAsync(destination, cancellationToken);

        // With many nodes down, the blob's other pieces would each cost another decoding.
        if (read.Rebuilt is { Length: <= CacheBytes / 2 } whole)
            Keep(metadata, offset: 0, whole.Slice(0, (int)whole.Length).Span);
        else
            Keep(metadata, range.Offset, bytes.Memory.Span);
        return bytes.Shorten((int)range.Length);
    }

    private void Keep(VerifiedBlobMetadata metadata, long offset, ReadOnlySpan<byte> bytes)
    {
        int size = PieceBytesOf(metadata);
        for (int start = 0; start < bytes.Length; start += size)
            _pieces.Add(new PieceKey(metadata.BlobId, offset + start), bytes.Slice(start, Math.Min(size, bytes.Length - start)));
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
