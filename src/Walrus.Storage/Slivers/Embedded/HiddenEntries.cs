using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// The entries that could not be read since the store was opened. The store reports them as missing, so that the node repairs them, but
/// they stay in the log and the index until a new copy replaces them. Any thread may read this class, but only the writer changes it.
/// </summary>
internal sealed class HiddenEntries
{
    public const int Capacity = 64 << 10;

    private readonly ConcurrentDictionary<BlobId, Dictionary<uint, LogLocation>> _byBlob = new();
    private int _count;

    public bool IsEmpty => _count == 0;

    public bool IsFull => _count >= Capacity;

    public bool Contains(EntryKey key) => !IsEmpty && _byBlob.GetValueOrDefault(key.Blob)?.ContainsKey(key.Slot) == true;

    public IEnumerable<EntryKey> Of(BlobId blob) =>
        _byBlob.TryGetValue(blob, out Dictionary<uint, LogLocation>? slots) ? slots.Keys.Select(slot => new EntryKey(blob, slot)) : [];

    public void Add(EntryKey key, LogLocation location)
    {
        // Copy the blob's slots before changing them, because readers access them without a lock.
        Dictionary<uint, LogLocation> slots = new(_byBlob.GetValueOrDefault(key.Blob) ?? []) { [key.Slot] = location };
        Replace(key.Blob, slots);
    }

    public void Remove(EntryKey key)
    {
        if (_byBlob.TryGetValue(key.Blob, out Dictionary<uint, LogLocation>? slots))
            Replace(key.Blob, slots.Where(slot => slot.Key != key.Slot).ToDictionary());
    }

    /// <summary>Removes the entries of a blob that have been replaced, moved or deleted.</summary>
    public void RemoveStale(BlobId blob, Func<EntryKey, LogLocation?> find)
    {
        if (_byBlob.TryGetValue(blob, out Dictionary<uint, LogLocation>? slots))
            Replace(blob, slots.Where(slot => find(new EntryKey(blob, slot.Key)) == slot.Value).ToDictionary());
    }

    /// <summary>Removes the replaced, moved or deleted entries of all blobs.</summary>
    public void RemoveStale(Func<EntryKey, LogLocation?> find)
    {
        foreach (BlobId blob in _byBlob.Keys)
            RemoveStale(blob, find);
    }

    private void Replace(BlobId blob, Dictionary<uint, LogLocation> slots)
    {
        int added = slots.Count - (_byBlob.GetValueOrDefault(blob)?.Count ?? 0);
        if (slots.Count == 0)
            _byBlob.TryRemove(blob, out _);
        else
            _byBlob[blob] = slots;
        Interlocked.Add(ref _count, added);
    }
}
