using System.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>One of several slivers of a blob that are stored together.</summary>
/// <param name="Shard">The sliver's shard.</param>
/// <param name="Axis">The sliver's axis.</param>
/// <param name="Bcs">The BCS-encoded sliver.</param>
internal readonly record struct SliverPayload(ShardIndex Shard, Axis Axis, ReadOnlyMemory<byte> Bcs)
{
    /// <summary>Hints that blob reads do not normally request this sliver, so the store need not cache it.</summary>
    public bool IsRarelyRead { get; init; }
}

/// <summary>
/// Stores a node's slivers and blob metadata as opaque BCS bytes. All members are thread-safe. A put or delete is visible to reads when its
/// task completes, and is durable after the next <see cref="FlushAsync"/>.
/// </summary>
internal interface ISliverStore : IAsyncDisposable
{
    /// <summary>
    /// A random id that is assigned when the store is created. If it is missing or differs from the id that the node recorded, the disk was
    /// wiped or belongs to another node.
    /// </summary>
    Guid StoreId { get; }

    /// <summary>Returns whether the store contains the blob's metadata.</summary>
    bool ContainsMetadata(BlobId blob);

    /// <summary>Returns whether the store contains the sliver.</summary>
    bool ContainsSliver(SliverKey key);

    /// <summary>Stores a blob's metadata. It is not durable until the next flush.</summary>
    /// <param name="bcs">The metadata. Do not modify it until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait for queue space. A write that has started runs to completion.</param>
    /// <returns>False if the blob's metadata is already stored, in which case it is left unchanged.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentException">The metadata is longer than <see cref="SliverStoreLimits.PayloadBytesMax"/>.</exception>
    ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default);

    /// <summary>Stores a sliver. It is not durable until the next flush.</summary>
    /// <param name="bcs">The sliver. Do not modify it until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait for queue space. A write that has started runs to completion.</param>
    /// <returns>False if the sliver is already stored, in which case it is left unchanged.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentException">The sliver is longer than <see cref="SliverStoreLimits.PayloadBytesMax"/>.</exception>
    ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default);

    /// <summary>
    /// Stores several slivers of one blob, and its metadata. Existing entries are left unchanged. The write is not durable until the next
    /// flush, and is not atomic: after an error or a crash, any subset of the entries may be stored.
    /// </summary>
    /// <param name="metadata">The metadata, or empty to store slivers only.</param>
    /// <param name="slivers">The slivers, in any order. Do not modify them until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait for queue space. A write that has started runs to completion.</param>
    /// <returns>The number of newly stored entries, including the metadata.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentException">An entry is longer than <see cref="SliverStoreLimits.PayloadBytesMax"/>.</exception>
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
    /// The disk could not be synced. Everything written since the last successful flush is dropped, and the store rejects writes until it
    /// is reopened.
    /// </exception>
    ValueTask FlushAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads and verifies a blob's metadata. Returns a pooled buffer of the exact length, which the caller must dispose, or null if the
    /// metadata is not stored.
    /// </summary>
    /// <exception cref="SliverCorruptedException">The metadata is damaged and has been dropped.</exception>
    ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads and verifies a sliver. Returns a pooled buffer of the exact length, which the caller must dispose, or null if the sliver is
    /// not stored.
    /// </summary>
    /// <exception cref="SliverCorruptedException">The sliver is damaged and has been dropped.</exception>
    ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads several slivers. This is fastest for slivers that were stored together. All are loaded into memory at once, so the caller must
    /// limit their number and dispose the result. A damaged sliver is dropped and reported in the result, and the others are still read.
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
    /// Copies pieces of a sliver consecutively into a buffer. For a long sliver, a store may read only the pieces. They are then not
    /// verified, because the checksum covers the whole sliver.
    /// </summary>
    /// <param name="pieces">The pieces to read.</param>
    /// <param name="target">A buffer that is large enough for all the pieces.</param>
    /// <returns>False if the sliver is not stored or has a different length.</returns>
    /// <exception cref="SliverCorruptedException">The sliver is damaged and has been dropped.</exception>
    ValueTask<bool> ReadPiecesAsync(
        SliverKey key, SliverPieces pieces, Memory<byte> target, CancellationToken cancellationToken = default) =>
        pieces.ReadFromWholeAsync(this, key, target, cancellationToken);

    /// <summary>Deletes the blob's metadata and all its slivers. The disk space is reclaimed after the next flush.</summary>
    /// <returns>False if the store had no entries for the blob.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default);

    /// <summary>Deletes one sliver.</summary>
    /// <returns>False if the sliver was not stored.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default);

    /// <summary>Deletes all slivers of a shard that has moved to another node. Metadata is kept.</summary>
    /// <returns>The number of deleted slivers.</returns>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default);

    /// <summary>
    /// Records the epoch in which the node must ask the ledger whether a blob has ended, replacing any previous one. It may be earlier than
    /// the blob's real end, so the store deletes nothing by it. This also works for a blob that has no entries yet. The change is durable
    /// after the next flush.
    /// </summary>
    /// <exception cref="StoreUnwritableException">The disk is full, read-only or failing.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The epoch is 0.</exception>
    ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default);

    /// <summary>Returns the end epoch that <see cref="SetEndAsync"/> has recorded, or null if there is none.</summary>
    Epoch? FindEnd(BlobId blob);

    /// <summary>Deletes everything and assigns a new <see cref="StoreId"/>. This implements the "wipe" development fault.</summary>
    /// <exception cref="StoreUnwritableException">The disk is read-only or failing.</exception>
    ValueTask DropAllAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists one page of the blobs that have metadata or a sliver, in bytewise order. The page starts after <paramref name="after"/>, or at
    /// the first blob if that is null. Continue from the last id until a page is empty.
    /// </summary>
    IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit);

    /// <summary>Lists a blob's stored slivers, ordered by shard and axis.</summary>
    IReadOnlyList<SliverKey> ListSlivers(BlobId blob);

    /// <summary>
    /// Lists one page of the slivers of one shard and axis, ordered by blob, for shard synchronization. The page starts after
    /// <paramref name="after"/>, or at the first blob if that is null. Continue from the last blob until a page is empty.
    /// </summary>
    IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit);

    /// <summary>Returns a sliver's exact length in bytes without reading the sliver, or null if it is not stored.</summary>
    int? FindSliverLength(SliverKey key);

    /// <summary>Returns the store's current counts and sizes.</summary>
    SliverStoreStatistics GetStatistics();

    // A remote store needs a round trip for each sliver, so run many requests concurrently.
    private static ParallelOptions Overlapping(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = 32, CancellationToken = cancellationToken };
}
