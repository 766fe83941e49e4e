using System.Diagnostics;
using Walrus.Core.Buffers;
using Walrus.Core.Files;
using Walrus.Ledger.Stores;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.States;

/// <summary>
/// Stores the ledger's state in RocksDB. The journal serves as the write-ahead log, so RocksDB's own is disabled, and a reopened store
/// reverts to its last flush. All members are thread-safe, including <see cref="Dispose"/>. Every failure is thrown as a
/// <see cref="StateStoreException"/>.
/// </summary>
internal sealed unsafe class RocksStateStore : IStateStore, IDisposable
{
    /// <summary>
    /// The value of <see cref="UnflushedBytes"/> at which the caller should flush, which is half of a write buffer. RocksDB flushes by
    /// itself only after two buffers have filled, so the caller then controls which states reach the disk.
    /// </summary>
    public static readonly long FlushBytes = Math.Max(MemoryPlan.Current.Cache(16 << 20), 4 << 20);

    private const string StallError = "Result incomplete";
    private const int FailuresPerStall = 2;

    // The same as max_write_buffer_number in the settings.
    private const int WriteBuffers = 3;
    private const int EntryOverheadBytes = 32;
    private const int FirstPageEntries = 16, MaxPageEntries = 4096, MaxPageBytes = 1 << 20;

    private static readonly int CacheBytes = MemoryPlan.Current.Cache(32 << 20);

    private static readonly string Settings =
        "create_if_missing=true;paranoid_checks=true;compression=kNoCompression;allow_fallocate=false;"
        // All files stay open, so that a flood of connections cannot leave a read without a descriptor.
        + "max_open_files=-1;max_file_opening_threads=2;"
        // Indexes and filters are cached in small partitions. Their memory then does not grow with the store.
        + $"block_based_table_factory={{block_cache={CacheBytes};cache_index_and_filter_blocks=true;filter_policy=bloomfilter:10;"
        + "index_type=kTwoLevelIndexSearch;partition_filters=true};"
        + $"allow_concurrent_memtable_write=false;write_buffer_size={2 * FlushBytes};max_write_buffer_number=3;"
        // Flush two buffers together, so that a ledger block that fills a buffer is persisted with the small write that follows it.
        + "min_write_buffer_number_to_merge=2;"
        // Writes are never throttled, and stop only when compactions are far behind. This allows a nearly full disk to be used completely.
        + "level0_slowdown_writes_trigger=256;level0_stop_writes_trigger=256;soft_pending_compaction_bytes_limit=0;"
        + "memtable_prefix_bloom_size_ratio=0.02;memtable_whole_key_filtering=true;"
        + "avoid_flush_during_shutdown=true;wal_recovery_mode=kTolerateCorruptedTailRecords;max_manifest_file_size=4M;"
        + "keep_log_file_num=1;info_log_level=WARN_LEVEL;stats_dump_period_sec=0;write_identity_file=false";

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(10), MaxStall = TimeSpan.FromMinutes(5);

    // RocksDB retries a failed compaction every second.
    private static readonly TimeSpan FailureMemory = TimeSpan.FromSeconds(30);

    private static readonly string[] PassingErrors =
        ["No space left", "Disk quota exceeded", StallError, "Compaction too large", "Shutdown in progress"];

    private readonly string _folder;
    private readonly nint _database, _readOptions, _writeOptions;
    private readonly HashSet<nint> _snapshots = [];
    private readonly ManualResetEventSlim _closing = new();
    private readonly Lock _failuresLock = new();
    private (ulong Count, long SeenAt) _failures;
    private int _calls;
    private int _isClosed;

    /// <summary>Opens the store in a folder, or creates an empty one.</summary>
    public RocksStateStore(string folder)
    {
        _folder = folder;
        PrepareFolder();
        nint error = 0, defaults = Rocks.CreateOptions(), options = Rocks.CreateOptions();
        Rocks.ParseOptions(defaults, Settings, options, ref error);
        if (error == 0)
            _database = Rocks.Open(options, folder, ref error);
        Rocks.DestroyOptions(defaults);
        Rocks.DestroyOptions(options);
        Check(error);
        _readOptions = Rocks.CreateReadOptions();
        _writeOptions = Rocks.CreateWriteOptions();
        Rocks.DisableLog(_writeOptions, 1);
        Rocks.SetNoSlowdown(_writeOptions, 1);
    }

    /// <summary>The approximate memory used by the writes since the last <see cref="Flush"/>.</summary>
    public long UnflushedBytes { get; private set; }

    /// <summary>Whether flushes or compactions have failed recently, as they do on a nearly full disk. Poll this regularly.</summary>
    public bool IsBackgroundWorkFailing()
    {
        using Call call = new(this);
        lock (_failuresLock)
        {
            ulong count = CountBackgroundFailures();
            if (count != _failures.Count)
                _failures = (count, Stopwatch.GetTimestamp());
            return count > 0 && Stopwatch.GetElapsedTime(_failures.SeenAt) < FailureMemory;
        }
    }

    public byte[]? Find(ReadOnlySpan<byte> key) => Find(key, _readOptions);

    public IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending) => Scan(first, end, descending, view: null);

    public void Write(IReadOnlyList<StateChange> batch)
    {
        using Call call = new(this);
        nint changes = Rocks.CreateBatch();
        foreach ((byte[] key, byte[]? value, byte[]? end) in batch)
        {
            if (end is not null)
                Rocks.BatchDeleteRange(changes, key, key.Length, end, end.Length);
            else if (value is null)
                Rocks.BatchDelete(changes, key, key.Length);
            else
                Rocks.BatchPut(changes, key, key.Length, value, value.Length);
            UnflushedBytes += EntryOverheadBytes + key.Length + (value?.Length ?? 0);
        }

        try
        {
            if (!TryWrite(changes))
                WriteAfterStall(changes);
        }
        finally
        {
            Rocks.DestroyBatch(changes);
        }
    }

    /// <summary>Makes the current state durable. If that fails in the background, the next write throws.</summary>
    public void Flush(bool wait)
    {
        using Call call = new(this);
        nint error = 0, options = Rocks.CreateFlushOptions();
        Rocks.SetWait(options, wait ? (byte)1 : (byte)0);
        Rocks.SetAllowWriteStall(options, 1);
        Rocks.Flush(_database, options, ref error);
        Rocks.DestroyFlushOptions(options);
        Check(error);
        UnflushedBytes = 0;
    }

    public IStateView OpenView()
    {
        using Call call = new(this);
        nint snapshot = Rocks.CreateSnapshot(_database);
        lock (_snapshots)
            _snapshots.Add(snapshot);
        return new View(this, snapshot);
    }

    /// <summary>Waits for the calls in progress, and discards unflushed changes.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) == 1)
            return;
        _closing.Set();
        SpinWait.SpinUntil(() => Volatile.Read(ref _calls) == 0);
        _closing.Dispose();
        lock (_snapshots)
        {
            foreach (nint snapshot in _snapshots)
                Rocks.ReleaseSnapshot(_database, snapshot);
            _snapshots.Clear();
        }

        Rocks.Close(_database);
        Rocks.DestroyReadOptions(_readOptions);
        Rocks.DestroyWriteOptions(_writeOptions);
    }

    /// <summary>
    /// Returns whether an error indicates corruption. A missing or unreadable file counts as corruption, but a full disk or a missing
    /// permission does not.
    /// </summary>
    private static bool IsDamage(string error)
    {
        if (PassingErrors.Any(passing => error.Contains(passing, StringComparison.Ordinal)))
            return false;
        return !error.StartsWith("IO error", StringComparison.Ordinal)
            || error.Contains("No such file", StringComparison.Ordinal)
            || error.Contains("Input/output", StringComparison.Ordinal);
    }

    /// <summary>Returns false if RocksDB accepts no writes until a flush or a compaction has finished.</summary>
    private bool TryWrite(nint changes)
    {
        nint error = 0;
        Rocks.Write(_database, _writeOptions, changes, ref error);
        try
        {
            Rocks.Check(error);
            return true;
        }
        catch (IndexFailedException exception)
        {
            return exception.Message.StartsWith(StallError, StringComparison.Ordinal)
                ? false
                : throw Failed(exception, IsDamage(exception.Message));
        }
    }

    /// <summary>
    /// Retries a stalled write until a flush or compaction makes room. Unlike RocksDB, it stops if compactions keep failing.
    /// </summary>
    private void WriteAfterStall(nint changes)
    {
        long started = Stopwatch.GetTimestamp();
        ulong tolerated = CountBackgroundFailures() + FailuresPerStall;
        bool isHopeless = false;
        while (!isHopeless && Stopwatch.GetElapsedTime(started) < MaxStall)
        {
            // RocksDB's C interface does not signal the end of a stall, so the write is repeated.
            if (_closing.Wait(RetryPause))
                throw new StateStoreException($"The ledger's store in {_folder} is closed.");
            // This is checked before the attempt, so that a flush that has just finished does not look like a full level 0.
            isHopeless = CountBackgroundFailures() >= tolerated && !IsWaitingForFlush();
            if (TryWrite(changes))
                return;
        }

        throw new StateStoreException(
            $"The ledger's store in {_folder} cannot merge its files, because its disk is nearly full or does not respond. "
            + "Free some space on that disk.");
    }

    private bool IsWaitingForFlush() =>
        Rocks.GetProperty(_database, "rocksdb.num-immutable-mem-table", out ulong count) == 0 && count >= WriteBuffers;

    private ulong CountBackgroundFailures() => Rocks.GetProperty(_database, "rocksdb.background-errors", out ulong count) == 0 ? count : 0;

    private void PrepareFolder()
    {
        try
        {
            DurableFile.CreateFolder(_folder);
            IndexManifest.Verify(_folder);
        }
        catch (Exception ex) when (ex is IndexFailedException or IOException or UnauthorizedAccessException)
        {
            throw Failed(ex, isDamage: ex is IndexFailedException);
        }
    }

    private void Check(nint error)
    {
        try
        {
            Rocks.Check(error);
        }
        catch (IndexFailedException exception)
        {
            throw Failed(exception, IsDamage(exception.Message));
        }
    }

    private StateStoreException Failed(Exception cause, bool isDamage) =>
        new($"The ledger's store in {_folder} {(isDamage ? "is damaged" : "failed")}: {cause.Message.TrimEnd('.')}.", cause)
        {
            NeedsRebuild = isDamage,
        };

    private byte[]? Find(ReadOnlySpan<byte> key, nint options)
    {
        using Call call = new(this);
        nint error = 0;
        nint slice = Rocks.Get(_database, options, key, key.Length, ref error);
        Check(error);
        using IndexValue value = new(slice);
        return slice == 0 ? null : value.Bytes.ToArray();
    }

    /// <summary>Reads pages of increasing size, so that no iterator stays open between calls.</summary>
    private IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending, View? view)
    {
        for (int limit = FirstPageEntries; first.AsSpan().SequenceCompareTo(end) < 0; limit = Math.Min(limit * 4, MaxPageEntries))
        {
            (List<StateEntry> page, bool isLast) = ReadPage(first, end, descending, limit, view);
            foreach (StateEntry entry in page)
                yield return entry;
            if (isLast)
                yield break;
            if (descending)
                end = page[^1].Key;
            else
                first = [.. page[^1].Key, 0];
        }
    }

    private (List<StateEntry> Page, bool IsLast) ReadPage(byte[] first, byte[] end, bool descending, int limit, View? view)
    {
        using Call call = new(this);
        fixed (byte* lower = first, upper = end)
        {
            nint options = view?.CreateReadOptions() ?? Rocks.CreateReadOptions();
            Rocks.SetLowerBound(options, lower, first.Length);
            Rocks.SetUpperBound(options, upper, end.Length);
            // A long scan must not evict the cached blocks that lookups need.
            if (limit == MaxPageEntries)
                Rocks.SetFillCache(options, 0);
            nint iterator = Rocks.CreateIterator(_database, options);
            try
            {
                if (descending)
                    Rocks.SeekToLast(iterator);
                else
                    Rocks.Seek(iterator, first, first.Length);
                return (Collect(iterator, descending, limit), Rocks.IsValid(iterator) == 0);
            }
            finally
            {
                Rocks.DestroyIterator(iterator);
                Rocks.DestroyReadOptions(options);
            }
        }
    }

    private List<StateEntry> Collect(nint iterator, bool descending, int limit)
    {
        List<StateEntry> page = [];
        for (long bytes = 0; page.Count < limit && bytes < MaxPageBytes && Rocks.IsValid(iterator) != 0; bytes += page[^1].Value.Length)
        {
            ReadOnlySpan<byte> key = new(Rocks.Key(iterator, out nint length), (int)length);
            ReadOnlySpan<byte> value = new(Rocks.Value(iterator, out length), (int)length);
            page.Add(new StateEntry(key.ToArray(), value.ToArray()));
            if (descending)
                Rocks.Previous(iterator);
            else
                Rocks.Next(iterator);
        }

        // A failed iterator looks like one that has reached the end, so check for an error.
        nint error = 0;
        Rocks.GetIteratorError(iterator, ref error);
        Check(error);
        return page;
    }

    /// <summary>Keeps the database open during a native call.</summary>
    private readonly ref struct Call
    {
        private readonly RocksStateStore _store;

        public Call(RocksStateStore store)
        {
            _store = store;
            Interlocked.Increment(ref store._calls);
            if (Volatile.Read(ref store._isClosed) == 0)
                return;
            Dispose();
            throw new StateStoreException($"The ledger's store in {store._folder} is closed.");
        }

        public void Dispose() => Interlocked.Decrement(ref _store._calls);
    }

    /// <summary>A read-only snapshot of the store. It must not be disposed during a read.</summary>
    private sealed class View(RocksStateStore store, nint snapshot) : IStateView
    {
        private bool _isDisposed;

        public nint CreateReadOptions()
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            nint options = Rocks.CreateReadOptions();
            Rocks.SetSnapshot(options, snapshot);
            return options;
        }

        public byte[]? Find(ReadOnlySpan<byte> key)
        {
            using Call call = new(store);
            nint options = CreateReadOptions();
            try
            {
                return store.Find(key, options);
            }
            finally
            {
                Rocks.DestroyReadOptions(options);
            }
        }

        public IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending) => store.Scan(first, end, descending, this);

        public void Dispose()
        {
            lock (store._snapshots)
            {
                if (!_isDisposed && store._snapshots.Remove(snapshot))
                    Rocks.ReleaseSnapshot(store._database, snapshot);
                _isDisposed = true;
            }
        }
    }
}
