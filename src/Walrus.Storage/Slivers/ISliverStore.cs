using System.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>One of several slivers of a blob that are stored together.</summary>
/// <param name="Shard">Its shard.</param>
/// <param name="Axis">Its axis.</param>
/// <param name="Bcs">Its bytes.</param>
public readonly record struct SliverPayload(ShardIndex Shard, Axis Axis, ReadOnlyMemory<byte> Bcs)
{
    /// <summary>Advice that a read of the blob does not normally ask for this sliver, so the store need not cache it.</summary>
    public bool IsRarelyRead { get; init; }
}

/// <summary>
/// Where one storage node keeps its slivers and the metadata of their blobs, as BCS bytes it does not look into.
/// Every member may be called from several threads at once. A put or delete is visible to reads when its task completes and
/// durable after the next <see cref="FlushAsync"/>.
/// </summary>
public interface ISliverStore : IAsyncDisposable
{
    /// <summary>
    /// Random identity, written when the store was created. Absent or different from the one the node remembers means that the
    /// disk was wiped or belongs to another node.
    /// </summary>
    Guid StoreId { get; }

    /// <summary>Whether the blob's metadata is held.</summary>
    bool ContainsMetadata(BlobId blob);

    /// <summary>Whether the sliver is held.</summary>
    bool ContainsSliver(SliverKey key);

    /// <summary>Keeps a blob's metadata. Not durable before a flush.</summary>
    /// <param name="blob">The blob.</param>
    /// <param name="bcs">The metadata; unchanged by the caller until the task completes.</param>
    /// <param name="cancellationToken">Gives up waiting for room in the queue; a write that has started is finished.</param>
    /// <returns>False when metadata for this blob is held already; what is held stays.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentException">Longer than <see cref="SliverStoreLimits.PayloadBytesMax"/>.</exception>
    ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default);

    /// <summary>Keeps a sliver. Not durable before a flush.</summary>
    /// <param name="key">Which sliver.</param>
    /// <param name="bcs">The sliver; unchanged by the caller until the task completes.</param>
    /// <param name="cancellationToken">Gives up waiting for room in the queue; a write that has started is finished.</param>
    /// <returns>False when the sliver is held already; what is held stays.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentException">Longer than <see cref="SliverStoreLimits.PayloadBytesMax"/>.</exception>
    ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default);

    /// <summary>
    /// Keeps several slivers of one blob, and its metadata. Entries that are held already stay as they are. Not durable before a flush,
    /// and not atomic: after an error or a crash any of them may be held.
    /// </summary>
    /// <param name="blob">The blob.</param>
    /// <param name="metadata">The metadata, or empty to store slivers only.</param>
    /// <param name="slivers">The slivers, in any order; unchanged by the caller until the task completes.</param>
    /// <param name="cancellationToken">Gives up waiting for room in the queue; a write that has started is finished.</param>
    /// <returns>The number of entries that were not held before, the metadata included.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentException">One is longer than <see cref="SliverStoreLimits.PayloadBytesMax"/>.</exception>
    async ValueTask<int> PutSliversAsync(
        BlobId blob, ReadOnlyMemory<byte> metadata, IReadOnlyList<SliverPayload> slivers, CancellationToken cancellationToken = default)
    {
        int stored = !metadata.IsEmpty && await PutMetadataAsync(blob, metadata, cancellationToken) ? 1 : 0;
        await Parallel.ForEachAsync(slivers, Overlapping(cancellationToken), async (sliver, token) =>
        {
            if (await PutSliverAsync(new SliverKey(blob, sliver.Shard, sliver.Axis), sliver.Bcs, token))
                Interlocked.Increment(ref stored);
        });
        return stored;
    }

    /// <summary>
    /// Returns when every put and delete that completed before the call is durable; concurrent callers share one sync of the disk.
    /// </summary>
    /// <exception cref="StoreUnwritableException">
    /// The disk could not be synced. Whatever was put since the last good flush is dropped, and the store takes no writes until
    /// it is opened again.
    /// </exception>
    ValueTask FlushAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// The blob's metadata, verified, in a pooled buffer of exactly its length that the caller disposes; null when not held.
    /// </summary>
    /// <exception cref="SliverCorruptedException">It was held, but is damaged; it has been dropped.</exception>
    ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default);

    /// <summary>The sliver, verified, in a pooled buffer of exactly its length that the caller disposes; null when not held.</summary>
    /// <exception cref="SliverCorruptedException">It was held, but is damaged; it has been dropped.</exception>
    ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads several slivers, which is quickest for those that were stored together. All are in memory at once, so the caller limits
    /// their number, and disposes the result. A damaged sliver is dropped and reported there; the others are still read.
    /// </summary>
    async ValueTask<StoredSlivers> ReadSliversAsync(IReadOnlyList<SliverKey> keys, CancellationToken cancellationToken = default)
    {
        var slivers = new StoredSlivers(keys.Count);
        try
        {
            await Parallel.ForAsync(
                0, keys.Count, Overlapping(cancellationToken), (i, token) => slivers.ReadOneAsync(this, i, keys[i], token));
            return slivers;
        }
        catch
        {
            slivers.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Copies pieces of a sliver, one after another. Of long slivers a store may read the pieces alone: these are not verified, because
    /// the checksum is that of the whole.
    /// </summary>
    /// <param name="key">Which sliver.</param>
    /// <param name="pieces">Which pieces.</param>
    /// <param name="target">Room for all of them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False when the sliver is not held, or has another length.</returns>
    /// <exception cref="SliverCorruptedException">It was held, but is damaged; it has been dropped.</exception>
    ValueTask<bool> ReadPiecesAsync(
        SliverKey key, SliverPieces pieces, Memory<byte> target, CancellationToken cancellationToken = default) =>
        pieces.ReadFromWholeAsync(this, key, target, cancellationToken);

    /// <summary>Forgets the blob's metadata and all its slivers. The bytes leave the disk after the next flush.</summary>
    /// <returns>False when nothing of the blob was held.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default);

    /// <summary>Forgets one sliver.</summary>
    /// <returns>False when it was not held.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default);

    /// <summary>Forgets every sliver of a shard that has moved away; metadata stays.</summary>
    /// <returns>How many slivers were held.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default);

    /// <summary>
    /// Notes that a blob ends at the start of <paramref name="end"/>, replacing what was noted before. A blob without an end is
    /// kept until it is deleted; so is one of which nothing is held yet. Durable after a flush, like a put.
    /// </summary>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentOutOfRangeException">Epoch 0.</exception>
    ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default);

    /// <summary>The epoch at whose start a blob ends; null when it has no end, or nothing is known of it.</summary>
    Epoch? FindEnd(BlobId blob);

    /// <summary>
    /// Forgets every blob that ends at the start of <paramref name="now"/> or before. The work is in proportion to what is
    /// deleted, not to what is held.
    /// </summary>
    /// <returns>How many blobs were forgotten, those with nothing but an end included.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<int> DeleteExpiredAsync(Epoch now, CancellationToken cancellationToken = default);

    /// <summary>Wipes everything and takes a new <see cref="StoreId"/>: the development fault "wipe".</summary>
    /// <exception cref="StoreUnwritableException">The disk is read-only or failing.</exception>
    ValueTask DropAllAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Blobs of which the metadata or a sliver is held, in bytewise order, beginning after <paramref name="after"/> (null: with
    /// the first). One page: continue after its last id; only an empty page ends.
    /// </summary>
    IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit);

    /// <summary>The slivers held of a blob, ordered by shard and axis.</summary>
    IReadOnlyList<SliverKey> ListSlivers(BlobId blob);

    /// <summary>
    /// Slivers held of one shard and axis, ordered by blob, beginning after <paramref name="after"/> (null: with the first):
    /// what shard synchronisation walks. Continue after the last; only an empty page ends.
    /// </summary>
    IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit);

    /// <summary>The exact length in bytes of a held sliver, or null when it is not held; reads nothing.</summary>
    int? FindSliverLength(SliverKey key);

    /// <summary>The current counts and sizes.</summary>
    SliverStoreStatistics GetStatistics();

    // A remote store needs a round trip for each sliver, so many run at once.
    private static ParallelOptions Overlapping(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = 32, CancellationToken = cancellationToken };
}
