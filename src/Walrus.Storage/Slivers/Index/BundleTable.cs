using System.Runtime.InteropServices;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>An entry of a blob and its location. The index stores this struct in its in-memory layout.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct IndexRow(uint Slot, LogLocation Location)
{
    /// <summary>Interprets an index value as rows.</summary>
    public static ReadOnlySpan<IndexRow> Read(ReadOnlySpan<byte> value) => MemoryMarshal.Cast<byte, IndexRow>(value);

    /// <summary>Returns the index of a slot in sorted rows, or the bitwise complement of its insertion point.</summary>
    public static int Search(ReadOnlySpan<IndexRow> rows, uint slot) => rows.BinarySearch(new BySlot(slot));

    /// <summary>The location of a slot in sorted rows.</summary>
    public static LogLocation? Find(ReadOnlySpan<IndexRow> rows, uint slot) =>
        Search(rows, slot) is >= 0 and int at ? rows[at].Location : null;

    /// <summary>The ranges that all rows of a blob occupy, with the headers of their bundles. Adjacent ranges are merged.</summary>
    public static List<Garbage> ToGarbage(BlobId blob, List<IndexRow> rows, LogPoint deletion)
    {
        List<LogLocation> locations = rows.ConvertAll(static row => row.Location);
        IEnumerable<LogRange> headers = from location in locations where location.IsPart select location.BundleHeader;
        IEnumerable<LogRange> ranges = locations.Select(static location => location.Range).Concat(headers.Distinct());
        return LogRange.Merge(ranges).ConvertAll(range => new Garbage(deletion, range)
        {
            Blob = blob,
            Bundle = locations.Find(location => location.Record == range.Start).Bundle,
        });
    }

    private readonly struct BySlot(uint slot) : IComparable<IndexRow>
    {
        public int CompareTo(IndexRow other) => slot.CompareTo(other.Slot);
    }
}

/// <summary>
/// The writer's view of the entries that are stored in bundles. Each blob has one index value of sorted rows, regardless of its number of
/// slivers. There is no key by shard, so a row count per slot is used to detect absent shards without a scan.
/// </summary>
internal sealed class BundleTable(IndexDatabase database)
{
    // The blobs that the open batch changes.
    private readonly Dictionary<BlobId, List<IndexRow>> _open = [];
    private readonly Dictionary<uint, uint> _counts = ReadCounts(database);

    /// <summary>The number of rows that the open batch holds in memory.</summary>
    public int Pending { get; private set; }

    /// <summary>Returns whether any blob had a row for this slot at the last commit. Thread-safe.</summary>
    public static bool HasSlot(IndexDatabase database, uint slot)
    {
        using IndexValue value = database.Get(IndexLayout.SlotCounts);
        ReadOnlySpan<uint> numbers = MemoryMarshal.Cast<byte, uint>(value.Bytes);
        return numbers[..(numbers.Length / 2)].Contains(slot);
    }

    /// <summary>Finds the location of an entry, taking the open batch into account.</summary>
    public LogLocation? Find(EntryKey key)
    {
        if (_open.TryGetValue(key.Blob, out List<IndexRow>? rows))
            return IndexRow.Find(CollectionsMarshal.AsSpan(rows), key.Slot);
        using IndexValue value = database.Get(IndexLayout.Rows(key.Blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        return IndexRow.Find(IndexRow.Read(value.Bytes), key.Slot);
    }

    /// <summary>Adds an entry that is not yet in the table.</summary>
    /// <returns>Whether the entry is the first of its bundle.</returns>
    public bool Add(EntryKey key, LogLocation location)
    {
        List<IndexRow> rows = Open(key.Blob);
        bool isFirst = !HasBundle(rows, location);
        rows.Insert(~IndexRow.Search(CollectionsMarshal.AsSpan(rows), key.Slot), new IndexRow(key.Slot, location));
        CollectionsMarshal.GetValueRefOrAddDefault(_counts, key.Slot, out _)++;
        Pending++;
        return isFirst;
    }

    /// <summary>Removes the entry that is stored at this location.</summary>
    /// <returns>Whether the entry was the last of its bundle.</returns>
    public bool Remove(EntryKey key, LogLocation location)
    {
        List<IndexRow> rows = Open(key.Blob);
        rows.RemoveAt(IndexRow.Search(CollectionsMarshal.AsSpan(rows), key.Slot));
        if (--_counts[key.Slot] == 0)
            _counts.Remove(key.Slot);
        return !HasBundle(rows, location);
    }

    /// <summary>Moves the changes into the database's open batch, which the caller commits next.</summary>
    public void WriteChanges()
    {
        if (_open.Count == 0)
            return;
        Span<byte> space = stackalloc byte[IndexLayout.KeyLengthMax];
        foreach ((BlobId blob, List<IndexRow> rows) in _open)
        {
            if (rows.Count == 0)
                database.Delete(IndexLayout.Rows(blob, space));
            else
                database.Put(IndexLayout.Rows(blob, space), MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(rows)));
        }
        uint[] numbers = new uint[2 * _counts.Count];
        _counts.Keys.CopyTo(numbers, 0);
        _counts.Values.CopyTo(numbers, _counts.Count);
        database.Put(IndexLayout.SlotCounts, MemoryMarshal.AsBytes(numbers.AsSpan()));
        _open.Clear();
        Pending = 0;
    }

    private static Dictionary<uint, uint> ReadCounts(IndexDatabase database)
    {
        using IndexValue value = database.Get(IndexLayout.SlotCounts);
        ReadOnlySpan<uint> numbers = MemoryMarshal.Cast<byte, uint>(value.Bytes);
        Dictionary<uint, uint> counts = [];
        for (int i = 0, slots = numbers.Length / 2; i < slots; i++)
            counts.Add(numbers[i], numbers[slots + i]);
        return counts;
    }

    private static bool HasBundle(List<IndexRow> rows, LogLocation location)
    {
        foreach (IndexRow row in rows)
        {
            if (row.Location.Bundle == location.Bundle && row.Location.Segment == location.Segment)
                return true;
        }
        return false;
    }

    private List<IndexRow> Open(BlobId blob)
    {
        if (_open.TryGetValue(blob, out List<IndexRow>? rows))
            return rows;
        using IndexValue value = database.Get(IndexLayout.Rows(blob, stackalloc byte[IndexLayout.KeyLengthMax]));
        _open[blob] = rows = [.. IndexRow.Read(value.Bytes)];
        Pending += rows.Count;
        return rows;
    }
}
