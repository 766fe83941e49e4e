using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>Frees the space of deleted objects at once when the network is full, instead of half an hour later.</summary>
internal sealed class SpaceReclaimer(CatalogDatabase catalog, CatalogSnapshots snapshots, BlobMaintenance maintenance) : ISpaceReclaimer
{
    public async Task<bool> ReclaimAsync(bool forSnapshot, CancellationToken cancellationToken)
    {
        await snapshots.RequireCurrentAsync(cancellationToken);
        if (await DeleteAsync(evenInSnapshot: false))
            return true;

        if (forSnapshot)
        {
            // Blobs are normally deleted only after a snapshot, so a snapshot that waited for space would wait forever.
            await snapshots.KeepAsync(retention: TimeSpan.Zero, cancellationToken);
            return await DeleteAsync(evenInSnapshot: false) || await DeleteAsync(evenInSnapshot: true);
        }

        if (await catalog.QueryAsync(static db => db.FindReleasedBlobsAsync(evenInSnapshot: true, limit: 1)) is [])
            return false;
        await snapshots.TakeAsync(cancellationToken);
        return await DeleteAsync(evenInSnapshot: false);

        async Task<bool> DeleteAsync(bool evenInSnapshot) => await maintenance.DeleteReleasedAsync(evenInSnapshot, cancellationToken) > 0;
    }
}
