using System.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Disks;

/// <summary>
/// Stores a node's slivers on several disks, each with its own complete store. Its contents are the union of the disks in service, so there
/// is no map from blobs to disks that could be lost or outdated. <see cref="BlobPlacement"/> chooses the disk for each write.
/// </summary>
internal sealed class MultiDiskStore : ISliverStore, ISplitStore, IPartialReads, IBitRot
{
    /// <summary>
    /// Creates a store over the given disks, and takes ownership of each disk's store. If the list is empty, all writes are rejected.
    /// </summary>
    public MultiDiskStore(IReadOnlyList<DiskStore> disks, DiskRoster? before = null)
    {
        Disks = new DiskSet(disks, before);
        Placement = new BlobPlacement(Disks);
        Mover = new BlobMover(Disks, Placement);
    }

    public DiskSet Disks { get; }

    public BlobPlacement Placement { get; }

    public BlobMover Mover { get; }

    public Guid StoreId => Disks.Id;

    public IReadOnlyList<ISliverStore> Parts => Array.ConvertAll(Disks.InService, static disk => disk.Store);

    public bool ContainsMetadata(BlobId blob) => Find(part => part.ContainsMetadata(blob)) is not null;

    public bool ContainsSliver(SliverKey key) => Find(part => part.ContainsSliver(key)) is not null;

    public int? FindSliverLength(SliverKey key) =>
        Disks.Query(parts => parts.Select(part => part.FindSliverLength(key)).FirstOrDefault(static length => length is not null));

    public Epoch? FindEnd(BlobId blob) => Disks.Query(parts => parts.Max(part => part.FindEnd(blob)));

    public IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit) =>
        [.. Union(part => part.ListBlobs(after, limit)).Order().Take(limit)];

    public IReadOnlyList<SliverKey> ListSlivers(BlobId blob) =>
        [.. Union(part => part.ListSlivers(blob)).OrderBy(static key => EntryKey.SlotOf(key.Shard, key.Axis))];

    public IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit) =>
        [.. Union(part => part.ListSlivers(shard, axis, after, limit)).OrderBy(static key => key.Blob).Take(limit)];

    public ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        ReadAsync(part => part.ContainsMetadata(blob), part => part.ReadMetadataAsync(blob, cancellationToken), cancellationToken);

    public ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default) =>
        ReadAsync(part => part.ContainsSliver(key), part => part.ReadSliverAsync(key, cancellationToken), cancellationToken);

    public async ValueTask<StoredSlivers> ReadSliversAsync(IReadOnlyList<SliverKey> keys, CancellationToken cancellationToken = default)
    {
        StoredSlivers slivers = new(keys.Count);
        try
        {
            await Task.WhenAll(GroupByPart(keys).Select(group => ReadFromAsync(group.Key, group.Value)));
            for (int i = 0; i < keys.Count; i++)
            {
                if (!slivers.TryGet(i, out _))
                    await slivers.ReadOneAsync(this, i, keys[i], cancellationToken);
            }

            return slivers;
        }
        catch
        {
            slivers.Dispose();
            throw;
        }

        async Task ReadFromAsync(ISliverStore part, List<int> positions)
        {
            await WaitToReadAsync(part, cancellationToken);
            slivers.Include(await part.ReadSliversAsync(positions.ConvertAll(i => keys[i]), cancellationToken), positions);
        }
    }

    public async ValueTask<bool> ReadPiecesAsync(
        SliverKey key, SliverPieces pieces, Memory<byte> target, CancellationToken cancellationToken = default)
    {
        if (Find(part => part.ContainsSliver(key)) is { } holder)
        {
            await WaitToReadAsync(holder, cancellationToken);
            if (await holder.ReadPiecesAsync(key, pieces, target, cancellationToken))
                return true;
        }

        return await pieces.ReadFromWholeAsync(this, key, target, cancellationToken);
    }

    public async ValueTask<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken)
    {
        bool[] isRead = new bool[keys.Count];
        foreach ((ISliverStore part, List<int> positions) in GroupByPart(keys))
            await ReadFromAsync(part, positions);
        for (int i = 0; i < keys.Count; i++)
        {
            if (!isRead[i] && Find(part => part.ContainsSliver(keys[i])) is { } holder)
                await ReadFromAsync(holder, [i]);
        }

        return isRead;

        async Task ReadFromAsync(ISliverStore part, List<int> positions)
        {
            await WaitToReadAsync(part, cancellationToken);
            bool[] results = await ((IPartialReads)part).ReadPartsAsync(
                positions.ConvertAll(i => keys[i]), offset, positions.ConvertAll(i => targets[i]), cancellationToken);
            foreach ((int position, bool result) in positions.Zip(results))
                isRead[position] = result;
        }
    }

    public ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        WriteAsync(blob, part => part.PutMetadataAsync(blob, bcs, cancellationToken), cancellationToken);

    public ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        WriteAsync(key.Blob, part => part.PutSliverAsync(key, bcs, cancellationToken), cancellationToken);

    public ValueTask<int> PutSliversAsync(
        BlobId blob, ReadOnlyMemory<byte> metadata, IReadOnlyList<SliverPayload> slivers, CancellationToken cancellationToken = default) =>
        WriteAsync(blob, part => part.PutSliversAsync(blob, metadata, slivers, cancellationToken), cancellationToken);

    public async ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default)
    {
        using BlobLock held = await Placement.LockAsync(blob, cancellationToken);
        if (Placement.FindHolders(blob) is [{ IsLeaving: true, IsReadOnly: false, IsFull: false } leaving])
            await SetAsync(leaving.Store);
        else
            await Placement.WriteAsync(blob, SetAsync, cancellationToken);

        async ValueTask<bool> SetAsync(ISliverStore part)
        {
            await part.SetEndAsync(blob, end, cancellationToken);
            return true;
        }
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken = default) =>
        await Task.WhenAll(from disk in Disks.InService where !disk.IsReadOnly select Disks.FlushAsync(disk, cancellationToken));

    public async ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default)
    {
        using BlobLock held = await Placement.LockAsync(blob, cancellationToken);
        return (await DeleteEverywhereAsync(part => part.DeleteBlobAsync(blob, cancellationToken))).Contains(true);
    }

    public async ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default)
    {
        using BlobLock held = await Placement.LockAsync(key.Blob, cancellationToken);
        return (await DeleteEverywhereAsync(part => part.DeleteSliverAsync(key, cancellationToken))).Contains(true);
    }

    /// <summary>Deletes a shard from all disks. Slivers of a blob that is being copied may remain until a later epoch's cleanup.</summary>
    public async ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default) =>
        (await DeleteEverywhereAsync(part => part.DeleteShardAsync(shard, cancellationToken))).Sum();

    public async ValueTask DropAllAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            foreach (ISliverStore part in Parts)
                await part.DropAllAsync(cancellationToken);
        }
        finally
        {
            Disks.RecordLoss();
        }
    }

    public async ValueTask<int> RotAsync(double rate, int seed, CancellationToken cancellationToken = default)
    {
        int damaged = 0;
        foreach (IBitRot part in Parts.Cast<IBitRot>())
            damaged += await part.RotAsync(rate, seed, cancellationToken);
        return damaged;
    }

    /// <summary>Returns the totals over the disks in service. A blob that is on two disks is counted twice.</summary>
    public SliverStoreStatistics GetStatistics()
    {
        SliverStoreStatistics[] parts = [.. Parts.Select(static part => part.GetStatistics())];
        return new SliverStoreStatistics(
            parts.Sum(static part => part.Blobs),
            parts.Sum(static part => part.Slivers),
            parts.Sum(static part => part.LiveBytes),
            parts.Sum(static part => part.StoredBytes),
            parts.Sum(static part => part.Segments),
            parts.Sum(static part => part.DamagedRecords),
            parts.Sum(static part => part.CutBytes),
            Disks.FindObstacle(),
            parts.Sum(static part => part.IndexRebuilds))
        {
            RewrittenBytes = parts.Sum(static part => part.RewrittenBytes),
        };
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(Disks.All.Select(static disk => disk.Store.DisposeAsync().AsTask()));

    private ISliverStore? Find(Func<ISliverStore, bool> holds) => Disks.Query(parts => parts.FirstOrDefault(holds));

    private HashSet<T> Union<T>(Func<ISliverStore, IEnumerable<T>> list) => Disks.Query(parts => parts.SelectMany(list).ToHashSet());

    /// <summary>Groups the positions of the keys by the store that probably holds them, using one search per blob.</summary>
    private Dictionary<ISliverStore, List<int>> GroupByPart(IReadOnlyList<SliverKey> keys)
    {
        Dictionary<ISliverStore, List<int>> groups = [];
        ISliverStore? holder = null;
        for (int i = 0; i < keys.Count; i++)
        {
            if (holder is null || keys[i].Blob != keys[i - 1].Blob)
                holder = Find(part => part.ContainsSliver(keys[i]));
            if (holder is null)
                continue;
            if (!groups.TryGetValue(holder, out List<int>? positions))
                groups[holder] = positions = [];
            positions.Add(i);
        }

        return groups;
    }

    /// <summary>Reads an entry from the disk that holds it, and retries if the entry moves to another disk before the read.</summary>
    private async ValueTask<IMemoryOwner<byte>?> ReadAsync(
        Func<ISliverStore, bool> holds, Func<ISliverStore, ValueTask<IMemoryOwner<byte>?>> read, CancellationToken cancellationToken)
    {
        while (Find(holds) is { } holder)
        {
            await WaitToReadAsync(holder, cancellationToken);
            if (await read(holder) is { } bytes)
                return bytes;
        }

        return null;
    }

    private ValueTask WaitToReadAsync(ISliverStore part, CancellationToken cancellationToken) =>
        Disks.All.FirstOrDefault(disk => disk.Store == part)?.WaitToReadAsync(cancellationToken) ?? ValueTask.CompletedTask;

    private async ValueTask<T> WriteAsync<T>(BlobId blob, Func<ISliverStore, ValueTask<T>> write, CancellationToken cancellationToken)
    {
        // A flush syncs every disk, so a hung disk also blocks writes to the others.
        foreach (DiskStore disk in Disks.InService)
            await disk.WaitToWriteAsync(cancellationToken);
        using BlobLock held = await Placement.LockAsync(blob, cancellationToken);
        return await Placement.WriteAsync(blob, write, cancellationToken);
    }

    /// <summary>
    /// Deletes from every disk. A disk that rejects the deletion must not stall the node: the status reports it, and the audit deletes the
    /// leftovers.
    /// </summary>
    private async ValueTask<List<T>> DeleteEverywhereAsync<T>(Func<ISliverStore, ValueTask<T>> delete)
    {
        List<T> results = [];
        StoreUnwritableException? refusal = null;
        foreach (DiskStore disk in Disks.InService)
        {
            try
            {
                results.Add(await delete(disk.Store));
            }
            catch (StoreUnwritableException exception)
            {
                refusal = exception;
                disk.RecordRefusal(exception);
            }
        }

        return results is [] && refusal is not null ? throw refusal : results;
    }
}
