using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Stores the blobs that maintenance creates when it repacks files. If the network is full, it makes room by deleting emptied blobs. If the
/// last catalog snapshot still points to those blobs, it takes a new snapshot first.
/// </summary>
internal sealed class MoveWriter(
    BlobNetwork network, StoreBudget budget, ColumnStores columns, CatalogDatabase catalog, CatalogSnapshots snapshots, CatalogFence fence,
    BlobDeleter deleter) : BlobWriter(network, budget, columns)
{
    public override async Task<bool> ReclaimAsync(CancellationToken cancellationToken)
    {
        await fence.RequireCurrentAsync(cancellationToken);
        if (await deleter.DeleteReleasedAsync(cancellationToken) > 0)
            return true;
        if (Budget.MustSave || await catalog.QueryAsync(DeletableBlobs.HasReleasedBlobAsync))
            await UnlessOutOfRoomAsync(snapshots.TakeIfChangedAsync(cancellationToken));

        // Until its adoption, a snapshot frees nothing, and the network would wrongly seem full.
        await snapshots.WaitForAdoptionAsync(cancellationToken);
        return await snapshots.DeleteUnneededAsync(cancellationToken)
            || await UnlessOutOfRoomAsync(snapshots.ShrinkAsync(cancellationToken));
    }

    private static async Task<bool> UnlessOutOfRoomAsync(Task<bool> snapshot)
    {
        try
        {
            return await snapshot;
        }
        catch (S3Exception ex) when (ex.IsOutOfRoom)
        {
            // The snapshot does not fit, but the caller's blob may be small enough, so continue. If the blob does not fit either, storing
            // it will report the error.
            return false;
        }
    }
}
