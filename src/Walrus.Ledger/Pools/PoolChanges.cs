using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Pools;

/// <summary>
/// Tracks the pooled blobs that a layer has changed, so that a store does not need to compare whole pools. No rule depends on it.
/// </summary>
internal sealed class PoolChanges(PoolChanges? parent) : ILayer
{
    private Dictionary<(ObjectId Pool, BlobId Id), PooledBlob?>? _changes;

    /// <summary>
    /// A callback for each change that is committed to the bottom layer. The bottom layer itself does not record changes.
    /// </summary>
    public Action<ObjectId, BlobId, PooledBlob?>? Committed { get; set; }

    /// <summary>Records a change. A null blob means that the blob was removed.</summary>
    public void Add(ObjectId pool, BlobId id, PooledBlob? blob)
    {
        if (parent is null)
            Committed?.Invoke(pool, id, blob);
        else
            (_changes ??= [])[(pool, id)] = blob;
    }

    public void Commit()
    {
        if (_changes is null)
            return;
        foreach (((ObjectId pool, BlobId id), PooledBlob? blob) in _changes)
            parent!.Add(pool, id, blob);
        Clear();
    }

    public void Clear() => _changes = null;
}
