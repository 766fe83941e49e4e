using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>Maps the stored entries to their locations. Supports one writer at a time and any number of concurrent readers.</summary>
/// <typeparam name="T">The location of an entry.</typeparam>
internal sealed class EntryIndex<T> where T : notnull
{
    private readonly ConcurrentDictionary<BlobId, Dictionary<uint, T>> _blobs = new();
    private readonly SortedSet<BlobId> _order = [];
    private long _slivers;

    /// <summary>The number of blobs that have at least one entry.</summary>
    public long Blobs => _blobs.Count;

    /// <summary>The number of stored slivers.</summary>
    public long Slivers => Interlocked.Read(ref _slivers);

    public bool TryFind(EntryKey key, [MaybeNullWhen(false)] out T location)
    {
        location = default;
        if (!_blobs.TryGetValue(key.Blob, out Dictionary<uint, T>? entries))
            return false;
        lock (entries)
            return entries.TryGetValue(key.Slot, out location);
    }

    public bool Contains(EntryKey key) => TryFind(key, out _);

    /// <summary>Adds an entry or updates its location.</summary>
    public void Set(EntryKey key, T location)
    {
        if (!_blobs.TryGetValue(key.Blob, out Dictionary<uint, T>? entries))
        {
            _blobs[key.Blob] = entries = [];
            lock (_order)
                _order.Add(key.Blob);
        }
        bool added;
        lock (entries)
        {
            added = !entries.ContainsKey(key.Slot);
            entries[key.Slot] = location;
        }
        if (added && !key.IsMetadata)
            Interlocked.Increment(ref _slivers);
    }

    public bool TryRemove(EntryKey key, [MaybeNullWhen(false)] out T location)
    {
        location = default;
        if (!_blobs.TryGetValue(key.Blob, out Dictionary<uint, T>? entries))
            return false;
        bool empty;
        lock (entries)
        {
            if (!entries.Remove(key.Slot, out location))
                return false;
            empty = entries.Count == 0;
        }
        if (empty)
            Forget(key.Blob);
        if (!key.IsMetadata)
            Interlocked.Decrement(ref _slivers);
        return true;
    }

    /// <summary>Returns a blob's entries, in no particular order.</summary>
    public List<EntryKey> EntriesOf(BlobId blob)
    {
        if (!_blobs.TryGetValue(blob, out Dictionary<uint, T>? entries))
            return [];
        lock (entries)
            return entries.Keys.Select(slot => new EntryKey(blob, slot)).ToList();
    }

    /// <summary>Returns a shard's slivers, in no particular order.</summary>
    public List<EntryKey> EntriesOf(ShardIndex shard)
    {
        List<EntryKey> found = [];
        foreach (BlobId blob in _blobs.Keys)
        {
            foreach (Axis axis in (ReadOnlySpan<Axis>)[Axis.Primary, Axis.Secondary])
            {
                var key = new EntryKey(blob, EntryKey.SlotOf(shard, axis));
                if (Contains(key))
                    found.Add(key);
            }
        }
        return found;
    }

    /// <summary>Returns all entries, in no particular order.</summary>
    public IEnumerable<EntryKey> Entries() => _blobs.Keys.SelectMany(EntriesOf);

    public void Clear()
    {
        lock (_order)
            _order.Clear();
        _blobs.Clear();
        Interlocked.Exchange(ref _slivers, 0);
    }

    /// <summary>Returns one page of blob ids, in order.</summary>
    public List<BlobId> ListBlobs(BlobId? after, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        lock (_order)
        {
            if (_order.Count == 0 || after is { } last && last >= _order.Max)
                return [];
            IEnumerable<BlobId> rest = after is { } begin ? _order.GetViewBetween(begin, _order.Max).SkipWhile(id => id == begin) : _order;
            return rest.Take(limit).ToList();
        }
    }

    /// <summary>Returns a blob's slivers, ordered by shard and axis.</summary>
    public List<SliverKey> ListSlivers(BlobId blob) =>
        EntriesOf(blob).Where(entry => !entry.IsMetadata).OrderBy(entry => entry.Slot).Select(entry => entry.ToSliverKey()).ToList();

    /// <summary>Returns one page of the slivers of one shard and axis, ordered by blob.</summary>
    public List<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        const int blobsAtATime = 1024;
        List<SliverKey> found = [];
        for (List<BlobId> blobs; found.Count < limit && (blobs = ListBlobs(after, blobsAtATime)).Count > 0; after = blobs[^1])
        {
            IEnumerable<SliverKey> held =
                blobs.Select(blob => new SliverKey(blob, shard, axis)).Where(key => Contains(EntryKey.Sliver(key)));
            found.AddRange(held.Take(limit - found.Count));
        }
        return found;
    }

    private void Forget(BlobId blob)
    {
        _blobs.TryRemove(blob, out _);
        lock (_order)
            _order.Remove(blob);
    }
}
