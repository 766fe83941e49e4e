using Walrus.Core.Identifiers;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.State;

/// <summary>
/// Tracks which blobs may have objects that expire in an epoch, so that the epoch change can find them without a scan. Entries are only
/// hints. Duplicates, and entries for blobs that have since been extended or deleted, are harmless.
/// </summary>
internal sealed class ExpiryQueue(ExpiryQueue? parent = null) : ILayer
{
    // Only the bottom layer has many entries, so it groups them by epoch. Upper layers keep a list until they are committed.
    private readonly SortedDictionary<Epoch, List<BlobId>> _byEnd = [];
    private readonly List<(Epoch End, BlobId Blob)> _added = [];

    /// <summary>
    /// The store's exact index of each blob's earliest end epoch. If it is set, the bottom layer uses it instead of the queue.
    /// </summary>
    public SortedKeys<(Epoch End, BlobId Blob)>? Index { get; set; }

    public void Add(Epoch end, BlobId blob)
    {
        if (Index is not null)
            return;
        if (parent is not null)
        {
            _added.Add((end, blob));
            return;
        }

        if (!_byEnd.TryGetValue(end, out List<BlobId>? blobs))
            _byEnd.Add(end, blobs = []);
        blobs.Add(blob);
    }

    /// <summary>Returns the blobs with an object that expires in or before <paramref name="epoch"/>, in ascending order.</summary>
    public SortedSet<BlobId> Due(Epoch epoch)
    {
        if (Index is not null)
            return [.. Index.Between(default, (epoch, KeyFormats.BlobId.Last)).Select(static entry => entry.Blob)];
        SortedSet<BlobId> due = parent?.Due(epoch)
            ?? [.. _byEnd.TakeWhile(entry => entry.Key <= epoch).SelectMany(static entry => entry.Value)];
        due.UnionWith(_added.Where(entry => entry.End <= epoch).Select(static entry => entry.Blob));
        return due;
    }

    public void Commit()
    {
        foreach ((Epoch end, BlobId blob) in _added)
            parent!.Add(end, blob);
        Clear();
    }

    /// <summary>Discards the entries that were added to this layer.</summary>
    public void Clear() => _added.Clear();

    /// <summary>Removes the entries that expired in or before <paramref name="epoch"/>.</summary>
    public void Drop(Epoch epoch)
    {
        _added.RemoveAll(entry => entry.End <= epoch);
        foreach (Epoch end in _byEnd.Keys.TakeWhile(end => end <= epoch).ToList())
            _byEnd.Remove(end);
    }
}
