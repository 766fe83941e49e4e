using System.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Disks;

/// <summary>
/// Chooses the disk for each write, and keeps each blob on one disk. A blob is moved by copying it, syncing the copy and deleting the
/// original. A crash between these steps leaves it on both disks. Callers must hold the blob's lock.
/// </summary>
internal sealed class BlobPlacement(DiskSet disks)
{
    private const int LockCount = 1024;
    private const int CopyBytes = 16 << 20;

    private readonly SemaphoreSlim[] _locks = [.. Enumerable.Range(0, LockCount).Select(static _ => new SemaphoreSlim(1, 1))];

    /// <summary>Raised when a part of a blob could not be copied because it is damaged. The node has to heal it.</summary>
    public event Action<BlobId>? Damaged;

    public async ValueTask<BlobLock> LockAsync(BlobId blob, CancellationToken cancellationToken)
    {
        SemaphoreSlim stripe = _locks[Hash(blob) % LockCount];
        await stripe.WaitAsync(cancellationToken);
        return new BlobLock(stripe);
    }

    public DiskStore[] FindHolders(BlobId blob) => Array.FindAll(disks.InService, disk => disk.Knows(blob));

    /// <summary>
    /// Writes to the blob's disk. If that disk is being removed or rejects the write, the whole blob moves to another disk.
    /// </summary>
    public ValueTask<T> WriteAsync<T>(BlobId blob, Func<ISliverStore, ValueTask<T>> write, CancellationToken cancellationToken) =>
        TryEachDiskAsync(blob, except: null, async (target, sources) =>
        {
            foreach (DiskStore source in sources)
                await CopyAsync(blob, source.Store, target.Store, cancellationToken);
            T result = await write(target.Store);
            if (sources is [])
                return result;

            await disks.FlushAsync(target, cancellationToken);
            disks.RecordMove();
            await DeleteOriginalsAsync(blob, target, cancellationToken);
            return result;
        });

    /// <summary>Copies a whole blob to a disk other than the given one, and returns the target disk. The caller must sync it.</summary>
    public ValueTask<DiskStore> CopyOffAsync(BlobId blob, DiskStore disk, CancellationToken cancellationToken) =>
        TryEachDiskAsync(blob, except: disk, async (target, sources) =>
        {
            foreach (DiskStore source in sources)
                await CopyAsync(blob, source.Store, target.Store, cancellationToken);
            return target;
        });

    /// <summary>Deletes the blob from the other disks once the target is synced. Returns false if the target lacks a part of it.</summary>
    public async ValueTask<bool> DeleteOriginalsAsync(BlobId blob, DiskStore target, CancellationToken cancellationToken)
    {
        foreach (DiskStore source in FindHolders(blob).Where(holder => holder != target))
        {
            bool isCopied = !LacksMetadata(blob, source.Store, target.Store) && !ListLacking(blob, source.Store, target.Store).Any();
            if (!isCopied || HasUnreadable(blob, source, target) || target.Failure is not null)
                return false;
            try
            {
                await source.Store.DeleteBlobAsync(blob, cancellationToken);
            }
            catch (StoreUnwritableException exception)
            {
                // The blob still counts as moved, so that a read-only disk can be emptied.
                source.RecordRefusal(exception);
            }
        }

        return true;
    }

    /// <summary>Whether the source disk has an unreadable entry that has not been recovered to the target disk yet.</summary>
    public static bool HasUnreadable(BlobId blob, DiskStore source, DiskStore target) =>
        source.Store is ILocalStore local && local.ListUnreadable(blob).Any(
            key => key.IsMetadata ? !target.Store.ContainsMetadata(blob) : !target.Store.ContainsSliver(key.ToSliverKey()));

    /// <summary>
    /// Tries a write on each disk until one accepts it. The callback receives the target and the other disks that hold the blob.
    /// </summary>
    private async ValueTask<T> TryEachDiskAsync<T>(BlobId blob, DiskStore? except, Func<DiskStore, DiskStore[], ValueTask<T>> write)
    {
        List<DiskStore> untried = [.. disks.InService.Where(disk => disk != except && disk is { IsLeaving: false, IsReadOnly: false })];
        StoreUnwritableException? refusal = null;
        while (true)
        {
            DiskStore[] holders = FindHolders(blob);
            DiskStore target = Array.Find(holders, untried.Contains) ?? Choose(blob, untried) ?? throw refusal ?? NoDisk();
            try
            {
                T result = await write(target, Array.FindAll(holders, holder => holder != target));
                target.RecordSuccess();
                return result;
            }
            catch (StoreUnwritableException exception)
            {
                refusal = exception;
                target.RecordRefusal(exception);
                untried.Remove(target);
            }
        }
    }

    private StoreUnwritableException NoDisk() =>
        new(disks.All is [var first, ..] ? first.Folder : "The node", disks.FindObstacle() ?? "no other disk has room")
        {
            IsDiskFull = disks.InService.Any(static disk => disk is { IsFull: true, IsLeaving: false, WriteError: null }),
        };

    /// <summary>
    /// Picks a disk with a probability proportional to its free space, so that all disks share the writes and fill up together.
    /// </summary>
    private static DiskStore? Choose(BlobId blob, List<DiskStore> candidates)
    {
        List<DiskStore> open = candidates.FindAll(static disk => disk.TakesNewBlobs);
        double point = open.Sum(static disk => (double)disk.Room) * Hash(blob) / uint.MaxValue;
        foreach (DiskStore disk in open)
        {
            point -= disk.Room;
            if (point <= 0)
                return disk;
        }

        return open.LastOrDefault();
    }

    /// <summary>Hashes a blob id with a random per-process seed, so that uploaders cannot target a specific disk.</summary>
    private static uint Hash(BlobId blob) => unchecked((uint)HashCode.Combine(blob));

    private async ValueTask CopyAsync(BlobId blob, ISliverStore source, ISliverStore target, CancellationToken cancellationToken)
    {
        await VerifyDuplicatesAsync(blob, source, target, cancellationToken);
        Epoch? end = source.FindEnd(blob);
        using IMemoryOwner<byte>? read =
            LacksMetadata(blob, source, target) ? await ReadMetadataAsync(blob, source, cancellationToken) : null;
        ReadOnlyMemory<byte> metadata = read?.Memory ?? default;
        foreach (List<SliverKey> keys in Batch(source, ListLacking(blob, source, target)))
        {
            using StoredSlivers slivers = await source.ReadSliversAsync(keys, cancellationToken);
            if (slivers.Damaged.Count > 0)
                Damaged?.Invoke(blob);
            await target.PutSliversAsync(blob, metadata, ToPayloads(keys, slivers), cancellationToken);
        }

        // The metadata is normally written with the first slivers. Write it separately if that did not happen.
        if (read is not null && !target.ContainsMetadata(blob))
            await target.PutMetadataAsync(blob, metadata, cancellationToken);

        // A disk that was offline has missed renewals, so keep the later end epoch.
        if (end is { } known && !(target.FindEnd(blob) >= known))
            await target.SetEndAsync(blob, known, cancellationToken);
    }

    /// <summary>
    /// Verifies existing copies on the target before the originals are deleted. Reading a damaged copy drops it, so it is copied again.
    /// </summary>
    private async ValueTask VerifyDuplicatesAsync(
        BlobId blob, ISliverStore source, ISliverStore target, CancellationToken cancellationToken)
    {
        if (source.ContainsMetadata(blob))
            (await ReadMetadataAsync(blob, target, cancellationToken))?.Dispose();
        foreach (List<SliverKey> keys in Batch(target, source.ListSlivers(blob).Intersect(target.ListSlivers(blob))))
            (await target.ReadSliversAsync(keys, cancellationToken)).Dispose();
    }

    private async ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, ISliverStore source, CancellationToken cancellationToken)
    {
        try
        {
            return await source.ReadMetadataAsync(blob, cancellationToken);
        }
        catch (SliverCorruptedException)
        {
            Damaged?.Invoke(blob);
            return null;
        }
    }

    private static bool LacksMetadata(BlobId blob, ISliverStore source, ISliverStore target) =>
        source.ContainsMetadata(blob) && !target.ContainsMetadata(blob);

    /// <summary>Lists the slivers that the target lacks, in the order in which a bundle stores them.</summary>
    private static IEnumerable<SliverKey> ListLacking(BlobId blob, ISliverStore source, ISliverStore target) =>
        source.ListSlivers(blob).Except(target.ListSlivers(blob)).OrderBy(static key => key.Axis);

    private static IEnumerable<List<SliverKey>> Batch(ISliverStore source, IEnumerable<SliverKey> keys)
    {
        List<SliverKey> batch = [];
        long bytes = 0;
        foreach (SliverKey key in keys)
        {
            batch.Add(key);
            bytes += source.FindSliverLength(key) ?? 0;
            if (bytes < CopyBytes)
                continue;
            yield return batch;
            (batch, bytes) = ([], 0);
        }

        if (batch.Count > 0)
            yield return batch;
    }

    private static List<SliverPayload> ToPayloads(List<SliverKey> keys, StoredSlivers slivers)
    {
        List<SliverPayload> payloads = [];
        for (int i = 0; i < keys.Count; i++)
        {
            if (slivers.TryGet(i, out ReadOnlyMemory<byte> bcs))
                payloads.Add(new SliverPayload(keys[i].Shard, keys[i].Axis, bcs) { IsRarelyRead = true });
        }

        return payloads;
    }
}

internal readonly struct BlobLock(SemaphoreSlim stripe) : IDisposable
{
    public void Dispose() => stripe.Release();
}
