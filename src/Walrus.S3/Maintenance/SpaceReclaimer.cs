using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>Frees the space of deleted objects at once when the network is full, instead of half an hour later.</summary>
internal sealed class SpaceReclaimer(CatalogDatabase catalog, CatalogSnapshots snapshots, BlobMaintenance maintenance) : ISpaceReclaimer
{
    public async Task<bool> ReclaimAsync(bool forSnapshot, CancellationToken cancellationToken)
    {
        await snapshots.RequireCurrentAsync(cancellationToken);
        if (await DeleteAsync())
            return true;

        bool hasReleased = await catalog.QueryAsync(static db => db.FindReleasedBlobsAsync(evenInSnapshot: true, limit: 1)) is [_];
        if (hasReleased && !forSnapshot)
        {
            await snapshots.TakeAsync(cancellationToken);
            if (await DeleteAsync())
                return true;
        }

        // Objects take precedence over superseded snapshots.
        await snapshots.KeepAsync(retention: TimeSpan.Zero, cancellationToken);

        // Blobs are normally deleted only after a snapshot, so a snapshot that waited for space would wait forever.
        return await DeleteAsync() || (forSnapshot && await maintenance.DeleteUnmovedAsync(cancellationToken) > 0);

        async Task<bool> DeleteAsync() => await maintenance.DeleteReleasedAsync(evenInSnapshot: false, cancellationToken) > 0;
    }
}
