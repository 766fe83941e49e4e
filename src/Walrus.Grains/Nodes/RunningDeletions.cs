using Walrus.Core.Identifiers;

namespace Walrus.Grains.Nodes;

/// <summary>
/// Tracks the blobs that a node is currently deleting. A blob can be registered again during its deletion, and must not be confirmed then.
/// A deletion is therefore added here before it checks the ledger, and a confirmation checks this list after checking the ledger and before
/// checking the store.
/// </summary>
internal sealed class RunningDeletions
{
    private readonly Lock _lock = new();

    // A blob appears once for each deletion.
    private readonly List<BlobId> _blobs = [];

    public bool Contains(BlobId blob)
    {
        lock (_lock)
            return _blobs.Contains(blob);
    }

    public void Add(BlobId blob)
    {
        lock (_lock)
            _blobs.Add(blob);
    }

    public void Remove(BlobId blob)
    {
        lock (_lock)
            _blobs.Remove(blob);
    }
}
