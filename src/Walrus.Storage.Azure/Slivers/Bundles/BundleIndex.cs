using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// The local cache of a store's contents in Azure. After a crash, it reverts to an earlier consistent state. It is thread-safe. After a
/// failure, it throws <see cref="StoreUnreachableException"/> until it is cleared.
/// </summary>
/// <param name="folder">The folder of the index, or null to keep the index in memory.</param>
internal sealed class BundleIndex(string? folder) : IDisposable
{
    // An index of another version is rebuilt.
    private const byte Version = 1;

    // The first byte of each key identifies the kind of key.
    private const byte State = (byte)'v', Records = (byte)'r', Held = (byte)'b', Ends = (byte)'e', Holes = (byte)'h', Garbage = (byte)'g';

    private readonly Lock _lock = new();
    // Keeps the database open during a flush, which must not block readers. It is taken before the other lock.
    private readonly Lock _flushLock = new();
    private IndexDatabase? _database;
    private IndexTotals _totals = new();
    private volatile IndexHeader _header = new(NewId());
    private volatile string? _failure;
    private long _changes, _persistedChanges;
    private int _failures;

    public IndexHeader Header => _header;

    public string? Folder => folder;

    /// <summary>The reason why the index was moved from its folder into memory, or null if it was not.</summary>
    public string? DiskFailure { get; private set; }

    public bool IsOnDisk => folder is not null && DiskFailure is null;

    public string? Failure => _failure;

    /// <summary>The reason why the index cannot be queried, or null if it can.</summary>
    public string? Obstacle => _failure ?? (_header.ReplayFrom == 0 ? "The index of the slivers in Azure is being rebuilt." : null);

    /// <summary>Whether the index has unpersisted changes that could not be restored from a listing or the ledger after a crash.</summary>
    public bool NeedsPersist => Volatile.Read(ref _persistedChanges) < Volatile.Read(ref _changes);

    private IndexDatabase Database => _database ?? throw new ObjectDisposedException(nameof(AzureBundleStore));

    public static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));

    /// <summary>Opens the existing index. If this returns false, call <see cref="Clear"/>.</summary>
    public bool TryOpen()
    {
        if (!Directory.Exists(folder))
            return false;
        try
        {
            _database = IndexDatabase.Open(folder);
            using IndexValue state = _database.Get([State]);
            if (state.Bytes is not [Version, ..])
                return false;
            BcsReader reader = new(state.Bytes[1..]);
            _header = IndexHeader.Read(ref reader);
            _totals = IndexTotals.Read(ref reader);
            return true;
        }
        catch (IndexFailedException)
        {
            return false;
        }
    }

    /// <summary>
    /// Replaces the index with an empty one that keeps only the stamps. After a second failure, the new index is in memory.
    /// </summary>
    public void Clear()
    {
        using Lock.Scope flushing = _flushLock.EnterScope();
        using Lock.Scope changing = _lock.EnterScope();
        if (_failure is not null && ++_failures > 1)
            DiskFailure ??= _failure;
        _header = new IndexHeader(NewId()) { Stamp = _header.Stamp, NextStamp = _header.NextStamp };
        _totals = new IndexTotals();
        _failure = null;
        Use(() =>
        {
            _database?.Dispose();
            DeleteFolder();
            _database = IsOnDisk ? IndexDatabase.Open(folder!) : IndexDatabase.CreateInMemory();
        });
    }

    public SliverStoreStatistics GetStatistics()
    {
        lock (_lock)
            return _totals.ToStatistics();
    }

    public long Count(uint slot) => Use(() => _totals.Count(slot));

    public BlobRecord Find(BlobId blob) => Use(() =>
    {
        using IndexValue value = Database.Get(Key(Records, blob));
        return BlobRecord.Parse(value.Bytes, _header.Stamp.Store, blob);
    });

    public List<BlobId> ListBlobs(BlobId? after, int limit) => ListBlobs(Held, after, limit);

    public List<BlobId> ListBlobsWithHoles(BlobId? after, int limit) => ListBlobs(Holes, after, limit);

    /// <summary>Lists blobs ordered by end epoch. Blobs without an end epoch come first, with epoch 0.</summary>
    public List<RecordedEnd> ListEnds(RecordedEnd? after, int limit) => List(
        Ends, after is { } last ? EndKey(last.End, last.Blob) : null, limit,
        static key => new RecordedEnd(new Epoch(BinaryPrimitives.ReadUInt32BigEndian(key)), new BlobId(key[sizeof(uint)..])));

    /// <summary>Lists the paths that are pending deletion in Azure.</summary>
    public List<string> ListGarbage(string? after, int limit) =>
        List(Garbage, after is null ? null : GarbageKey(after), limit, static key => Encoding.UTF8.GetString(key));

    public bool IsGarbage(string path) => Use(() =>
    {
        using IndexValue value = Database.Get(GarbageKey(path));
        return !value.Bytes.IsEmpty;
    });

    public void SetGarbage(string path, bool isGarbage) => Use(() =>
    {
        SetFlag(GarbageKey(path), wasSet: !isGarbage, isGarbage);
        Database.Commit();
    });

    public void Update(Func<IndexHeader, IndexHeader> change) => Use(() => Commit(change(_header)));

    /// <summary>Changes the index's id to signal that entries may be lost, which makes the node check all its blobs.</summary>
    public void RecordUnreportedLoss() => Update(static header => header with { Id = NewId() });

    /// <summary>Adds bundles of one blob.</summary>
    public void Add(IReadOnlyList<Bundle> bundles) => Use(() =>
    {
        BundleName last = bundles[^1].Name;
        BlobRecord before = Find(last.Blob);
        Write(last.Blob, before, before.With(bundles));
        Commit(_header with { Newest = last });
    });

    /// <summary>Replaces a bundle with its copy. Entries that were deleted during the copying stay deleted.</summary>
    public void Replace(BundleName old, Bundle copy) => Use(() =>
    {
        BlobRecord before = Find(old.Blob);
        HashSet<uint> held = [.. before.Find(old)?.Slots ?? []];
        Write(old.Blob, before, before.Without(static _ => true, old).With([copy.Without(slot => !held.Contains(slot))]));
        Commit(_header with { Newest = copy.Name });
    });

    /// <summary>Restores a bundle that was marked as garbage. Its parts have been verified, so they replace other copies.</summary>
    public void Recover(Bundle bundle) => Use(() =>
    {
        BlobRecord before = Find(bundle.Name.Blob);
        HashSet<uint> slots = [.. bundle.Slots];
        BlobRecord others = before with { Bundles = Array.FindAll(before.Bundles, other => other.Name != bundle.Name) };
        SetFlag(GarbageKey(bundle.Name.Path), wasSet: true, isSet: false);
        Write(bundle.Name.Blob, before, others.Without(slots.Contains).With([bundle]));
        Commit(_header);
    });

    /// <summary>Removes entries from a blob's record, and returns the number of removed entries.</summary>
    /// <param name="remove">A function that returns the record without the entries.</param>
    /// <param name="isLoss">Whether the node is still required to store the entries.</param>
    public int Remove(BlobId blob, Func<BlobRecord, BlobRecord> remove, bool isLoss = false) => Use(() =>
    {
        BlobRecord before = Find(blob), after = remove(before);
        int removed = before.Slots.Count() - after.Slots.Count();
        if (removed == 0 && before.End == after.End)
            return 0;
        Write(blob, before, after);
        Commit(isLoss ? _header with { Losses = _header.Losses + 1 } : _header);
        _changes++;
        return removed;
    });

    /// <summary>
    /// Sets a blob's end epoch. The first value for a blob is not synced, so that uploads stay cheap. If a crash loses that value,
    /// <see cref="ListEnds"/> lists the blob, and its end epoch is checked again.
    /// </summary>
    public void SetEnd(BlobId blob, Epoch end) => Use(() =>
    {
        BlobRecord before = Find(blob);
        Write(blob, before, before with { End = end });
        Database.Commit();
        if (before.End != default && before.End != end)
            _changes++;
    });

    public void Persist()
    {
        lock (_flushLock)
        {
            long changes = Use(() => _changes);
            Guard(() =>
            {
                Database.Persist(wait: true);
                return true;
            });
            Volatile.Write(ref _persistedChanges, changes);
        }
    }

    /// <summary>Closes the index. RocksDB persists any remaining changes when it closes.</summary>
    public void Dispose()
    {
        using Lock.Scope flushing = _flushLock.EnterScope();
        using Lock.Scope changing = _lock.EnterScope();
        _database?.Dispose();
    }

    private void DeleteFolder()
    {
        try
        {
            if (Directory.Exists(folder))
                Directory.Delete(folder, recursive: true);
        }
        catch (Exception ex) when (!IsOnDisk && ex is IOException or UnauthorizedAccessException)
        {
            // The disk failure has already been reported, and the next stamp invalidates any files that remain.
        }
    }

    /// <summary>Adds a record and the keys that depend on it to the open batch.</summary>
    private void Write(BlobId blob, BlobRecord before, BlobRecord after)
    {
        foreach (Bundle emptied in after.Bundles.Where(static bundle => bundle.Parts is []))
            SetFlag(GarbageKey(emptied.Name.Path), wasSet: false, isSet: true);
        after = after with { Bundles = Array.FindAll(after.Bundles, static bundle => bundle.Parts is not []) };

        if (after.IsEmpty)
            Database.Delete(Key(Records, blob));
        else
            Database.Put(Key(Records, blob), after.ToBytes());
        SetFlag(Key(Held, blob), before.Bundles is not [], after.Bundles is not []);
        SetFlag(Key(Holes, blob), before.HasHoles, after.HasHoles);
        SetFlag(EndKey(before.End, blob), wasSet: !before.IsEmpty, isSet: false);
        SetFlag(EndKey(after.End, blob), wasSet: false, isSet: !after.IsEmpty);
        _totals.Add(before, sign: -1);
        _totals.Add(after, sign: 1);
    }

    private void SetFlag(byte[] key, bool wasSet, bool isSet)
    {
        if (isSet && !wasSet)
            Database.Put(key, [1]);
        else if (wasSet && !isSet)
            Database.Delete(key);
    }

    private void Commit(IndexHeader header)
    {
        BcsWriter state = new();
        state.U8(Version);
        header.Write(state);
        _totals.Write(state);
        Database.Put([State], state.Written.Span);
        Database.Commit();
        _header = header;
    }

    private List<BlobId> ListBlobs(byte kind, BlobId? after, int limit) =>
        List(kind, after is { } last ? Key(kind, last) : null, limit, static key => new BlobId(key));

    private List<T> List<T>(byte kind, byte[]? after, int limit, Func<ReadOnlySpan<byte>, T> read)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        byte[] start = after is null ? [kind] : [.. after, 0];
        List<T> page = [];
        Use(() => Database.Walk([kind], start, (key, _) =>
        {
            page.Add(read(key[1..]));
            return page.Count < limit;
        }));
        return page;
    }

    private void Use(Action work) => Use(() =>
    {
        work();
        return true;
    });

    private T Use<T>(Func<T> work)
    {
        lock (_lock)
            return Guard(work);
    }

    private T Guard<T>(Func<T> work)
    {
        try
        {
            return _failure is { } failure ? throw new StoreUnreachableException(failure) : work();
        }
        catch (Exception ex) when (ex is IndexFailedException or IOException or UnauthorizedAccessException)
        {
            _failure = $"The index in {folder ?? "memory"} cannot be used: {ex.Message.TrimEnd('.')}.";
            throw new StoreUnreachableException(_failure, ex);
        }
    }

    private static byte[] Key(byte kind, BlobId blob) => [kind, .. blob.Bytes.ToArray()];

    private static byte[] GarbageKey(string path) => [Garbage, .. Encoding.UTF8.GetBytes(path)];

    private static byte[] EndKey(Epoch end, BlobId blob)
    {
        byte[] key = [Ends, 0, 0, 0, 0, .. blob.Bytes.ToArray()];
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(1), end.Value);
        return key;
    }
}
