using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// The index of a store. It tracks the location of each entry, the usage of each segment, and the ranges that can be freed once their
/// deletion is durable. Only the writer changes it, in batches that become visible to readers when they are committed. After an
/// <see cref="IndexFailedException"/>, the instance is closed and replaced.
/// </summary>
internal sealed class IndexContents : IDisposable
{
    // The number of changes after which a batch is committed, because an open batch is held in memory.
    private const int ChangesAtATime = 8192;
    private const int BlobsAtATime = 512;

    // The index is persisted when one of these limits is reached, which bounds the replay time after a crash. Rows are so small that
    // RocksDB would flush too rarely by itself.
    private const int MaxUnpersistedParts = 32 << 10;
    private const long MaxUnpersistedBytes = 1 << 30;

    private readonly IndexDatabase _database;
    private readonly bool _isNew;
    private readonly BundleTable _bundles;
    private readonly Dictionary<uint, SegmentUse> _uses;

    // The headers of empty bundles that have not been erased yet, each with the record that removed the bundle's last part.
    private readonly Dictionary<LogRange, LogPoint> _emptied = [];

    // The changes of the open batch, so that the writer sees them before they are committed.
    private readonly Dictionary<EntryKey, LogLocation?> _entries = [];
    private readonly Dictionary<BlobId, IndexedBlob> _blobs = [];
    private readonly HashSet<uint> _usesChanged = [];
    private long _blobCount, _sliverCount, _liveBytes;
    private int _unpersistedParts;
    private long _unpersistedBytes;
    private long _pendingGarbage;

    // The last garbage range that was listed. Resuming here skips RocksDB's tombstones, and ranges that could not be erased.
    private Garbage _lastGarbage;
    private volatile IndexState _state;
    private volatile IndexHistory _history;
    private IndexHistory? _committedHistory;

    private IndexContents(IndexDatabase database, Guid storeId)
    {
        _database = database;
        Catalog = new SliverCatalog(database);
        _state = Catalog.ReadState() ?? new IndexState(storeId, default, default, 0, 0, 0);
        if (_state.StoreId != storeId)
            throw new IndexFailedException("It belongs to another store.");
        (_blobCount, _sliverCount, _liveBytes) = (_state.Blobs, _state.Slivers, _state.LiveBytes);
        _uses = Catalog.ReadUses();
        _pendingGarbage = _uses.Values.Sum(static use => (long)use.PendingGarbage);
        _committedHistory = Catalog.ReadHistory();
        _isNew = _committedHistory is null;
        _history = _committedHistory ?? new IndexHistory(new Guid(RandomNumberGenerator.GetBytes(16)), LastLoss: default);
        _bundles = new BundleTable(database);
        Mark = Catalog.ReadMark(_state.Applied);
    }

    /// <summary>Opens the index in a database, and takes ownership of the database.</summary>
    /// <exception cref="IndexFailedException">The database is neither empty nor a valid index of this store.</exception>
    public static IndexContents Open(IndexDatabase database, Guid storeId)
    {
        try
        {
            return new IndexContents(database, storeId);
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    /// <summary>Queries the committed state of the index. Thread-safe.</summary>
    public SliverCatalog Catalog { get; }

    /// <summary>The log position and totals as of the last commit.</summary>
    public IndexState State => _state;

    /// <summary>The id of the index and its most recent loss. Thread-safe.</summary>
    public IndexHistory History => _history;

    /// <summary>The newest log mark that the index has seen, or null if the index is new or was written by an earlier release.</summary>
    public LogMark? Mark { get; set; }

    /// <inheritdoc cref="IndexDatabase.Reads"/>
    public long Reads => _database.Reads;

    /// <summary>The usage of a segment.</summary>
    public SegmentUse UseOf(uint segment) => _uses.GetValueOrDefault(segment);

    /// <summary>The segments that the index knows about.</summary>
    public IReadOnlyCollection<uint> KnownSegments => _uses.Keys;

    /// <summary>Finds the location of an entry, taking the open batch into account. Returns null if it is not stored.</summary>
    public LogLocation? Find(EntryKey key) =>
        _bundles.Find(key) ?? (_entries.TryGetValue(key, out LogLocation? changed) ? changed : Catalog.FindSingle(key));

    /// <summary>Returns the entry count and end epoch of a blob, taking the open batch into account.</summary>
    public IndexedBlob FindBlob(BlobId blob) => _blobs.TryGetValue(blob, out IndexedBlob changed) ? changed : Catalog.FindBlob(blob);

    /// <summary>Applies a log record or a bundle part to the index.</summary>
    /// <param name="key">The record's key.</param>
    /// <param name="location">The record's location.</param>
    /// <param name="former">For a put, the entry's previous location.</param>
    /// <returns>The number of entries that the record deletes.</returns>
    public int Apply(LogRecordKind kind, EntryKey key, LogLocation location, LogLocation? former)
    {
        switch (kind)
        {
            case LogRecordKind.Put:
                if (former is { } replaced)
                    Discard(key, replaced, location);
                Add(key, location);
                return 0;
            case LogRecordKind.End:
                SetEnd(key.Blob, new Epoch(key.Slot), location.Record);
                return 0;
            case LogRecordKind.Bundle or LogRecordKind.Durable:
                return 0;
        }
        Change(location.Segment, UseOf(location.Segment) with { HasDeletes = true });
        if (kind == LogRecordKind.DeleteEntry)
            RecordLoss(location.Record);
        return kind switch
        {
            LogRecordKind.DeleteEntry => DeleteEntry(key, location),
            LogRecordKind.DeleteBlob => DeleteBlob(key.Blob, location.Record),
            LogRecordKind.DeleteShard => DeleteShard(new ShardIndex((ushort)key.Slot), location),
            _ => throw new StorageFormatException($"Segment {location.Segment} has a record of unknown kind {(byte)kind}."),
        };
    }

    /// <summary>Reverts a put that was not completely written, and restores the record that it replaced.</summary>
    public void Undo(EntryKey key, LogLocation location, LogLocation? former)
    {
        Remove(key, location);
        if (former is not { } restored)
            return;
        Add(key, restored);
        SettleGarbage(location.Record, restored.Range);
        if (restored.IsPart && _emptied.TryGetValue(restored.BundleHeader, out LogPoint deletion))
            SettleGarbage(deletion, restored.BundleHeader);
    }

    /// <summary>Removes an entry whose bytes have been erased already.</summary>
    public void RemoveErased(EntryKey key, LogLocation location) => Remove(key, location);

    /// <summary>Records the loss of an entry, together with the log's end position at that time.</summary>
    public void RecordLoss(LogPoint end) => _history = _history with { LastLoss = end };

    /// <summary>Returns the next page of garbage ranges whose deletion is durable. Each range is returned once.</summary>
    public List<Garbage> NextGarbage(LogPoint durable, int limit)
    {
        List<Garbage> page = _pendingGarbage > 0 ? Catalog.ListGarbage(_lastGarbage, durable, limit) : [];
        if (page.Count > 0)
            _lastGarbage = page[^1];
        return page;
    }

    /// <summary>Restarts <see cref="NextGarbage"/> at the first range that still needs processing.</summary>
    public void RewindGarbage() => _lastGarbage = default;

    /// <summary>Records the disk space that a closed segment uses.</summary>
    public void RecordSize(uint segment, long bytes) => Change(segment, UseOf(segment) with { AllocatedBytes = bytes });

    /// <summary>Records that a segment may contain deleted records that are still readable.</summary>
    public void RecordUnerased(uint segment) => Change(segment, UseOf(segment) with { HasUnerased = true });

    /// <summary>Records that a deleted range needs no further processing.</summary>
    public void SettleGarbage(LogPoint deletion, LogRange range)
    {
        _database.Delete(IndexLayout.Garbage(deletion, range, stackalloc byte[IndexLayout.KeyLengthMax]));
        _emptied.Remove(range);
        SegmentUse use = UseOf(range.Segment);
        Change(range.Segment, use with { PendingGarbage = use.PendingGarbage - 1 });
    }

    /// <summary>Removes a deleted segment from the index.</summary>
    public void RemoveSegment(uint segment)
    {
        _database.Delete(IndexLayout.Segment(segment, stackalloc byte[IndexLayout.KeyLengthMax]));
        _pendingGarbage -= UseOf(segment).PendingGarbage;
        _uses.Remove(segment);
        _usesChanged.Remove(segment);
    }

    /// <summary>Commits the open batch, which makes its changes visible to readers.</summary>
    /// <param name="applied">The point after the last record that was applied to the index.</param>
    /// <param name="durable">The point up to which the log is known to be durable.</param>
    public void Commit(LogPoint applied, LogPoint durable)
    {
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        Span<byte> value = stackalloc byte[IndexValues.StateLength];
        foreach (uint segment in _usesChanged)
        {
            IndexValues.Write(UseOf(segment), value);
            _database.Put(IndexLayout.Segment(segment, space), value[..IndexValues.UseLength]);
        }
        foreach ((BlobId blob, IndexedBlob known) in _blobs)
            WriteBlob(blob, known, space, value);
        _bundles.WriteChanges();
        WriteHistory(value);
        IndexValues.Write(Mark.GetValueOrDefault(), applied, value);
        _database.Put(IndexLayout.Mark, value[..IndexValues.MarkLength]);
        var state = new IndexState(_state.StoreId, applied, durable, _blobCount, _sliverCount, _liveBytes);
        IndexValues.Write(state, value);
        _database.Put(IndexLayout.State, value);
        _database.Commit();
        _state = state;
        _entries.Clear();
        _blobs.Clear();
        _usesChanged.Clear();
        if (_unpersistedParts < MaxUnpersistedParts && _unpersistedBytes < MaxUnpersistedBytes)
            return;
        (_unpersistedParts, _unpersistedBytes) = (0, 0);
        _database.Persist(wait: false);
    }

    /// <summary>Commits when the open batch has become large.</summary>
    public void CommitWhenLarge(LogPoint applied, LogPoint durable)
    {
        if (_database.Pending + _bundles.Pending >= ChangesAtATime)
            Commit(applied, durable);
    }

    /// <summary>Persists all committed changes.</summary>
    public void Persist() => _database.Persist(wait: true);

    /// <summary>
    /// Persists a new index's id and segment sizes, so that the index does not appear to have been rebuilt after a crash.
    /// </summary>
    public void PersistIfNew()
    {
        if (!_isNew)
            return;
        Commit(State.Applied, State.Durable);
        _database.Persist(wait: false);
    }

    /// <summary>Marks the index as no longer matching the log, so that the next start rebuilds it.</summary>
    public void Invalidate()
    {
        _database.Delete(IndexLayout.State);
        _database.Commit();
    }

    public void Dispose() => _database.Dispose();

    private void WriteHistory(Span<byte> value)
    {
        if (_history == _committedHistory)
            return;
        IndexValues.Write(_history, value);
        _database.Put(IndexLayout.History, value[..IndexValues.HistoryLength]);
        _committedHistory = _history;
    }

    private void WriteBlob(BlobId blob, IndexedBlob known, Span<byte> space, Span<byte> value)
    {
        ReadOnlySpan<byte> key = IndexLayout.Blob(blob, space);
        if (known is { Entries: 0, HasEnd: false })
        {
            _database.Delete(key);
            return;
        }
        IndexValues.Write(known, value);
        _database.Put(key, value[..IndexValues.BlobLength]);
    }

    private void Add(EntryKey key, LogLocation location)
    {
        Count(key, location, 1);
        _unpersistedBytes += location.Length;
        if (location.IsPart)
        {
            _unpersistedParts++;
            if (_bundles.Add(key, location))
                CountRecord(location.Segment, 1, LogRecordHeader.Length);
            return;
        }
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax], value = stackalloc byte[IndexValues.LocationLength];
        IndexValues.Write(location, value);
        _database.Put(IndexLayout.Entry(key, space), value);
        if (!key.IsMetadata)
            _database.Put(IndexLayout.InShard(key, space), []);
        _entries[key] = location;
    }

    /// <summary>Removes a stored entry. Returns true if it was the last part of a bundle.</summary>
    private bool Remove(EntryKey key, LogLocation location)
    {
        Count(key, location, -1);
        if (location.IsPart)
        {
            bool wasLast = _bundles.Remove(key, location);
            if (wasLast)
                CountRecord(location.Segment, -1, LogRecordHeader.Length);
            return wasLast;
        }
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        _database.Delete(IndexLayout.Entry(key, space));
        if (!key.IsMetadata)
            _database.Delete(IndexLayout.InShard(key, space));
        _entries[key] = null;
        return false;
    }

    /// <summary>Removes a stored entry. Its bytes are erased once the log is durable beyond <paramref name="deletion"/>.</summary>
    private void Discard(EntryKey key, LogLocation location, LogLocation deletion)
    {
        Garbage garbage = new(deletion.Record, location.Range) { Blob = key.Blob, DeletionBundle = deletion.Bundle };
        AddGarbage(garbage with { Bundle = location.Bundle });
        if (!Remove(key, location))
            return;
        AddGarbage(garbage with { Range = location.BundleHeader });
        _emptied[location.BundleHeader] = deletion.Record;
    }

    private int DeleteEntry(EntryKey key, LogLocation deletion)
    {
        if (Find(key) is not { } location)
            return 0;
        Discard(key, location, deletion);
        return 1;
    }

    private int DeleteBlob(BlobId blob, LogPoint record)
    {
        // The catalog cannot see the open batch's changes to this blob.
        if (_blobs.ContainsKey(blob))
            Commit(record, State.Durable);
        List<IndexRow> rows = Catalog.EntriesOf(blob);
        foreach ((uint slot, LogLocation location) in rows)
            Remove(new EntryKey(blob, slot), location);
        foreach (Garbage garbage in IndexRow.ToGarbage(blob, rows, record))
            AddGarbage(garbage);
        SetEnd(blob, default, record);
        return rows.Count;
    }

    private int DeleteShard(ShardIndex shard, LogLocation deletion)
    {
        LogPoint record = deletion.Record;
        // Commit each page without marking the record as applied, so that after a crash it is replayed for the remaining slivers.
        int removed = 0;
        Commit(record, State.Durable);
        Axis[] axes = [Axis.Primary, Axis.Secondary];
        foreach (Axis listed in axes)
        {
            for (BlobId? after = null;
                Catalog.ListSlivers(shard, listed, after, BlobsAtATime) is { Count: > 0 } page;
                after = page[^1].Blob)
            {
                // Delete both slivers of a pair together, so that the blob's rows are written only once.
                removed += page.Sum(sliver => axes.Sum(axis => DeleteEntry(EntryKey.Sliver(sliver with { Axis = axis }), deletion)));
                Commit(record, State.Durable);
            }
        }
        return removed;
    }

    /// <summary>Records a blob's end epoch and the record that set it. Epoch 0 clears the end epoch.</summary>
    private void SetEnd(BlobId blob, Epoch end, LogPoint record)
    {
        IndexedBlob known = FindBlob(blob);
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        if (known.HasEnd)
        {
            _database.Delete(IndexLayout.Expiry(known.End, blob, space));
            CountRecord(known.EndRecord.Segment, -1, LogRecordHeader.Length);
            AddGarbage(new Garbage(record, new LogRange(known.EndRecord, LogRecordHeader.Length)) { Blob = blob });
        }
        if (end.Value > 0)
        {
            _database.Put(IndexLayout.Expiry(end, blob, space), ReadOnlySpan<byte>.Empty);
            CountRecord(record.Segment, 1, LogRecordHeader.Length);
        }
        Change(blob, known with { End = end, EndRecord = end.Value > 0 ? record : default });
    }

    private void AddGarbage(Garbage garbage)
    {
        Span<byte> value = stackalloc byte[IndexValues.GarbageLength];
        IndexValues.Write(garbage, value);
        _database.Put(IndexLayout.Garbage(garbage.Deletion, garbage.Range, stackalloc byte[IndexLayout.KeyLengthMax]), value);
        SegmentUse use = UseOf(garbage.Range.Segment);
        Change(garbage.Range.Segment, use with { PendingGarbage = use.PendingGarbage + 1 });
    }

    private void Count(EntryKey key, LogLocation location, int sign)
    {
        IndexedBlob blob = FindBlob(key.Blob);
        IndexedBlob changed = blob with { Entries = blob.Entries + sign };
        Change(key.Blob, changed);
        CountRecord(location.Segment, sign, location.Range.Length);
        _blobCount += blob.Entries == 0 ? 1 : changed.Entries == 0 ? -1 : 0;
        _sliverCount += key.IsMetadata ? 0 : sign;
        _liveBytes += sign * (long)location.Length;
    }

    private void CountRecord(uint segment, int sign, int length)
    {
        SegmentUse use = UseOf(segment);
        Change(segment, use with { Live = use.Live + sign, LiveBytes = use.LiveBytes + sign * (long)length });
    }

    private void Change(uint segment, SegmentUse use)
    {
        _pendingGarbage += use.PendingGarbage - UseOf(segment).PendingGarbage;
        _uses[segment] = use;
        _usesChanged.Add(segment);
    }

    private void Change(BlobId blob, IndexedBlob known) => _blobs[blob] = known;
}
