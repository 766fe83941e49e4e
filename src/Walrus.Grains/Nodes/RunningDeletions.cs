using Walrus.Core.Identifiers;

namespace Walrus.Grains.Nodes;

/// <summary>
/// The blobs that a node is deleting right now. A blob can be registered again meanwhile, and must not be confirmed then. So a deletion
/// is added here before it checks the ledger, and a confirmation looks here between its checks of the ledger and of the store.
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
