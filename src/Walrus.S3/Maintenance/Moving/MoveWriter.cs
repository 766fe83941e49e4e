using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>Stores the blobs that files move to. When the network is full, it takes a snapshot so that more blobs can be deleted.</summary>
internal sealed class MoveWriter(
    BlobNetwork network, StoreBudget budget, CompactStores compact, CatalogDatabase catalog, CatalogSnapshots snapshots,
    BlobDeleter deleter) : BlobWriter(network, budget, compact)
{
    public override async Task<bool> ReclaimAsync(CancellationToken cancellationToken)
    {
        await snapshots.RequireCurrentAsync(cancellationToken);
        if (await deleter.DeleteReleasedAsync(evenInSnapshot: false, cancellationToken) > 0)
            return true;

        if (await catalog.QueryAsync(static db => db.FindReleasedBlobsAsync(evenInSnapshot: true, limit: 1)) is [_])
            await snapshots.TakeAsync(cancellationToken);
        return await snapshots.DeleteUnneededAsync(cancellationToken);
    }
}
