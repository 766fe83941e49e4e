using System.Security.Cryptography;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Disks;

/// <summary>What a node remembers of its disks between starts.</summary>
/// <param name="StoreId">The identity of the whole.</param>
/// <param name="Stores">The identities of the stores that were in service.</param>
/// <param name="WithDuplicates">Those of them that are still to be searched for duplicates.</param>
internal sealed record DiskRoster(Guid StoreId, Guid[] Stores, Guid[] WithDuplicates);

/// <summary>
/// The disks that a node has in service. Their common identity changes whenever one is lost, which makes the node heal what it lacks.
/// A store that leaves service stays open, because readers may still be using it.
/// </summary>
internal sealed class DiskSet
{
    private readonly Lock _lock = new();
    private volatile DiskStore[] _inService;
    private Guid _id;
    private long _moves;

    public DiskSet(IReadOnlyList<DiskStore> disks, DiskRoster? before)
    {
        All = disks;
        DiskStore[] used = [.. disks.Where(static disk => disk.Store.GetStatistics().Blobs > 0)];
        if (before is null)
            _id = used is [var only] ? only.Store.StoreId : NewId();
        else
            _id = before.Stores.Except(IdsOf(disks)).Any() ? NewId() : before.StoreId;

        HashSet<Guid> distinct = [.. before?.Stores.Except(before.WithDuplicates) ?? []];
        foreach (DiskStore disk in used)
            disk.MayHaveDuplicates = used.Length > 1 && !distinct.Contains(disk.Store.StoreId);

        // Reads and writes use a blob's first holder. A healed copy is more trustworthy than one on a disk that was away.
        _inService = [.. disks.OrderBy(static disk => disk.MayHaveDuplicates)];
        foreach (DiskStore disk in disks)
        {
            if (disk.Store is ILocalStore local)
                local.Failed += reason => Fail(disk, reason);
        }
    }

    public IReadOnlyList<DiskStore> All { get; }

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

    /// <summary>Takes a disk out of service until the next start. Its blobs count as lost.</summary>
    public void Fail(DiskStore disk, string reason)
    {
        lock (_lock)
        {
            if (!_inService.Contains(disk))
                return;
            disk.Failure = reason;
            Remove(disk);
            NoteLoss();
        }
    }

    /// <summary>Takes a disk out of service whose blobs are all durable on the others.</summary>
    public void Remove(DiskStore disk)
    {
        lock (_lock)
            _inService = [.. _inService.Where(other => other != disk)];
    }

    public void NoteLoss()
    {
        lock (_lock)
            _id = NewId();
    }

    /// <summary>Call this after blobs were copied to another disk, and before the originals are deleted.</summary>
    public void NoteMove() => Interlocked.Increment(ref _moves);

    /// <summary>Queries the disks without a lock. A blob that moves meanwhile could be missed on both, so then it asks again.</summary>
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

    /// <summary>A disk that cannot sync would fail every later flush, so it leaves service. A node's last one stays, for reads.</summary>
    public async Task FlushAsync(DiskStore disk, CancellationToken cancellationToken)
    {
        try
        {
            await disk.Store.FlushAsync(cancellationToken);
        }
        catch (StoreUnwritableException error)
        {
            disk.NoteRefusal(error);
            if (_inService.Any(other => other != disk && other is { IsLeaving: false, IsReadOnly: false }))
                Fail(disk, error.Message);
            throw;
        }
    }

    /// <summary>Why the node can store no new blob; null if it can.</summary>
    public string? FindObstacle()
    {
        if (_inService.Any(static disk => disk.TakesNewBlobs))
            return null;
        string[] reasons = [.. from disk in All where !disk.IsLeaving select disk.Failure ?? disk.WriteError ?? $"{disk.Folder} is full"];
        return reasons is [] ? "it has no disk for new blobs" : string.Join("; ", reasons.Select(static text => text.TrimEnd('.')));
    }

    private static Guid[] IdsOf(IEnumerable<DiskStore> disks) => [.. disks.Select(static disk => disk.Store.StoreId)];

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));
}
