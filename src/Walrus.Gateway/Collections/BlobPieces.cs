using System.Runtime.CompilerServices;
using Walrus.Client.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Reading;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Aggregating;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Reads short ranges of blobs through a cache. Each read fetches and caches a larger piece of the blob, because only whole slivers or rows
/// can be verified. The cached piece also speeds up reads of neighboring small files.
/// </summary>
internal sealed class BlobPieces(Aggregator aggregator, PieceCache? shared = null)
{
    private const int MaxLoadBytes = 2 << 20, SliceBytes = 128 << 10;
    private const int MinPieceBytes = 32 << 10, MaxPieceBytes = 1 << 20;

    private static readonly int CacheBytes = Math.Max(MemoryPlan.Current.Cache(64 << 20), 4 * MaxLoadBytes);

    private readonly PieceCache _pieces = shared ?? new(CacheBytes);
    private readonly KeyedLock<PieceKey> _loads = new(64);

    /// <summary>Returns a reader that shares this cache but applies the checks of another aggregator.</summary>
    public BlobPieces Through(Aggregator other) => new(other, _pieces);

    /// <summary>Reads a range of a blob through the cache.</summary>
    /// <exception cref="RefusalException">The blob is not certified, or is blocked.</exception>
    /// <exception cref="InvalidManifestException">The blob is shorter than the range.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(BlobId blob, ByteRange range, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await FindAsync(blob, range, cancellationToken);
        await aggregator.WaitForChallengeAsync(blob, cancellationToken);
        byte[] bytes = new byte[range.Length];
        await FillAsync(metadata, range, bytes, cancellationToken);
        return bytes;
    }

    /// <summary>
    /// Reads a range in slices, so that a slow client holds little memory. Each slice is valid until the next one is requested.
    /// </summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadSlicesAsync(
        BlobId blob, ByteRange range, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await FindAsync(blob, range, cancellationToken);
        await aggregator.WaitForChallengeAsync(blob, cancellationToken);
        await LoadMissingAsync(metadata, range, cancellationToken);
        using PooledBytes buffer = PooledBytes.Rent((int)Math.Min(range.Length, SliceBytes));
        for (long done = 0; done < range.Length; done += SliceBytes)
        {
            ByteRange rest = new(range.Offset + done, range.Length - done);
            Memory<byte> slice = buffer.Memory[..(int)Math.Min(rest.Length, SliceBytes)];
            await FillAsync(metadata, rest, slice, cancellationToken);
            yield return slice;
        }
    }

    /// <summary>Returns the blob's metadata, after checking that the blob contains the range.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<VerifiedBlobMetadata> FindAsync(BlobId blob, ByteRange range, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, cancellationToken);
        return range.End <= metadata.UnencodedLength ? metadata : throw new InvalidManifestException($"blob {blob} is shorter than listed");
    }

    private static int PieceBytesOf(VerifiedBlobMetadata metadata)
    {
        int unit = metadata.HasColumns ? metadata.Geometry.RowLength : metadata.SliverLength(Axis.Primary);
        return Math.Min((MinPieceBytes + unit - 1) / unit * unit, MaxPieceBytes);
    }

    /// <summary>Caches all pieces of a range, so that any failure occurs before the response starts.</summary>
    /// <remarks>The pieces are not pinned. Evicted pieces are loaded again, and a failure at that point aborts the response.</remarks>
    private async ValueTask LoadMissingAsync(VerifiedBlobMetadata metadata, ByteRange range, CancellationToken cancellationToken)
    {
        int size = PieceBytesOf(metadata);
        for (long offset = range.Offset / size * size; offset < range.End; offset += size)
            await CopyNextAsync(metadata, offset, range.End, Memory<byte>.Empty, cancellationToken);
    }

    /// <summary>Fills the destination with the start of a range. A cache miss also prefetches the rest of the range.</summary>
    private async ValueTask FillAsync(
        VerifiedBlobMetadata metadata, ByteRange wanted, Memory<byte> destination, CancellationToken cancellationToken)
    {
        for (int done = 0; done < destination.Length;)
            done += await CopyNextAsync(metadata, wanted.Offset + done, wanted.End, destination[done..], cancellationToken);
    }

    /// <summary>Copies the next bytes from a cached piece, or loads them from the nodes. Returns the number of bytes copied.</summary>
    private async ValueTask<int> CopyNextAsync(
        VerifiedBlobMetadata metadata, long offset, long wantedEnd, Memory<byte> destination, CancellationToken cancellationToken)
    {
        int skipped = (int)(offset % PieceBytesOf(metadata));
        PieceKey key = new(metadata.BlobId, offset - skipped);
        return _pieces.TryCopy(key, skipped, destination.Span) ?? await _loads.RunAsync(key, LoadOnceAsync, cancellationToken);

        async Task<int> LoadOnceAsync()
        {
            if (_pieces.TryCopy(key, skipped, destination.Span) is { } copied)
                return copied;
            ByteRange missing = MissingFrom(metadata, key, wantedEnd);
            using PooledBytes loaded = PooledBytes.Rent((int)missing.Length);
            await LoadAsync(metadata, missing, loaded, cancellationToken);
            int count = Math.Min(loaded.Memory.Length - skipped, destination.Length);
            loaded.Memory.Slice(skipped, count).CopyTo(destination);
            return count;
        }
    }

    /// <summary>
    /// Returns the range of consecutive missing pieces. Reading them together is cheaper, especially when nodes are down.
    /// </summary>
    private ByteRange MissingFrom(VerifiedBlobMetadata metadata, PieceKey first, long wantedEnd)
    {
        int size = PieceBytesOf(metadata);
        long end = first.Offset + size;
        while (end < wantedEnd && end + size <= first.Offset + MaxLoadBytes && !_pieces.Contains(first with { Offset = end }))
            end += size;
        return new ByteRange(first.Offset, Math.Min(end, metadata.UnencodedLength) - first.Offset);
    }

    /// <summary>Reads whole pieces from the nodes, and caches them.</summary>
    private async Task LoadAsync(VerifiedBlobMetadata metadata, ByteRange range, PooledBytes bytes, CancellationToken cancellationToken)
    {
        await using BlobRead read = await aggregator.OpenAsync(metadata, range, ConsistencyCheck.Default, cancellationToken);
        await using Stream destination = bytes.AsStream();
        await read.CopyToAsync(destination, cancellationToken);

        // If the whole blob had to be rebuilt because many nodes are down, cache all of it to avoid decoding it again for each piece.
        if (read.Rebuilt is { } whole && whole.Length <= CacheBytes / 2)
            Keep(metadata, offset: 0, whole.Slice(0, (int)whole.Length).Span);
        else
            Keep(metadata, range.Offset, bytes.Memory.Span);
    }

    private void Keep(VerifiedBlobMetadata metadata, long offset, ReadOnlySpan<byte> bytes)
    {
        int size = PieceBytesOf(metadata);
        for (int start = 0; start < bytes.Length; start += size)
            _pieces.Add(new PieceKey(metadata.BlobId, offset + start), bytes.Slice(start, Math.Min(size, bytes.Length - start)));
    }
}

/// <summary>Serializes operations that have the same key, and runs at most <paramref name="lanes"/> operations at a time.</summary>
internal sealed class KeyedLock<TKey>(int lanes) where TKey : notnull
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
