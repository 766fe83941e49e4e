using System.Runtime.InteropServices;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// Thread-safe queries over the index. An entry has either its own key or a row in its blob's value. Rewriting turns keys into rows but
/// never the reverse, so reading the keys first cannot miss an entry that moves concurrently.
/// </summary>
internal sealed class SliverCatalog(IndexDatabase database)
{
    /// <summary>Returns the location of an entry, or null if it is not stored.</summary>
    public LogLocation? Find(EntryKey key)
    {
        if (FindSingle(key) is { } single)
            return single;
        using IndexValue value = database.Get(IndexLayout.Rows(key.Blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return IndexRow.Find(IndexRow.Read(value.Bytes), key.Slot);
    }

    /// <summary>Returns the location of an entry that is stored in its own record rather than in a bundle.</summary>
    public LogLocation? FindSingle(EntryKey key)
    {
        using IndexValue value = database.Get(IndexLayout.Entry(key, stackalloc byte[IndexLayout.KeyLengthMax]));
        return value.Bytes.IsEmpty ? null : IndexValues.ReadLocation(value.Bytes);
    }

    /// <summary>Returns a blob's bundled entries, ordered by slot.</summary>
    public IndexRow[] RowsOf(BlobId blob)
    {
        using IndexValue value = database.Get(IndexLayout.Rows(blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return IndexRow.Read(value.Bytes).ToArray();
    }

    /// <summary>Returns the entry count and end epoch of a blob.</summary>
    public IndexedBlob FindBlob(BlobId blob)
    {
        using IndexValue value = database.Get(IndexLayout.Blob(blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return value.Bytes.IsEmpty ? default : IndexValues.ReadBlob(value.Bytes);
    }

    /// <summary>Returns one page of blob ids, in order.</summary>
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

    /// <summary>Returns a blob's entries ordered by slot, with the metadata last.</summary>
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

    /// <summary>Works like <see cref="EntriesOf"/>, but saves the scan in the usual case that all entries are in bundles.</summary>
    public List<IndexRow> ListEntries(BlobId blob)
    {
        IndexRow[] bundled = RowsOf(blob);
        return bundled.Length == FindBlob(blob).Entries ? [.. bundled] : EntriesOf(blob);
    }

    /// <summary>Returns a blob's slivers, ordered by shard and axis.</summary>
    public List<SliverKey> ListSlivers(BlobId blob)
    {
        List<IndexRow> rows = ListEntries(blob);
        if (rows is [.., { Slot: EntryKey.MetadataSlot }])
            rows.RemoveAt(rows.Count - 1);
        return rows.ConvertAll(row => new EntryKey(blob, row.Slot).ToSliverKey());
    }

    /// <summary>Returns whether any sliver of a shard is stored.</summary>
    public bool HoldsShard(ShardIndex shard) =>
        ListSlivers(shard, Axis.Primary, null, 1).Count > 0 || ListSlivers(shard, Axis.Secondary, null, 1).Count > 0;

    /// <summary>Returns one page of the slivers of one shard and axis, ordered by blob.</summary>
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
            // Stop once either the keys or the rows fill the page, because later blobs cannot belong to it.
            return found.Count - singles < limit && (singles < limit || blob.CompareTo(found[singles - 1].Blob) < 0);
        });
        return singles == 0 ? found : [.. found.Distinct().Order().Take(limit)];
    }

    /// <summary>Returns whether a log record is still live.</summary>
    public bool IsLive(LogRecordHeader record, LogLocation location) => record.Kind switch
    {
        LogRecordKind.Put => Find(record.Key) == location,
        LogRecordKind.End => FindBlob(record.Key.Blob) is { HasEnd: true } blob && blob.EndRecord == record.Place,
        _ => false,
    };

    /// <inheritdoc cref="IEndIndex.ListEnded"/>
    public List<RecordedEnd> ListEnded(Epoch now, RecordedEnd? after, int limit)
    {
        List<RecordedEnd> found = [];
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        ReadOnlySpan<byte> start = after is { } last ? IndexLayout.Expiry(last.End, last.Blob, space) : IndexLayout.Expiries;
        database.Walk(IndexLayout.Expiries, start, (key, _) =>
        {
            (Epoch end, BlobId blob) = IndexLayout.ReadExpiry(key);
            if (end > now)
                return false;
            if (new RecordedEnd(end, blob) != after)
                found.Add(new RecordedEnd(end, blob));
            return found.Count < limit;
        });
        return found;
    }

    /// <summary>Lists one page of the garbage ranges whose deletion is durable, in the order of their deletion.</summary>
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

    /// <summary>Reads the usage of all segments.</summary>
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

    /// <summary>Reads the history of the index. Returns null if the index is new or was created by an earlier release.</summary>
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

    /// <summary>Reads the log position and totals of the index. Returns null if the index is empty.</summary>
    /// <exception cref="IndexFailedException">The index was invalidated, or has a different version.</exception>
    public IndexState? ReadState()
    {
        using IndexValue value = database.Get(IndexLayout.State);
        if (value.Bytes.Length == IndexValues.StateLength && IndexValues.ReadState(value.Bytes) is { } state)
            return state;
        database.Walk([], [], static (_, _) => throw new IndexFailedException("It was invalidated, or is of another version."));
        return null;
    }
}
