using Walrus.Core.Buffers;
using Walrus.Core.Files;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Storage.Slivers.Index;

/// <summary>The index cannot be read or written. All its contents derive from the segments, so it can be rebuilt from them.</summary>
internal sealed class IndexFailedException(string message, Exception? inner = null) : Exception(message, inner)
{
    // RocksDB's C interface reports errors only as text.
    private static readonly string[] WriteErrors =
        ["No space left", "not enough space", "quota exceeded", "File too large", "Read-only file system"];

    /// <summary>Whether the disk is full or read-only, in which case the index files are intact.</summary>
    public bool IsUnwritable => WriteErrors.Any(text => Message.Contains(text, StringComparison.OrdinalIgnoreCase));
}

/// <summary>Visits one key and value of a range. Returns false to stop the scan.</summary>
internal delegate bool IndexVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>
/// An ordered map in RocksDB, with the write-ahead log disabled. After a crash, it reverts to an earlier complete batch, and the rest is
/// replayed from the segments. Any thread may read, but only the store's writer may use the batch.
/// </summary>
internal sealed unsafe class IndexDatabase : IDisposable
{
    private static readonly int CacheBytes = MemoryPlan.Current.Cache(64 << 20);
    private static readonly nint WriteBufferBytes = Math.Max(CacheBytes, 16 << 20);

    private static readonly string Settings =
        "create_if_missing=true;paranoid_checks=true;compression=kNoCompression;max_open_files=256;"
        + $"block_based_table_factory={{block_cache={CacheBytes};cache_index_and_filter_blocks=true;filter_policy=bloomfilter:10;"
        // Partition the filters. A large file's whole filter would not fit in a cache shard, and would be read for every lookup.
        + "index_type=kTwoLevelIndexSearch;partition_filters=true};"
        // The segments serve as the write-ahead log, so RocksDB's own log stays empty.
        + "wal_recovery_mode=kTolerateCorruptedTailRecords;"
        // Concurrent memtable writes are not needed, because a store has only one writer.
        + "allow_concurrent_memtable_write=false;write_buffer_size=4M;max_write_buffer_number=2;"
        // Nearly all keys that are looked up before a write are new. A filter detects that faster than a write buffer search.
        + "memtable_prefix_bloom_size_ratio=0.05;memtable_whole_key_filtering=true;"
        // A disk may have room for flushes but not for a compaction. Disable stalls, which would then block writes and flushes forever.
        + "level0_slowdown_writes_trigger=1000000;level0_stop_writes_trigger=1000000;"
        + "soft_pending_compaction_bytes_limit=0;hard_pending_compaction_bytes_limit=0;"
        + "max_manifest_file_size=4M;keep_log_file_num=1;info_log_level=WARN_LEVEL;stats_dump_period_sec=0;write_identity_file=false";

    // All indexes in a process share the cache and write buffers, so memory use is bounded regardless of the number of nodes.
    private static readonly nint SharedOptions = CreateSharedOptions();
    private static readonly nint WriteOptions = CreateWriteOptions();
    private static readonly nint ReadOptions = Rocks.CreateReadOptions();
    private static readonly nint WaitingFlush = CreateFlushOptions(wait: 1), BackgroundFlush = CreateFlushOptions(wait: 0);

    private readonly nint _environment;
    private readonly nint _batch;
    private nint _database;
    private long _reads;

    private IndexDatabase(string path, nint environment, bool isReadOnly = false)
    {
        nint error = 0, options = Rocks.CopyOptions(SharedOptions);
        if (environment != 0)
            Rocks.SetEnvironment(options, environment);
        _database = isReadOnly ? Rocks.OpenForReading(options, path, failsWithLog: 0, ref error) : Rocks.Open(options, path, ref error);
        Rocks.DestroyOptions(options);
        Rocks.Check(error);
        _environment = environment;
        _batch = Rocks.CreateBatch();
    }

    /// <summary>The number of changes in the open batch.</summary>
    public int Pending { get; private set; }

    /// <summary>The number of keys that were looked up or scanned since the database was opened.</summary>
    public long Reads => Interlocked.Read(ref _reads);

    private nint Handle => _database != 0 ? _database : throw new ObjectDisposedException(nameof(EmbeddedSliverStore));

    /// <summary>Opens the index in a folder, or creates one.</summary>
    /// <exception cref="IndexFailedException">The index is damaged, or a disk operation fails.</exception>
    public static IndexDatabase Open(string folder)
    {
        try
        {
            DurableFile.CreateFolder(folder);
            IndexManifest.Verify(folder);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new IndexFailedException(ex.Message, ex);
        }
        return new IndexDatabase(folder, environment: 0);
    }

    /// <summary>Creates an in-memory index, for disks that cannot store one.</summary>
    public static IndexDatabase CreateInMemory() => new("/index", Rocks.CreateMemoryEnvironment());

    /// <summary>Copies the last persisted state of the index in a folder into memory. It writes nothing to the folder.</summary>
    /// <exception cref="IndexFailedException">The index is damaged.</exception>
    public static IndexDatabase CopyToMemory(string folder)
    {
        const int KeysPerBatch = 4096;
        using IndexDatabase source = new(folder, environment: 0, isReadOnly: true);
        IndexDatabase copy = CreateInMemory();
        try
        {
            source.Walk([], [], (key, value) =>
            {
                copy.Put(key, value);
                if (copy.Pending == KeysPerBatch)
                    copy.Commit();
                return true;
            });
            copy.Commit();
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    /// <summary>Returns the value of a key, which the caller must dispose. The value is empty if the key does not exist.</summary>
    public IndexValue Get(scoped ReadOnlySpan<byte> key)
    {
        nint error = 0;
        Interlocked.Increment(ref _reads);
        nint slice = Rocks.Get(Handle, ReadOptions, key, key.Length, ref error);
        Rocks.Check(error);
        return new IndexValue(slice);
    }

    /// <summary>Visits the keys that begin with <paramref name="prefix"/> in order, starting at <paramref name="start"/>.</summary>
    public void Walk(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> start, IndexVisitor visit)
    {
        // Without a bound, RocksDB would step over every deleted key after the range in search of a live one.
        const int boundLength = IndexLayout.KeyLengthMax + 1;
        byte* bound = stackalloc byte[boundLength];
        new Span<byte>(bound, boundLength).Fill(byte.MaxValue);
        prefix.CopyTo(new Span<byte>(bound, boundLength));
        nint error = 0, database = Handle, options = Rocks.CreateReadOptions();
        Rocks.SetUpperBound(options, bound, boundLength);
        nint iterator = Rocks.CreateIterator(database, options);
        try
        {
            for (Rocks.Seek(iterator, start, start.Length); Rocks.IsValid(iterator) != 0; Rocks.Next(iterator))
            {
                Interlocked.Increment(ref _reads);
                var key = new ReadOnlySpan<byte>(Rocks.Key(iterator, out nint length), (int)length);
                if (!visit(key, new ReadOnlySpan<byte>(Rocks.Value(iterator, out length), (int)length)))
                    return;
            }
            Rocks.GetIteratorError(iterator, ref error);
            Rocks.Check(error);
        }
        finally
        {
            Rocks.DestroyIterator(iterator);
            Rocks.DestroyReadOptions(options);
        }
    }

    /// <summary>Sets a key in the open batch.</summary>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Rocks.BatchPut(_batch, key, key.Length, value, value.Length);
        Pending++;
    }

    /// <summary>Deletes a key in the open batch.</summary>
    public void Delete(ReadOnlySpan<byte> key)
    {
        Rocks.BatchDelete(_batch, key, key.Length);
        Pending++;
    }

    /// <summary>Applies the open batch atomically. The changes are visible immediately, and are persisted later.</summary>
    public void Commit()
    {
        nint error = 0;
        Rocks.Write(Handle, WriteOptions, _batch, ref error);
        Rocks.Check(error);
        Rocks.ClearBatch(_batch);
        Pending = 0;
    }

    /// <summary>Persists all committed changes, either synchronously or in the background.</summary>
    public void Persist(bool wait)
    {
        nint error = 0;
        Rocks.Flush(Handle, wait ? WaitingFlush : BackgroundFlush, ref error);
        Rocks.Check(error);
    }

    public void Dispose()
    {
        nint database = Interlocked.Exchange(ref _database, 0);
        if (database == 0)
            return;
        Rocks.DestroyBatch(_batch);
        Rocks.Close(database);
        if (_environment != 0)
            Rocks.DestroyEnvironment(_environment);
    }

    private static nint CreateSharedOptions()
    {
        nint error = 0, defaults = Rocks.CreateOptions(), options = Rocks.CreateOptions();
        Rocks.ParseOptions(defaults, Settings, options, ref error);
        Rocks.DestroyOptions(defaults);
        Rocks.Check(error);
        Rocks.SetWriteBufferManager(options, Rocks.CreateWriteBufferManager(WriteBufferBytes, allowStall: 0));
        return options;
    }

    private static nint CreateFlushOptions(byte wait)
    {
        nint options = Rocks.CreateFlushOptions();
        Rocks.SetWait(options, wait);
        return options;
    }

    private static nint CreateWriteOptions()
    {
        nint options = Rocks.CreateWriteOptions();
        Rocks.DisableLog(options, 1);
        return options;
    }
}

/// <summary>A value in RocksDB's own memory.</summary>
internal readonly unsafe ref struct IndexValue(nint slice)
{
    private readonly nint _slice = slice;

    /// <summary>The bytes of the value, which are valid until it is disposed.</summary>
    public ReadOnlySpan<byte> Bytes { get; } = slice == 0 ? default : new(Rocks.SliceValue(slice, out nint length), (int)length);

    public void Dispose()
    {
        if (_slice != 0)
            Rocks.DestroySlice(_slice);
    }
}
