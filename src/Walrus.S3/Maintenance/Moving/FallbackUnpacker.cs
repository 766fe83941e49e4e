using System.Threading.RateLimiting;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Frees a server that has filled up after a restore, by packing the restored files of compact or balanced buckets into full blobs while
/// nodes were down. The remaining files then do not fit, so neither does a snapshot, and without one no conversion frees any space. This
/// takes files back into the database until all fit in their buckets' encodings. It risks nothing, because no snapshot knows their blobs.
/// </summary>
internal sealed class FallbackUnpacker(
    CatalogDatabase catalog, ISqlEngine engine, StoreBudget budget, ColumnStores columns, ContentReader reader, CatalogSnapshots snapshots,
    BlobDeleter deleter, MovePause pause)
{
    /// <summary>Empties and deletes one full blob if that is needed, and returns the number of its files.</summary>
    public async Task<int> UnpackIfStuckAsync(CancellationToken cancellationToken) =>
        await UnpackIfStuckAsync(BucketEncoding.Compact, cancellationToken) is > 0 and var files
            ? files
            : await UnpackIfStuckAsync(BucketEncoding.Balanced, cancellationToken);

    private async Task<int> UnpackIfStuckAsync(BucketEncoding encoding, CancellationToken cancellationToken)
    {
        if (await FindAsync(encoding) == 0 || budget.CanPackAndKeepReserve
            || await columns.FindObstacleAsync(encoding, cancellationToken) is not null
            || await pause.FindCauseAsync(cancellationToken) is not null)
            return 0;

        using RateLimitLease withoutSnapshots = await snapshots.PauseAsync(cancellationToken);
        long blob = await FindAsync(encoding);
        Extent[] files = [.. (await catalog.QueryAsync(db => db.ListExtentsInAsync([blob]))).SelectMany(static owned => owned)];
        byte[]?[] bytes = await reader.TryReadStoredAsync(files, cancellationToken);
        if (bytes.Contains(null))
            throw S3Exception.ServiceUnavailable("The network is full, and a blob could not be read to make room.");

        await catalog.WriteManyAsync(db => db.TakeBackAsync(blob, files.Zip(bytes)), cancellationToken);
        await deleter.DeleteReleasedAsync(cancellationToken);
        await budget.MeasureAsync();
        return files.Length;
    }

    private Task<long> FindAsync(BucketEncoding encoding) => catalog.ReadAsync(db => db.FindUnsavedFallbackAsync(engine, encoding));
}
