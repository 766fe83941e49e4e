using System.Buffers;
using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// A sliver store in Azure Blob Storage. Entries that arrive together become one <see cref="Bundle"/>, which is durable when the put
/// returns. Setting an end epoch or deleting changes only the local index, and <see cref="MaintainAsync"/> frees the space later.
/// </summary>
internal sealed class AzureBundleStore : ISliverStore, IPartialReads, IBitRot, IEndIndex, IDiskStore
{
    private const int PageSize = 256;

    private readonly SemaphoreSlim _maintenance = new(1);
    private readonly IDisposable? _folderLock;
    private readonly BundleContainer _container;
    private readonly BundleIndex _index;
    private readonly IndexSync _sync;
    private readonly BundleReader _reader;
    private readonly BundleWriter _writer;
    private readonly GarbageCheck _garbage;
    private readonly BundleCleaner _cleaner;

    private AzureBundleStore(BundleContainer container, string? folder)
    {
        _folderLock = folder is null ? null : LockFolder(folder);
        _container = container;
        _index = new BundleIndex(folder is null ? null : Path.Combine(folder, "index"));
        _sync = new IndexSync(container, _index);
        _reader = new BundleReader(container, _index);
        _writer = new BundleWriter(container, _index);
        _garbage = new GarbageCheck(container, _index);
        _cleaner = new BundleCleaner(_garbage, _index, _sync, _reader, _writer);
    }

    public Guid StoreId => _index.Header.Stamp.Store;

    public string Location => _index.Folder ?? AppContext.BaseDirectory;

    public StoreMark Mark => new(StoreId, _index.Header.Id, _sync.Opening, _index.Header.Stamp.Generation, _index.Header.Losses);

    public IScrubWalk Scrub => new BlobOrderScrub(this);

    public bool IsPaused { get; set; }

    /// <summary>A description of a fault that the store is working around, or null if there is none.</summary>
    public string? Warning => _index.DiskFailure is { } cause ? $"{cause} It is in memory now. Fix the disk, and restart the node." : null;

    /// <summary>Opens a store or creates one. Any other process that has it open loses the right to write.</summary>
    /// <param name="container">The container, which is created if it does not exist.</param>
    /// <param name="prefix">The prefix of the store's blobs, such as <c>node-3/</c>.</param>
    /// <param name="folder">The folder for the index; null keeps it in memory.</param>
    /// <exception cref="StoreUnreachableException">An Azure request or a local disk operation failed.</exception>
    /// <exception cref="StoreLockedException">Another process uses the folder.</exception>
    /// <exception cref="StorageFormatException">A later release wrote the store.</exception>
    public static async Task<AzureBundleStore> OpenAsync(
        BlobContainerClient container, string prefix, string? folder, CancellationToken cancellationToken)
    {
        AzureBundleStore store = new(new BundleContainer(container, prefix), folder);
        try
        {
            return await store.QueryAsync(StartAsync(), cancellationToken);
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }

        async Task<AzureBundleStore> StartAsync()
        {
            await store._sync.OpenAsync(cancellationToken);
            return store;
        }
    }

    /// <summary>Whether the container has a store with this prefix, and this process may read it.</summary>
    /// <exception cref="IOException">An Azure request failed.</exception>
    public static Task<bool> IsVisibleAsync(BlobContainerClient container, string prefix, CancellationToken cancellationToken)
    {
        return AzureErrors.QueryAsync(container.Uri, LookAsync, cancellationToken);

        async Task<bool> LookAsync()
        {
            try
            {
                return await container.GetBlobClient(AzureNames.Identity(prefix)).ExistsAsync(cancellationToken);
            }
            catch (RequestFailedException ex) when (ex.Status == 403)
            {
                return false;
            }
        }
    }

    public StoreContinuity CompareWith(StoreMark earlier)
    {
        StoreMark now = Mark;
        bool wasReopened = earlier.Opening != now.Opening;
        if (earlier.Store != now.Store || (wasReopened && _sync.OpenedAt < earlier.Durable))
            return StoreContinuity.Lost;
        bool hasDropped = wasReopened && earlier.LastLoss != now.LastLoss;
        return hasDropped || earlier.Index != now.Index ? StoreContinuity.Doubtful : StoreContinuity.Unbroken;
    }

    public SliverStoreStatistics GetStatistics() => _index.GetStatistics() with
    {
        DamagedRecords = _reader.Damaged + _sync.Unreadable,
        Unwritable = _sync.LostOwnership ?? _index.Obstacle ?? _writer.Refusal,
        IndexRebuilds = _sync.Rebuilds,
        RewrittenBytes = _cleaner.RewrittenBytes,
    };

    public bool ContainsMetadata(BlobId blob) => RequireIndex().Find(blob).Find(EntryKey.MetadataSlot) is not null;

    public bool ContainsSliver(SliverKey key) => FindSliverLength(key) is not null;

    public int? FindSliverLength(SliverKey key) => RequireIndex().Find(key.Blob).Find(EntryKey.Sliver(key).Slot)?.Part.Length;

    public Epoch? FindEnd(BlobId blob) => RequireIndex().Find(blob).End is { Value: > 0 } end ? end : null;

    /// <summary>
    /// Lists expired blobs. It includes blobs without an end epoch, so that lost end epochs can be restored from the ledger.
    /// </summary>
    public IReadOnlyList<RecordedEnd> ListEnded(Epoch now, RecordedEnd? after, int limit) =>
        RequireIndex().ListEnds(after, limit).FindAll(noted => noted.End <= now);

    public IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit) => RequireIndex().ListBlobs(after, limit);

    public IReadOnlyList<SliverKey> ListSlivers(BlobId blob) =>
    [
        .. from slot in RequireIndex().Find(blob).Slots.Order()
           where slot != EntryKey.MetadataSlot
           select new EntryKey(blob, slot).ToSliverKey(),
    ];

    public IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        int wanted = (int)Math.Min(limit, RequireIndex().Count(EntryKey.SlotOf(shard, axis)));
        return [.. WalkBlobs(after).Select(blob => new SliverKey(blob, shard, axis)).Where(ContainsSliver).Take(wanted)];
    }

    public async ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        await PutAsync(blob, [new NewPart(EntryKey.MetadataSlot, bcs)], cancellationToken) > 0;

    public async ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        await PutAsync(key.Blob, [new NewPart(EntryKey.Sliver(key).Slot, bcs)], cancellationToken) > 0;

    public ValueTask<int> PutSliversAsync(
        BlobId blob, ReadOnlyMemory<byte> metadata, IReadOnlyList<SliverPayload> slivers, CancellationToken cancellationToken = default)
    {
        // Sort the slivers so that those which are read together are adjacent.
        List<NewPart> parts = metadata.IsEmpty ? [] : [new NewPart(EntryKey.MetadataSlot, metadata)];
        parts.AddRange(
            from sliver in slivers
            orderby sliver.Axis, sliver.IsRarelyRead
            select new NewPart(EntryKey.SlotOf(sliver.Shard, sliver.Axis), sliver.Bcs));
        return PutAsync(blob, parts, cancellationToken);
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken = default)
    {
        if (RequireWritable().NeedsPersist)
            await Task.Run(_index.Persist, cancellationToken);
    }

    public ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        ReadAsync(EntryKey.Metadata(blob), cancellationToken);

    public ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default) =>
        ReadAsync(EntryKey.Sliver(key), cancellationToken);

    public async ValueTask<StoredSlivers> ReadSliversAsync(IReadOnlyList<SliverKey> keys, CancellationToken cancellationToken = default)
    {
        RequireIndex();
        EntryRead[] reads = await QueryAsync(_reader.ReadAsync(keys.Select(EntryKey.Sliver), cancellationToken), cancellationToken);
        StoredSlivers slivers = new(keys.Count);
        foreach ((int position, EntryRead read) in reads.Index())
        {
            if (read.IsDamaged)
                slivers.Report(read.Key.Corrupted(inner: null));
            if (read.Bytes is not { } bytes)
                continue;
            slivers.Own(bytes);
            slivers.Set(position, bytes.Memory);
        }

        return slivers;
    }

    public async ValueTask<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken)
    {
        RequireIndex();
        return await QueryAsync(_reader.ReadPartsAsync(keys, offset, targets, cancellationToken), cancellationToken);
    }

    public ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(end.Value, nameof(end));
        RequireWritable().SetEnd(blob, end);
        return ValueTask.CompletedTask;
    }

    public ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        new(RequireWritable().Remove(blob, static record => record.Without(static _ => true) with { End = default }) > 0);

    public ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default)
    {
        BundleIndex index = RequireWritable();
        EntryKey entry = EntryKey.Sliver(key);
        _garbage.Reject(entry);
        return new(index.Remove(key.Blob, record => record.Without(entry.Slot.Equals), isLoss: true) > 0);
    }

    public ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default)
    {
        (uint primary, uint secondary) = (EntryKey.SlotOf(shard, Axis.Primary), EntryKey.SlotOf(shard, Axis.Secondary));
        int removed = 0;
        foreach (BlobId blob in WalkBlobs(after: null).TakeWhile(_ => _index.Count(primary) + _index.Count(secondary) > 0))
        {
            cancellationToken.ThrowIfCancellationRequested();
            _cleaner.Postpone();
            removed += RequireWritable().Remove(blob, record => record.Without(slot => slot == primary || slot == secondary));
        }

        return ValueTask.FromResult(removed);
    }

    /// <summary>
    /// Checks that the store still belongs to this process, rebuilds an index that has failed, and frees some space. Call it periodically.
    /// </summary>
    /// <returns>Whether more work remains.</returns>
    public Task<bool> MaintainAsync(IOwedEntries owed, CancellationToken cancellationToken) => RunAloneAsync(
        async () =>
        {
            if (_index.Obstacle is not null)
            {
                await _writer.DrainAsync(cancellationToken);
                await _sync.RepairAsync(cancellationToken);
            }

            return await _cleaner.StepAsync(owed, mayRewrite: !IsPaused, cancellationToken);
        },
        cancellationToken);

    public async ValueTask DropAllAsync(CancellationToken cancellationToken = default) => await RunAloneAsync(
        async () =>
        {
            string old = BundleName.FolderOf(StoreId);
            RequireWritable().Update(static header => header with { ReplayFrom = 0 });
            await _writer.DrainAsync(cancellationToken);
            await _sync.WipeAsync(cancellationToken);
            await foreach (Page<BlobItem> page in _container.ListAsync(old, continuation: null, cancellationToken))
            {
                foreach (BlobItem item in page.Values)
                    _index.SetGarbage(_container.PathOf(item), true);
            }

            return true;
        },
        cancellationToken);

    public async ValueTask<int> RotAsync(double rate, int seed, CancellationToken cancellationToken = default) =>
        await RunAloneAsync(() => RotAsync(new RotPlan(rate, seed), cancellationToken), cancellationToken);

    public ValueTask DisposeAsync()
    {
        _index.Dispose();
        _folderLock?.Dispose();
        _maintenance.Dispose();
        return ValueTask.CompletedTask;
    }

    private static IDisposable LockFolder(string folder)
    {
        try
        {
            return new LocalDevice(folder).Lock(LogFormat.LockFile);
        }
        catch (DeviceLockedException exception)
        {
            throw new StoreLockedException(folder, exception);
        }
    }

    /// <summary>Returns the index. Throws if the index is incomplete, because it could wrongly report entries as missing.</summary>
    private BundleIndex RequireIndex() => _index.Obstacle is { } obstacle ? throw new StoreUnreachableException(obstacle) : _index;

    private BundleIndex RequireWritable() => (_sync.LostOwnership ?? _index.Obstacle) is { } obstacle
        ? throw new StoreUnwritableException(_container.Location, obstacle)
        : _index;

    private IEnumerable<BlobId> WalkBlobs(BlobId? after)
    {
        for (; ListBlobs(after, PageSize) is { Count: > 0 } page; after = page[^1])
        {
            foreach (BlobId blob in page)
                yield return blob;
        }
    }

    private async ValueTask<int> PutAsync(BlobId blob, List<NewPart> parts, CancellationToken cancellationToken)
    {
        parts.ForEach(static part => SliverStoreLimits.Check(part.Bytes));
        RequireWritable();
        int stored = 0;
        foreach (List<NewPart> bundle in BundleFormat.Split(parts))
            stored += await _writer.PutAsync(blob, bundle, cancellationToken);
        return stored;
    }

    private async ValueTask<IMemoryOwner<byte>?> ReadAsync(EntryKey key, CancellationToken cancellationToken)
    {
        RequireIndex();
        EntryRead[] reads = await QueryAsync(_reader.ReadAsync([key], cancellationToken), cancellationToken);
        return reads[0].IsDamaged ? throw key.Corrupted(inner: null) : reads[0].Bytes;
    }

    private async Task<int> RotAsync(RotPlan plan, CancellationToken cancellationToken)
    {
        int damaged = 0;
        foreach (Bundle bundle in WalkBlobs(after: null).SelectMany(blob => _index.Find(blob).Bundles))
        {
            List<(int Offset, byte Mask)> flips = [];
            foreach (BundlePart part in bundle.Parts)
            {
                if (part.Slot != EntryKey.MetadataSlot && plan.TryDraw(part.Length, out int position, out byte mask))
                    flips.Add((part.Offset + position, mask));
            }

            if (flips.Count > 0)
                await _container.FlipAsync(bundle.Name, flips, cancellationToken);
            damaged += flips.Count;
        }

        return damaged;
    }

    private async Task<T> RunAloneAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        await _maintenance.WaitAsync(cancellationToken);
        try
        {
            return await QueryAsync(work(), cancellationToken);
        }
        finally
        {
            _maintenance.Release();
        }
    }

    /// <summary>Translates the errors of Azure's client.</summary>
    private async Task<T> QueryAsync<T>(Task<T> requests, CancellationToken cancellationToken)
    {
        try
        {
            return await requests;
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex) || ex is AggregateException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new StoreUnreachableException(_container.Describe(ex), ex);
        }
    }
}
