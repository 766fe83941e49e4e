using System.Buffers;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;
using Walrus.Storage.Slivers.Scrub;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// A sliver store in a local folder. Each payload is stored once, as a self-describing, checksummed record in an append-only segment file.
/// A RocksDB index locates the records and uses the segments as its write-ahead log. The format is described in
/// <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed class EmbeddedSliverStore : ISliverStore, IPartialReads, IBitRot, IEndIndex, IDiskStore, ILocalStore
{
    private const string IndexFolder = "index";

    private readonly StoreWriter _writer;
    private readonly ReadFailures _failures;
    private readonly StoreReader _reader;
    private readonly StoreRewriter _rewriter;
    private readonly DiskOrderScrub _scrub;
    private readonly IDisposable? _lock;
    private readonly string _location;
    private readonly Guid _opening = new(RandomNumberGenerator.GetBytes(16));
    private readonly LogPoint _openedAt;
    private readonly bool _lacksSegments;
    private readonly long _cutBytes;
    private volatile bool _disposed;

    private EmbeddedSliverStore(IStorageDevice device, EmbeddedStoreOptions options, OpenedLog opened)
    {
        _openedAt = opened.Log.End;
        _lacksSegments = opened.LacksSegments;
        _location = device.Location;
        _writer = new StoreWriter(device, options, opened);
        _failures = new ReadFailures(device, _writer);
        _reader = new StoreReader(_writer, _failures);
        _rewriter = new StoreRewriter(_writer, options);
        _scrub = new DiskOrderScrub(this, device, _writer);
        _lock = opened.Lock;
        _cutBytes = opened.CutBytes;
    }

    event Action<string> ILocalStore.Failed { add => _writer.Failed += value; remove => _writer.Failed -= value; }

    /// <inheritdoc/>
    public Guid StoreId => _writer.Log.StoreId;

    string IDiskStore.Location => _location;

    StoreMark IDiskStore.Mark => new(StoreId, History.Id, _opening, _writer.Log.DurablePoint.Position, History.LastLoss.Position);

    IScrubWalk IDiskStore.Scrub => _scrub;

    bool IDiskStore.IsPaused { get => _rewriter.IsPaused; set => _rewriter.IsPaused = value; }

    long ILocalStore.StoredBytes => _writer.Log.Sizes.Total;

    string? ILocalStore.Failure => _writer.Failure;

    string? ILocalStore.IndexProblem => Index.WriteError is { } error
        ? $"The index of {_location} is in memory: {error.TrimEnd('.')}. Free some space or repair its disk, and restart."
        : _writer.Log.Snapshot().Any(static segment => segment.ContradictsIndex)
            ? $"The index of {_location} does not match its segments, and has not been rebuilt yet. Check the disk."
            : null;

    string? ILocalStore.ReadProblem => _failures.Problem;

    /// <summary>The number of keys that were read from the current index.</summary>
    internal long IndexReads => Index.Query(0, static (contents, _) => contents.Reads);

    private IndexHistory History => Index.Query(0, static (contents, _) => contents.History);

    private StoreWriter Writer => _disposed ? throw new ObjectDisposedException(nameof(EmbeddedSliverStore)) : _writer;

    private StoreIndex Index => _writer.Index;

    /// <summary>Opens the store in this folder, or creates one.</summary>
    /// <exception cref="StoreLockedException">Another process or handle has the store open.</exception>
    /// <exception cref="StorageFormatException">The files have an unsupported version or belong to another store.</exception>
    /// <exception cref="StoreUnwritableException">The store does not exist yet, and the disk is not writable.</exception>
    public static ValueTask<EmbeddedSliverStore> OpenAsync(
        string folder, EmbeddedStoreOptions? options = null, CancellationToken cancellationToken = default) =>
        OpenAsync(new LocalDevice(folder), Path.Combine(folder, IndexFolder), options, cancellationToken);

    /// <summary>Opens the store on this device, or creates one.</summary>
    /// <param name="device">The device that holds the segments.</param>
    /// <param name="indexFolder">
    /// The folder of the index. If null, the index is kept in memory and rebuilt from the segments on every open.
    /// </param>
    /// <param name="options">The settings, or null for the defaults.</param>
    /// <exception cref="StoreLockedException">Another process or handle has the store open.</exception>
    /// <exception cref="StorageFormatException">The files have an unsupported version or belong to another store.</exception>
    /// <exception cref="StoreUnwritableException">The store does not exist yet, and the disk is not writable.</exception>
    public static async ValueTask<EmbeddedSliverStore> OpenAsync(
        IStorageDevice device, string? indexFolder, EmbeddedStoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new EmbeddedStoreOptions();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.SegmentBytes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.QueueLength);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.BatchBytes);
        // Scanning the log is heavy on disk and CPU, so keep it off the caller's thread.
        var opening = new LogOpening(device, indexFolder, options);
        OpenedLog opened = await Task.Run(() => opening.RunAsync(cancellationToken).AsTask(), cancellationToken);
        return new EmbeddedSliverStore(device, options, opened);
    }

    /// <inheritdoc/>
    public ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        Writer.Queue.PutAsync(LogEntry.Put(EntryKey.Metadata(blob), bcs), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        Writer.Queue.PutAsync(LogEntry.Put(EntryKey.Sliver(key), bcs), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<int> PutSliversAsync(
        BlobId blob, ReadOnlyMemory<byte> metadata, IReadOnlyList<SliverPayload> slivers, CancellationToken cancellationToken = default)
    {
        int next = metadata.IsEmpty ? 0 : 1;
        var puts = new LogEntry[next + slivers.Count];
        if (!metadata.IsEmpty)
            puts[0] = LogEntry.Put(EntryKey.Metadata(blob), metadata);
        // Readers request slivers of the same axis together, so store them next to each other.
        foreach (bool primary in (ReadOnlySpan<bool>)[true, false])
        {
            foreach (SliverPayload sliver in slivers)
            {
                if (primary == (sliver.Axis is Axis.Primary))
                    puts[next++] = LogEntry.Put(new EntryKey(blob, EntryKey.SlotOf(sliver.Shard, sliver.Axis)), sliver.Bcs) with
                    {
                        IsRarelyRead = sliver.IsRarelyRead,
                    };
            }
        }
        return Writer.Queue.PutAsync(puts, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask FlushAsync(CancellationToken cancellationToken = default) =>
        await Writer.FlushAsync().WaitAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        _reader.ReadAsync(EntryKey.Metadata(blob), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default) =>
        _reader.ReadAsync(EntryKey.Sliver(key), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<StoredSlivers> ReadSliversAsync(IReadOnlyList<SliverKey> keys, CancellationToken cancellationToken = default)
    {
        var slivers = new StoredSlivers(keys.Count);
        try
        {
            await _reader.ReadRunsAsync(keys, slivers, cancellationToken);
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
    }

    /// <inheritdoc/>
    public async ValueTask<bool> ReadPiecesAsync(
        SliverKey key, SliverPieces pieces, Memory<byte> target, CancellationToken cancellationToken = default) =>
        await _reader.TryReadPiecesAsync(EntryKey.Sliver(key), pieces, target, cancellationToken)
        || await pieces.ReadFromWholeAsync(this, key, target, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken) =>
        _reader.ReadPartsAsync(keys, offset, targets, cancellationToken);

    /// <inheritdoc/>
    public bool ContainsMetadata(BlobId blob) => _reader.Find(EntryKey.Metadata(blob)) is not null;

    /// <inheritdoc/>
    public bool ContainsSliver(SliverKey key) => _reader.Find(EntryKey.Sliver(key)) is not null;

    /// <inheritdoc/>
    public int? FindSliverLength(SliverKey key) => _reader.Find(EntryKey.Sliver(key))?.Length;

    /// <inheritdoc/>
    public Epoch? FindEnd(BlobId blob)
    {
        IndexedBlob known = Index.Query(blob, static (contents, blob) => contents.Catalog.FindBlob(blob));
        return known.HasEnd ? known.End : null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit) =>
        Index.Query((after, limit), static (contents, page) => contents.Catalog.ListBlobs(page.after, page.limit));

    /// <inheritdoc/>
    public IReadOnlyList<SliverKey> ListSlivers(BlobId blob)
    {
        List<SliverKey> slivers = Index.Query(blob, static (contents, blob) => contents.Catalog.ListSlivers(blob));
        if (!_writer.Hidden.IsEmpty)
            slivers.RemoveAll(key => _writer.Hidden.Contains(EntryKey.Sliver(key)));
        return slivers;
    }

    /// <inheritdoc/>
    public IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit) => Index.Query(
        (shard, axis, after, limit),
        static (contents, page) => contents.Catalog.ListSlivers(page.shard, page.axis, page.after, page.limit));

    /// <inheritdoc/>
    public async ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default)
    {
        await _reader.CacheHeadersAsync(blob, cancellationToken);
        return await RecordIfAsync(IsKnown, LogRecordKind.DeleteBlob, new(blob, 0), cancellationToken) > 0;

        bool IsKnown(SliverCatalog catalog) => catalog.FindBlob(blob) is { Entries: > 0 } or { HasEnd: true };
    }

    /// <inheritdoc/>
    public async ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default) => await RecordIfAsync(
        catalog => catalog.Find(EntryKey.Sliver(key)) is not null, LogRecordKind.DeleteEntry, EntryKey.Sliver(key), cancellationToken) > 0;

    /// <inheritdoc/>
    public ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default) =>
        RecordIfAsync(catalog => catalog.HoldsShard(shard), LogRecordKind.DeleteShard, new(default, shard.Value), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(end.Value, nameof(end));
        await RecordIfAsync(catalog => catalog.FindBlob(blob).End != end, LogRecordKind.End, new(blob, end.Value), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DropAllAsync(CancellationToken cancellationToken = default) => await Writer.WipeAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<int> RotAsync(double rate, int seed, CancellationToken cancellationToken = default)
    {
        var plan = new RotPlan(rate, seed);
        int damaged = 0;
        await Writer.Queue.RunAsync(async () =>
        {
            foreach (BlobId blob in await Index.QueryInOrderAsync(static contents => contents.Catalog.ListBlobs(null, int.MaxValue)))
            {
                foreach ((uint slot, LogLocation location) in await Index.QueryInOrderAsync(contents => contents.Catalog.EntriesOf(blob)))
                {
                    if (slot == EntryKey.MetadataSlot || !plan.TryDraw(location.Length, out int index, out byte mask))
                        continue;
                    await FlipAsync(_writer.Log.Find(location.Segment)!.File, location.Offset + index, mask, cancellationToken);
                    damaged++;
                }
            }
        }, cancellationToken);
        return damaged;
    }

    /// <inheritdoc/>
    public SliverStoreStatistics GetStatistics()
    {
        IndexState state = Index.Query(0, static (contents, _) => contents.State);
        SliverLog log = _writer.Log;
        return new(
            state.Blobs, state.Slivers, state.LiveBytes, log.Sizes.Total, log.Count,
            Index.Damaged + _writer.Damaged, _cutBytes, _writer.Refusal, Index.Rebuilds)
        {
            RewrittenBytes = _rewriter.RewrittenBytes,
        };
    }

    /// <summary>
    /// Writes and syncs pending changes, closes the files and releases the lock. The files are closed even if the disk fails. Any operation
    /// that runs during or after disposal either completes or throws an <see cref="ObjectDisposedException"/>.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, true))
            return;
        using (_lock)
        await using (_writer)
            await _rewriter.DisposeAsync();
    }

    IReadOnlyList<RecordedEnd> IEndIndex.ListEnded(Epoch now, RecordedEnd? after, int limit) =>
        Index.Query((now, after, limit), static (contents, page) => contents.Catalog.ListEnded(page.now, page.after, page.limit));

    StoreContinuity IDiskStore.CompareWith(StoreMark earlier)
    {
        // A restored older copy of the store grows again after it is opened, so compare its length at the time of opening.
        bool wasReopened = earlier.Opening != _opening;
        if (earlier.Store != StoreId || (wasReopened && (_lacksSegments || _openedAt.Position < earlier.Durable)))
            return StoreContinuity.Lost;
        (Guid index, LogPoint lastLoss) = History;
        bool hasDropped = wasReopened && lastLoss.Position != earlier.LastLoss;
        return hasDropped || index != earlier.Index ? StoreContinuity.Doubtful : StoreContinuity.Unbroken;
    }

    int ILocalStore.SegmentsWithErrors => _failures.SegmentsWithErrors;

    BlobId[] ILocalStore.TakeDamagedBlobs() => _failures.TakeDamagedBlobs();

    bool ILocalStore.HasUnsynced(BlobId blob)
    {
        LogPoint durable = _writer.Log.DurablePoint;
        if (durable == _writer.Log.End)
            return false;
        List<IndexRow> entries = Index.Query(blob, static (contents, blob) => contents.Catalog.ListEntries(blob));
        return entries.Exists(entry => entry.Location.Record >= durable);
    }

    IEnumerable<EntryKey> ILocalStore.ListUnreadable(BlobId blob) => _writer.Hidden.Of(blob);

    ValueTask ILocalStore.RetryUnreadableAsync(BlobId blob) => _failures.RetryHiddenAsync(blob);

    async ValueTask<bool> ILocalStore.VerifyIndexAsync(CancellationToken cancellationToken)
    {
        SliverStoreStatistics before = GetStatistics();
        await Writer.RebuildIndexAsync(cancellationToken);
        SliverStoreStatistics after = GetStatistics();
        return after.Blobs <= before.Blobs && after.Slivers <= before.Slivers;
    }

    /// <summary>Runs a pass of the rewriter now.</summary>
    internal Task RewriteAsync(CancellationToken cancellationToken) => _rewriter.RewriteAsync(cancellationToken);

    private ValueTask<int> RecordIfAsync(
        Func<SliverCatalog, bool> isNeeded, LogRecordKind kind, EntryKey key, CancellationToken cancellationToken) =>
        Writer.RecordAsync(catalog => isNeeded(catalog) ? [LogEntry.Note(kind, key)] : [], cancellationToken);

    private static async ValueTask FlipAsync(IStorageFile file, long offset, byte mask, CancellationToken cancellationToken)
    {
        byte[] one = new byte[1];
        await file.ReadAsync(offset, one, cancellationToken);
        one[0] ^= mask;
        await file.WriteAsync(offset, [one]);
    }
}
