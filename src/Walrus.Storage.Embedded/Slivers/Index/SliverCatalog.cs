using System.Runtime.InteropServices;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// Answers what is held and where, from the index, for any thread. An entry has a key of its own or a row among those of its blob.
/// Rewriting turns keys into rows and never back, so reading the keys first misses no entry that moves in between.
/// </summary>
internal sealed class SliverCatalog(IndexDatabase database)
{
    /// <summary>The location of an entry; null when it is not held.</summary>
    public LogLocation? Find(EntryKey key)
    {
        if (FindSingle(key) is { } single)
            return single;
        using IndexValue value = database.Get(IndexLayout.Rows(key.Blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return IndexRow.Find(IndexRow.Read(value.Bytes), key.Slot);
    }

    /// <summary>The location of an entry that has a record of its own.</summary>
    public LogLocation? FindSingle(EntryKey key)
    {
        using IndexValue value = database.Get(IndexLayout.Entry(key, stackalloc byte[IndexLayout.KeyLengthMax]));
        return value.Bytes.IsEmpty ? null : IndexValues.ReadLocation(value.Bytes);
    }

    /// <summary>The entries of a blob that lie in bundles, by slot.</summary>
    public IndexRow[] RowsOf(BlobId blob)
    {
        using IndexValue value = database.Get(IndexLayout.Rows(blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return IndexRow.Read(value.Bytes).ToArray();
    }

    /// <summary>The number of entries of a blob, and its end.</summary>
    public IndexedBlob FindBlob(BlobId blob)
    {
        using IndexValue value = database.Get(IndexLayout.Blob(blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return value.Bytes.IsEmpty ? default : IndexValues.ReadBlob(value.Bytes);
    }

    /// <summary>One page of blob ids in order.</summary>
    public List<BlobId> ListBlobs(BlobId? after, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        List<BlobId> found = [];
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        ReadOnlySpan<byte> start = after is { } last ? IndexLayout.Blob(last, space) : IndexLayout.Blobs;
        database.Walk(IndexLayout.Blobs, start, (key, value) =>
        {
            BlobId blob = IndexLayout.ReadBlob(key);
            if (blob != after && IndexValues.ReadBlob(value).Entries > 0)
                found.Add(blob);
            return found.Count < limit;
        });
        return found;
    }

    /// <summary>The entries held of a blob, by slot; metadata last.</summary>
    public List<IndexRow> EntriesOf(BlobId blob)
    {
        List<IndexRow> found = [];
        ReadOnlySpan<byte> prefix = IndexLayout.EntriesOf(blob, stackalloc byte[IndexLayout.KeyLengthMax]);
        database.Walk(prefix, prefix, (key, value) =>
        {
            found.Add(new IndexRow(IndexLayout.ReadEntry(key).Slot, IndexValues.ReadLocation(value)));
            return true;
        });
        if (found.Count == 0)
            return [.. RowsOf(blob)];
        foreach (IndexRow row in RowsOf(blob))
        {
            if (IndexRow.Search(CollectionsMarshal.AsSpan(found), row.Slot) is < 0 and int missing)
                found.Insert(~missing, row);
        }
        return found;
    }

    /// <summary>The slivers held of a blob, by shard and axis.</summary>
    public List<SliverKey> ListSlivers(BlobId blob)
    {
        // Usually all entries lie in bundles. Counting them is cheaper than a walk that finds no others.
        IndexRow[] bundled = RowsOf(blob);
        List<IndexRow> rows = bundled.Length == FindBlob(blob).Entries ? [.. bundled] : EntriesOf(blob);
        if (rows is [.., { Slot: EntryKey.MetadataSlot }])
            rows.RemoveAt(rows.Count - 1);
        return rows.ConvertAll(row => new EntryKey(blob, row.Slot).ToSliverKey());
    }

    /// <summary>Whether any sliver of a shard is held.</summary>
    public bool HoldsShard(ShardIndex shard) =>
        ListSlivers(shard, Axis.Primary, null, 1).Count > 0 || ListSlivers(shard, Axis.Secondary, null, 1).Count > 0;

    /// <summary>One page of the slivers of one shard and axis, by blob.</summary>
    public List<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        List<SliverKey> found = [];
        uint slot = EntryKey.SlotOf(shard, axis);
        ReadOnlySpan<byte> prefix = IndexLayout.OfSlot(slot, stackalloc byte[IndexLayout.KeyLengthMax]);
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        ReadOnlySpan<byte> start = after is { } last ? IndexLayout.InShard(new EntryKey(last, slot), space) : prefix;
        database.Walk(prefix, start, (key, _) =>
        {
            EntryKey entry = IndexLayout.ReadEntry(key);
            if (entry.Blob != after)
                found.Add(entry.ToSliverKey());
            return found.Count < limit;
        });
        if (!BundleTable.HasSlot(database, slot))
            return found;
        int singles = found.Count;
        database.Walk(IndexLayout.AllRows, after is null ? IndexLayout.AllRows : IndexLayout.Rows(after.Value, space), (key, value) =>
        {
            BlobId blob = IndexLayout.ReadBlob(key);
            if (blob != after && IndexRow.Search(IndexRow.Read(value), slot) >= 0)
                found.Add(new SliverKey(blob, shard, axis));
            // Nothing behind a full page of either kind belongs to this page.
            return found.Count - singles < limit && (singles < limit || blob.CompareTo(found[singles - 1].Blob) < 0);
        });
        return singles == 0 ? found : [.. found.Distinct().Order().Take(limit)];
    }

    /// <summary>Whether a record of the log still counts.</summary>
    public bool IsLive(LogRecordHeader record, LogLocation location) => record.Kind switch
    {
        LogRecordKind.Put => Find(record.Key) == location,
        LogRecordKind.End => FindBlob(record.Key.Blob) is { HasEnd: true } blob && blob.EndRecord == record.Place,
        _ => false,
    };

    /// <inheritdoc cref="IEndIndex.ListEnded"/>
    public List<NotedEnd> ListEnded(Epoch now, NotedEnd? after, int limit)
    {
        List<NotedEnd> found = [];
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        ReadOnlySpan<byte> start = after is { } last ? IndexLayout.Expiry(last.End, last.Blob, space) : IndexLayout.Expiries;
        database.Walk(IndexLayout.Expiries, start, (key, _) =>
        {
            (Epoch end, BlobId blob) = IndexLayout.ReadExpiry(key);
            if (end > now)
                return false;
            if (new NotedEnd(end, blob) != after)
                found.Add(new NotedEnd(end, blob));
            return found.Count < limit;
        });
        return found;
    }

    /// <summary>One page of the ranges whose deletion is durable, in the order of their deletion.</summary>
    public List<Garbage> ListGarbage(Garbage after, LogPoint durable, int limit)
    {
        List<Garbage> found = [];
        ReadOnlySpan<byte> start = IndexLayout.Garbage(after.Deletion, after.Range, stackalloc byte[IndexLayout.KeyLengthMax]);
        database.Walk(IndexLayout.AllGarbage, start, (key, value) =>
        {
            Garbage garbage = IndexLayout.ReadGarbage(key, value);
            if (garbage.Deletion >= durable)
                return false;
            if (garbage != after)
                found.Add(garbage);
            return found.Count < limit;
        });
        return found;
    }

    /// <summary>The usage of all segments.</summary>
    public Dictionary<uint, SegmentUse> ReadUses()
    {
        Dictionary<uint, SegmentUse> uses = [];
        database.Walk(IndexLayout.Segments, IndexLayout.Segments, (key, value) =>
        {
            uses.Add(IndexLayout.ReadSegment(key), IndexValues.ReadUse(value));
            return true;
        });
        return uses;
    }

    /// <summary>The history of the index; null if it is new, or an earlier release made it.</summary>
    public IndexHistory? ReadHistory()
    {
        using IndexValue value = database.Get(IndexLayout.History);
        return value.Bytes.IsEmpty ? null : IndexValues.ReadHistory(value.Bytes);
    }

    /// <inheritdoc cref="IndexValues.ReadMark"/>
    public LogMark? ReadMark(LogPoint applied)
    {
        using IndexValue value = database.Get(IndexLayout.Mark);
        return IndexValues.ReadMark(value.Bytes, applied);
    }

    /// <summary>The state of the log that the index belongs to; null when it is empty.</summary>
    /// <exception cref="IndexFailedException">It was invalidated, or is of another version.</exception>
    public IndexState? ReadState()
    {
        using IndexValue value = database.Get(IndexLayout.State);
        if (value.Bytes.Length == IndexValues.StateLength && IndexValues.ReadState(value.Bytes) is { } state)
            return state;
        database.Walk([], [], static (_, _) => throw new IndexFailedException("It was invalidated, or is of another version."));
        return null;
    }
}
