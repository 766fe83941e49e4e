using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Nodes;

/// <summary>
/// Tracks the blobs that a node is currently deleting. A blob can be registered again during its deletion, and must not be confirmed then.
/// To ensure this, a deletion adds its blob here before it checks the ledger. A confirmation checks the ledger first, then this list, and
/// then the store.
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
