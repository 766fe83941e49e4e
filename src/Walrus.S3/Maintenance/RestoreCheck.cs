using Walrus.Core.Identifiers;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Finds the blobs that a restored snapshot references but the network no longer has. They have expired, or were deleted to free space when
/// no newer snapshot could be stored.
/// </summary>
internal sealed class RestoreCheck(CatalogDatabase catalog, BlobAccount account, BlobMaintenance maintenance, S3Health health)
{
    private const int PageSize = 1000;

    /// <summary>Marks the missing blobs as lost, so that <c>/health</c> reports them, and returns their number.</summary>
    public async Task<long> CountLostBlobsAsync(CancellationToken cancellationToken)
    {
        await account.CatchUpAsync(cancellationToken);
        (long lost, long after) = (0, 0);
        while (await catalog.QueryAsync(db => db.ScanBlobsAsync(after, PageSize)) is [.., var last] rows)
        {
            ObjectId[] missing = [.. from row in rows where row.Live > 0 && !account.IsCertified(row.Blob) select row.Object];
            if (missing.Length > 0)
                await maintenance.CopyFromLedgerAsync(missing, cancellationToken);
            (lost, after) = (lost + missing.Length, last.Id);
        }

        if (lost > 0)
            await health.MeasureAsync();
        return lost;
    }
}
