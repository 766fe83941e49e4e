using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Reads challenged blocks with few seeks. A blob's slivers are stored together, so each disk reads one blob at a time, in long runs. If
/// <c>pace</c> is null, the read rate is unlimited.
/// </summary>
internal sealed class BlockReader(ISliverStore store, RedStuffParameters parameters, ReadPace? pace)
{
    public const int BytesAtOnce = 16 << 20;

    private const int MinLongSymbolBytes = 16 << 10;
    private const int SparseReadsAtOnce = 4;

    // The minimum number of bytes that a disk reads for one block.
    private const int PageSize = 4 << 10;

    /// <summary>
    /// Whether slivers with large symbols are also read in full. Reading only the challenged blocks is faster on an SSD, but needs one seek
    /// per block on a busy hard disk.
    /// </summary>
    public bool ReadsWholeSlivers { get; init; }

    /// <summary>Reads the blocks of the given blobs. Missing or damaged slivers are left unread.</summary>
    public Task ReadAsync(IEnumerable<BlobBlocks> blobs, CancellationToken cancellationToken) =>
        ForEachDiskAsync(store, blobs, static blob => blob.Blob.Id, ReadBlobAsync, cancellationToken);

    /// <summary>Reads blobs on all disks in parallel, and one at a time on each disk.</summary>
    public static Task ForEachDiskAsync<T>(
        ISliverStore store, IEnumerable<T> blobs, Func<T, BlobId> idOf, Func<T, CancellationToken, Task> read,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<ISliverStore> disks = store.ListParts();
        ParallelOptions options = new() { MaxDegreeOfParallelism = Math.Max(disks.Count, 1), CancellationToken = cancellationToken };
        return Parallel.ForEachAsync(blobs.GroupBy(blob => FindDisk(disks, idOf(blob))), options, async (onDisk, stopping) =>
        {
            foreach (T blob in onDisk)
                await read(blob, stopping);
        });
    }

    private Task ReadBlobAsync(BlobBlocks blob, CancellationToken cancellationToken)
    {
        bool isSparse = !ReadsWholeSlivers && blob.Blob.SymbolSize >= MinLongSymbolBytes;
        return isSparse ? ReadSparselyAsync(blob, cancellationToken) : ReadRunsAsync(blob, cancellationToken);
    }

    private static ISliverStore? FindDisk(IReadOnlyList<ISliverStore> disks, BlobId blob) =>
        disks is [var only] ? only : disks.FirstOrDefault(disk => disk.ContainsMetadata(blob));

    private async Task ReadRunsAsync(BlobBlocks blob, CancellationToken cancellationToken)
    {
        // Uploads arrive in pair order, so adjacent pairs are also adjacent on disk.
        IEnumerable<SliverBlocks> ordered = blob.Slivers.OrderBy(sliver => parameters.PairOf(sliver.Key.Shard, sliver.Key.Blob).Value);
        long pairBytes = BlobBlocks.CountSymbols(parameters, shards: 1) * blob.Blob.SymbolSize;
        int sliversAtOnce = (int)Math.Clamp(2 * (BytesAtOnce / pairBytes), 1, blob.Slivers.Length);
        foreach (SliverBlocks[] run in ordered.Chunk(sliversAtOnce))
        {
            cancellationToken.ThrowIfCancellationRequested();
            using StoredSlivers stored = await store.ReadSliversAsync([.. run.Select(static sliver => sliver.Key)], cancellationToken);
            foreach ((int index, SliverBlocks sliver) in run.Index())
            {
                sliver.IsRead = stored.TryGet(index, out ReadOnlyMemory<byte> bytes) && bytes.Length == sliver.Pieces.SliverLength;
                if (sliver.IsRead)
                    sliver.Pieces.Gather(bytes.Span, sliver.Target.Span);
                await KeepPaceAsync(sliver.Pieces, cancellationToken);
            }
        }
    }

    private Task ReadSparselyAsync(BlobBlocks blob, CancellationToken cancellationToken)
    {
        ParallelOptions options = new() { MaxDegreeOfParallelism = SparseReadsAtOnce, CancellationToken = cancellationToken };
        return Parallel.ForEachAsync(blob.Slivers, options, async (sliver, stopping) =>
        {
            sliver.IsRead = await TryReadPiecesAsync(sliver, stopping);
            await KeepPaceAsync(sliver.Pieces, stopping);
        });
    }

    private async ValueTask<bool> TryReadPiecesAsync(SliverBlocks sliver, CancellationToken cancellationToken)
    {
        try
        {
            return await store.ReadPiecesAsync(sliver.Key, sliver.Pieces, sliver.Target, cancellationToken);
        }
        catch (SliverCorruptedException)
        {
            return false;
        }
    }

    private ValueTask KeepPaceAsync(SliverPieces pieces, CancellationToken cancellationToken) =>
        pace?.KeepAsync((long)pieces.Count * Math.Min(pieces.Distance, PageSize), cancellationToken) ?? ValueTask.CompletedTask;
}
