using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>Stores the blobs that files move to. When the network is full, it takes a snapshot so that more blobs can be deleted.</summary>
internal sealed class MoveWriter(
    BlobNetwork network, StoreBudget budget, CompactStores compact, CatalogDatabase catalog, CatalogSnapshots snapshots,
    BlobDeleter deleter) : BlobWriter(network, budget, compact)
{
    public override async Task<bool> ReclaimAsync(CancellationToken cancellationToken)
    {
        await snapshots.RequireCurrentAsync(cancellationToken);
        if (await deleter.DeleteReleasedAsync(cancellationToken) > 0)
            return true;
        if (Budget.MustSave || await catalog.QueryAsync(DeletableBlobs.HasReleasedBlobAsync))
            await UnlessOutOfRoomAsync(snapshots.TakeIfChangedAsync(cancellationToken));
        return await snapshots.DeleteUnneededAsync(cancellationToken)
            || await UnlessOutOfRoomAsync(snapshots.ShrinkAsync(cancellationToken));
    }

    private static async Task<bool> UnlessOutOfRoomAsync(Task<bool> snapshot)
    {
        try
        {
            return await snapshot;
        }
        catch (S3Exception refusal) when (refusal.IsOutOfRoom)
        {
            // Ignore the refusal, because the caller's write may be smaller than the snapshot. If that write does not fit either, it fails
            // with its own error.
            return false;
        }
    }
}
