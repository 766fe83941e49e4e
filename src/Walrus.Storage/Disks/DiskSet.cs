using System.Security.Cryptography;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Disks;

/// <summary>The information about a node's disks that is persisted across restarts.</summary>
/// <param name="StoreId">The id of the combined store.</param>
/// <param name="Stores">The ids of the stores that were in service.</param>
/// <param name="WithDuplicates">The ids of the stores that still have to be checked for duplicates.</param>
internal sealed record DiskRoster(Guid StoreId, Guid[] Stores, Guid[] WithDuplicates);

/// <summary>
/// The set of disks that a node is using. Losing a disk changes the set's id, which makes the node recover its missing data. The store of a
/// removed disk is not closed immediately, because readers may still be using it.
/// </summary>
internal sealed class DiskSet
{
    private readonly Lock _lock = new();
    private volatile DiskStore[] _all, _inService;
    private Guid _id;
    private long _moves;

    public DiskSet(IReadOnlyList<DiskStore> disks, DiskRoster? before)
    {
        _all = [.. disks];
        DiskStore[] used = [.. disks.Where(static disk => disk.Store.GetStatistics().Blobs > 0)];
        if (before is null)
            _id = used is [var only] ? only.Store.StoreId : NewId();
        else
            _id = before.Stores.Except(IdsOf(disks)).Any() ? NewId() : before.StoreId;

        HashSet<Guid> distinct = [.. before?.Stores.Except(before.WithDuplicates) ?? []];
        foreach (DiskStore disk in used)
            disk.MayHaveDuplicates = used.Length > 1 && !distinct.Contains(disk.Store.StoreId);

        // Reads and writes use the first disk that has the blob. Prefer a recovered copy to one on a disk that was offline.
        _inService = [.. disks.OrderBy(static disk => disk.MayHaveDuplicates)];
        foreach (DiskStore disk in disks)
            WatchForFailure(disk);
    }

    public IReadOnlyList<DiskStore> All => _all;

    public DiskStore[] InService => _inService;

    public Guid Id
    {
        get
        {
            lock (_lock)
                return _id;
        }
    }

    public DiskRoster TakeRoster()
    {
        lock (_lock)
            return new DiskRoster(_id, IdsOf(_inService), IdsOf(_inService.Where(static disk => disk.MayHaveDuplicates)));
    }

    /// <summary>Adds an empty store, replacing any closed store in the same folder.</summary>
    public void Add(DiskStore disk)
    {
        lock (_lock)
        {
            _all = [.. _all.Where(other => other.Folder != disk.Folder), disk];
            _inService = [.. _inService, disk];

            // Nothing new was lost. This call only wakes the node, so that it recovers its missing slivers now.
            RecordLoss();
        }

        WatchForFailure(disk);
    }

    /// <summary>Takes a disk out of service. Its blobs count as lost.</summary>
    public void Fail(DiskStore disk, string reason)
    {
        lock (_lock)
        {
            if (!_inService.Contains(disk))
                return;
            disk.Failure = reason;
            Remove(disk);
            RecordLoss();
        }
    }

    /// <summary>Takes a disk out of service after all its blobs are durable on the other disks.</summary>
    public void Remove(DiskStore disk)
    {
        lock (_lock)
            _inService = [.. _inService.Where(other => other != disk)];
    }

    public void RecordLoss()
    {
        lock (_lock)
            _id = NewId();
    }

    /// <summary>
    /// Records a move, so that concurrent queries retry. Call this after copying blobs and before deleting the originals.
    /// </summary>
    public void RecordMove() => Interlocked.Increment(ref _moves);

    /// <summary>
    /// Queries the disks without a lock. Retries if a blob moved during the query, because it could be missed on both disks.
    /// </summary>
    public T Query<T>(Func<IEnumerable<ISliverStore>, T> query)
    {
        while (true)
        {
            long moves = Interlocked.Read(ref _moves);
            T result = query(_inService.Select(static disk => disk.Store));
            if (moves == Interlocked.Read(ref _moves))
                return result;
        }
    }

    /// <summary>
    /// Flushes a disk, and makes the disk read-only if the flush fails. The last writable disk is never made read-only. That is safe,
    /// because the node confirms no blobs while flushes fail.
    /// </summary>
    public async Task FlushAsync(DiskStore disk, CancellationToken cancellationToken)
    {
        try
        {
            await disk.Store.FlushAsync(cancellationToken);
        }
        catch (StoreUnwritableException exception)
        {
            disk.RecordRefusal(exception);
            StopWrites(disk, exception.Message);
            throw;
        }
    }

    /// <summary>Returns the reason why the node cannot store new blobs, or null if it can.</summary>
    public string? FindObstacle()
    {
        if (_inService.Any(static disk => disk.TakesNewBlobs))
            return null;
        string[] reasons = [.. from disk in All where !disk.IsLeaving select disk.Failure ?? disk.WriteError ?? $"{disk.Folder} is full"];
        return reasons is [] ? "it has no disk for new blobs" : string.Join("; ", reasons.Select(static text => text.TrimEnd('.')));
    }

    private void StopWrites(DiskStore disk, string reason)
    {
        lock (_lock)
        {
            if (disk.IsReadOnly || !_inService.Any(other => other != disk && other is { IsLeaving: false, IsReadOnly: false }))
                return;

            // Record that the unsynced slivers are lost before making the disk read-only. Flushing a read-only disk reports success, so the
            // node could otherwise confirm slivers that were never saved.
            RecordLoss();
            disk.StopWrites(reason);
        }
    }

    private void WatchForFailure(DiskStore disk)
    {
        if (disk.Store is ILocalStore local)
            local.Failed += reason => Fail(disk, reason);
    }

    private static Guid[] IdsOf(IEnumerable<DiskStore> disks) => [.. disks.Select(static disk => disk.Store.StoreId)];

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));
}
