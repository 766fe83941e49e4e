using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// Performs all changes to a store. Each change goes through a single queue, is appended to the log, and is then applied to the index. A
/// flush syncs the log and frees the space of earlier deletions.
/// </summary>
internal sealed class StoreWriter : IAsyncDisposable
{
    private readonly IStorageDevice _device;
    private readonly EmbeddedStoreOptions _options;
    private readonly GroupCommit _commit;

    // Held while files are synced or removed, so that the two never overlap.
    private readonly SemaphoreSlim _files = new(1, 1);

    // The entries after the durable point, in log order, with the previous location of each copied entry.
    private readonly Queue<(EntryKey Key, LogLocation Location, LogLocation? Former)> _unsynced = [];

    // These collections are reused across batches.
    private readonly HashSet<EntryKey> _seen = [];
    private readonly List<LogEntry> _entries = [];
    private volatile SliverLog _log;
    private volatile string? _refusal;
    private volatile string? _failure;
    private long _damaged;

    public StoreWriter(IStorageDevice device, EmbeddedStoreOptions options, OpenedLog opened)
    {
        _device = device;
        _options = options;
        _log = opened.Log;
        _commit = new GroupCommit(SyncAndSettleAsync);
        Queue = new WriteQueue(options.QueueLength, Math.Min(options.BatchBytes, options.SegmentBytes), PutAllAsync);
        Index = new StoreIndex(opened, Queue, () => _log);
    }

    /// <summary>Raised when deleted records were erased, or a segment contradicts the index.</summary>
    public event Action? MaintenanceDue;

    /// <summary>Raised once, when the disk can no longer be read.</summary>
    public event Action<string>? Failed;

    public WriteQueue Queue { get; }

    public HiddenEntries Hidden { get; } = new();

    /// <summary>The reason why the disk cannot be read, or null if it can.</summary>
    public string? Failure => _failure;

    public StoreIndex Index { get; }

    /// <summary>The current log. A wipe replaces it.</summary>
    public SliverLog Log => _log;

    /// <summary>The reason why the last write was rejected, or null while writes succeed.</summary>
    public string? Refusal => _log.Broken ?? _refusal;

    /// <summary>The number of damaged records found while reading. The node starts a scrub when this number increases.</summary>
    public long Damaged => Interlocked.Read(ref _damaged);

    public void CountDamaged(int records) => Interlocked.Add(ref _damaged, records);

    /// <summary>Appends the payload-free records that <paramref name="choose"/> returns, on the write queue.</summary>
    /// <returns>The number of entries that the records delete.</returns>
    public async ValueTask<int> RecordAsync(Func<SliverCatalog, List<LogEntry>> choose, CancellationToken cancellationToken)
    {
        int removed = 0;
        await Queue.RunAsync(
            async () => removed = await AppendNotesAsync(await Index.QueryInOrderAsync(contents => choose(contents.Catalog))),
            cancellationToken);
        return removed;
    }

    /// <summary>
    /// Appends entries to the log with one vectored write, then applies them to the index as one batch. Must run on the write queue.
    /// </summary>
    /// <returns>The number of entries that were deleted.</returns>
    public async ValueTask<int> AppendAsync(List<LogEntry> entries)
    {
        if (entries.Count == 0)
            return 0;
        LogLocation[] locations = await _log.AppendAsync(entries);
        for (int i = 0; i < entries.Count; i++)
        {
            if (entries[i] is { Kind: LogRecordKind.Put } put)
                _unsynced.Enqueue((put.Key, locations[i], put.Former));
        }
        int removed = 0;
        bool isEntered = await Index.ChangeAsync(contents =>
        {
            for (int i = 0; i < entries.Count; i++)
            {
                LogEntry entry = entries[i];
                removed += contents.Apply(entry.Kind, entry.Key, locations[i], entry.Former);
            }
            Commit(contents);
        });
        await RemoveStaleHiddenAsync(entries);
        return isEntered ? removed : entries.Count;
    }

    /// <summary>Commits the open batch, after which the index reflects everything that was appended.</summary>
    public void Commit(IndexContents contents)
    {
        contents.Mark = _log.LastMark ?? contents.Mark;
        contents.Commit(_log.End, _log.DurablePoint);
    }

    /// <summary>Completes when everything that was appended before the call is durable.</summary>
    public Task FlushAsync() => _commit.JoinAsync();

    /// <summary>Stops all writes until the next start, so that nothing is persisted based on reads from a failing disk.</summary>
    /// <param name="log">The log whose files could not be read. The failure is ignored if this log has since been wiped.</param>
    /// <param name="reason">The error.</param>
    public ValueTask FailAsync(SliverLog log, string reason) => Queue.RunAsync(() =>
    {
        if (log == _log && _failure is null)
        {
            _failure = reason;
            log.Broken ??= reason;
            Failed?.Invoke(reason);
        }

        return ValueTask.CompletedTask;
    });

    /// <summary>Deletes an entry whose payload is corrupt. Returns false if it was moved or deleted after it was read.</summary>
    public ValueTask<bool> DeleteCorruptAsync(EntryKey key, LogLocation location) => DropAsync(key, location, async () =>
    {
        try
        {
            await AppendNotesAsync([LogEntry.Note(LogRecordKind.DeleteEntry, key)]);
        }
        catch (StoreUnwritableException)
        {
            Hide(key, location);
        }
    });

    /// <summary>Hides an entry that cannot be read. Returns false if it was moved or deleted after the read.</summary>
    /// <exception cref="StoreUnreachableException">Too many entries are hidden.</exception>
    public ValueTask<bool> HideAsync(EntryKey key, LogLocation location) => DropAsync(key, location, () =>
    {
        Hide(key, location);
        return ValueTask.CompletedTask;
    });

    /// <summary>Makes an entry available again after it was hidden as unreadable.</summary>
    public ValueTask UnhideAsync(EntryKey key) => Queue.RunAsync(() =>
    {
        Hidden.Remove(key);
        return ValueTask.CompletedTask;
    });

    /// <summary>Schedules a rebuild of the index, because a segment has records that are missing from the index.</summary>
    public void ReportWrongIndex(LogSegment segment)
    {
        segment.ContradictsIndex = true;
        MaintenanceDue?.Invoke();
    }

    /// <summary>Rebuilds the index from the log. Writes are blocked during the rebuild.</summary>
    public ValueTask RebuildIndexAsync(CancellationToken cancellationToken) => Queue.RunAsync(async () =>
    {
        await Index.RebuildAsync(cancellationToken);
        foreach (LogSegment segment in _log.Snapshot())
            segment.ContradictsIndex = false;
        await Index.ChangeAsync(contents =>
        {
            Hidden.RemoveStale(contents.Find);
            contents.Persist();
        });
        MaintenanceDue?.Invoke();
    }, cancellationToken);

    /// <summary>Removes all files and starts again under a new identity.</summary>
    public async ValueTask WipeAsync(CancellationToken cancellationToken)
    {
        await _files.WaitAsync(cancellationToken);
        try
        {
            await Queue.RunAsync(WipeInTurnAsync, cancellationToken);
        }
        finally
        {
            _files.Release();
        }
    }

    /// <summary>
    /// Syncs and closes the log and the index. Both record the durable point, so that the next start has nothing to replay.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await Queue.RunAsync(() => ValueTask.CompletedTask);
            await FlushAsync();
            await Queue.RunAsync(async () => await _log.AppendAsync([]));
            await FlushAsync();
            await Queue.RunAsync(PersistIndexAsync);
        }
        catch (Exception ex) when (ex is StorageException or IOException or UnauthorizedAccessException or IndexFailedException)
        {
            // The error can be ignored: only flushed writes are guaranteed to be durable, and the next start brings the index up to date.
        }
        finally
        {
            await Queue.DisposeAsync();
            Index.Dispose();
            _log.Dispose();
        }
    }

    /// <summary>
    /// Saves the index when the store closes. A failure does not start the usual rebuild, which would read the whole disk during shutdown.
    /// </summary>
    private ValueTask PersistIndexAsync()
    {
        Index.ChangeOrThrow(contents =>
        {
            Commit(contents);
            contents.Persist();
        });
        return ValueTask.CompletedTask;
    }

    private async ValueTask<bool> DropAsync(EntryKey key, LogLocation location, Func<ValueTask> drop)
    {
        bool isDropped = false;
        await Queue.RunAsync(async () =>
        {
            if (Hidden.Contains(key) || await Index.QueryInOrderAsync(contents => contents.Find(key) != location))
                return;
            await drop();
            CountDamaged(1);
            isDropped = true;
        });
        return isDropped;
    }

    private void Hide(EntryKey key, LogLocation location)
    {
        if (Hidden.IsFull)
            throw new StoreUnreachableException($"More than {HiddenEntries.Capacity} entries in {_device.Location} cannot be read.");
        Hidden.Add(key, location);
    }

    private async ValueTask RemoveStaleHiddenAsync(List<LogEntry> appended)
    {
        if (Hidden.IsEmpty)
            return;
        await Index.ChangeAsync(contents =>
        {
            if (appended.Exists(static entry => entry.Kind == LogRecordKind.DeleteShard))
                Hidden.RemoveStale(contents.Find);
            foreach (BlobId blob in appended.Select(static entry => entry.Key.Blob).Distinct())
                Hidden.RemoveStale(blob, contents.Find);
        });
    }

    private async ValueTask PutAllAsync(List<PutRequest> requests)
    {
        try
        {
            await AppendForCallerAsync(await Index.QueryInOrderAsync(contents => SelectNew(contents, requests)));
            requests.ForEach(static request => request.SetResult(request.Accepted));
        }
        catch (Exception exception)
        {
            // Keep the writer running, and fail only the puts in this batch.
            requests.ForEach(request => request.SetException(exception));
        }
        _entries.Clear();
    }

    /// <summary>Selects the entries that are not stored yet. Multiple entries from one request become a bundle.</summary>
    private List<LogEntry> SelectNew(IndexContents contents, List<PutRequest> requests)
    {
        _seen.Clear();
        _entries.Clear();
        foreach (PutRequest request in requests)
        {
            int first = _entries.Count;
            bool isNewBlob = request.Puts.Count > 1 && contents.FindBlob(request.Puts[0].Key.Blob).Entries == 0;
            foreach (LogEntry put in request.Puts)
            {
                LogLocation? held = isNewBlob ? null : contents.Find(put.Key);
                if ((held is null || Hidden.Contains(put.Key)) && _seen.Add(put.Key))
                    _entries.Add(put with { Former = held });
            }
            request.Accepted = _entries.Count - first;
            if (request.Accepted > 1)
                LogEntry.Bundle(_entries, first);
        }
        return _entries;
    }

    /// <summary>Appends entries, and records a failure for the statistics.</summary>
    private async ValueTask<int> AppendForCallerAsync(List<LogEntry> entries)
    {
        try
        {
            int removed = await AppendAsync(entries);
            if (entries.Count > 0)
                _refusal = null;
            return removed;
        }
        catch (StoreUnwritableException exception)
        {
            _refusal = exception.Message;
            throw;
        }
    }

    /// <summary>
    /// Appends records that have no payload, such as deletion records. If the disk is too full to record a deletion, this method first
    /// erases some of the data that is being deleted. It then retries the append.
    /// </summary>
    private async ValueTask<int> AppendNotesAsync(List<LogEntry> notes)
    {
        int erased = 0;
        while (true)
        {
            try
            {
                return erased + await AppendForCallerAsync(notes);
            }
            catch (StoreUnwritableException ex) when (ex.InnerException is { } cause && DiskFull.Is(cause))
            {
                int before = erased;
                foreach (LogEntry note in notes.Where(static note => note.Kind == LogRecordKind.DeleteBlob))
                    await Index.ReclaimAsync(async reclaim => erased += await reclaim.EraseBlobAsync(note.Key.Blob));
                foreach (LogEntry note in notes.Where(static note => note.Kind == LogRecordKind.DeleteShard))
                    await Index.ReclaimAsync(async reclaim => erased += await reclaim.EraseFromShardAsync(note.Key));
                if (erased == before)
                    throw;
            }
            await RemoveStaleHiddenAsync(notes);
        }
    }

    /// <summary>Performs one commit for all waiting flushes. It syncs the log, frees deleted data and advances the durable point.</summary>
    private async Task SyncAndSettleAsync()
    {
        await _files.WaitAsync();
        try
        {
            if (_log.Broken is { } reason)
                throw new StoreUnwritableException(_device.Location, reason);
            LogPoint durable = await SyncAsync();
            if (durable != _log.DurablePoint)
                await Queue.RunAsync(() => SettleAsync(durable));
        }
        finally
        {
            _files.Release();
        }
    }

    private async ValueTask<LogPoint> SyncAsync()
    {
        try
        {
            return await _log.SyncAsync();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            string reason = $"syncing failed: {ex.Message}";
            _log.Broken = reason;
            await Queue.RunAsync(RollBackAsync);
            throw new StoreUnwritableException(_device.Location, reason, ex);
        }
    }

    private async ValueTask SettleAsync(LogPoint durable)
    {
        while (_unsynced.TryPeek(out (EntryKey, LogLocation Location, LogLocation?) oldest) && oldest.Location.Record < durable)
            _unsynced.Dequeue();
        bool hasErased = true;
        await Index.ReclaimAsync(async reclaim => hasErased = await reclaim.RunAsync(durable));
        if (hasErased || durable.Segment > _log.DurablePoint.Segment)
            MaintenanceDue?.Invoke();
        _log.SetDurable(durable);
    }

    /// <summary>
    /// Drops everything after the durable point. That data cannot be trusted, because after a failed sync the system may mark pages as
    /// clean although they never reached the disk.
    /// </summary>
    private async ValueTask RollBackAsync()
    {
        await Index.ChangeAsync(contents =>
        {
            foreach ((EntryKey key, LogLocation location, LogLocation? former) in _unsynced)
            {
                if (contents.Find(key) == location)
                    contents.Undo(key, location, former);
            }
            Commit(contents);
            // The log is about to be truncated to a point before the index's position.
            contents.Invalidate();
        });
        _unsynced.Clear();
        try
        {
            _log.CutTo(_log.DurablePoint);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            _log.Broken = $"{_log.Broken} The unsynced tail could not be cut either: {ex.Message}";
        }
    }

    private async ValueTask WipeInTurnAsync()
    {
        // The old log must not be written again, even if a step below fails.
        _log.Broken = "the store is being wiped";
        try
        {
            // Delete the identity file first, so that an interrupted wipe does not look like the old store.
            _device.Delete(LogFormat.IdentityFile);
            foreach (LogSegment segment in _log.Snapshot())
                _log.Remove(segment);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnwritableException(_device.Location, ex.Message, ex);
        }
        Guid storeId = await new StoreIdentity(_device, _options.NewId).ReplaceAsync(_options.NewId());
        Index.Reset(storeId);
        _unsynced.Clear();
        Hidden.RemoveStale(static _ => null);
        _log = new SliverLog(_device, _options, storeId);
        _refusal = null;
        await Index.ChangeAsync(static contents => contents.PersistIfNew());
    }
}
