using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Converts the blobs that differ from their bucket's encoding, after a change or a fallback. It keeps no position: the blobs that are left
/// are a range of one index.
/// </summary>
internal sealed class BucketConverter(
    CatalogDatabase catalog, StoreBudget budget, BlobSizes sizes, ExtentMover mover, ColumnStores columns, MoveWriter writer)
{
    private const int MaxBlobs = 64;

    public async Task<IEnumerable<long>> FindBusyBucketsAsync()
    {
        BucketEncodings encodings = await catalog.QueryAsync(BucketEncodings.ReadAsync);
        List<SpaceRow> groups = await catalog.QueryAsync(SpaceTable.ListSpaceAsync);
        return groups.Where(group => group.NeedsConversionTo(encodings[group.Bucket])).Select(static group => group.Bucket);
    }

    /// <summary>Converts about one blob's worth of bytes, and returns the number of files that moved.</summary>
    public async Task<int> ConvertAsync(long bucket, CancellationToken cancellationToken)
    {
        BucketEncoding wanted = (await catalog.QueryAsync(BucketEncodings.ReadAsync))[bucket];
        List<MovableBlob> blobs = await catalog.ReadAsync(db => db.ListUnconvertedAsync(bucket, wanted, MaxBlobs));
        if (blobs is [] || await columns.FindObstacleAsync(wanted, cancellationToken) is not null)
            return 0;

        await budget.MeasureAsync();
        StorePlan plan = await PlanAsync(blobs, wanted, cancellationToken);
        Demand demand = budget.DemandOfFiles(blobs[0].Live, plan with { Grows = true });
        long bytes = blobs[0].Live;
        List<long> batch = [blobs[0].Id];
        foreach (MovableBlob blob in blobs.Skip(1))
        {
            bytes += blob.Live;
            demand = demand.Plus(budget.DemandOfFiles(blob.Live, plan));
            if (bytes > sizes.ExtentBytes(wanted) || !budget.Fits(demand))
                break;
            batch.Add(blob.Id);
        }

        return await mover.EmptyAsync([.. batch], plan, cancellationToken);
    }

    /// <summary>Plans a conversion, and frees space for its first blob. Throws if that blob still does not fit.</summary>
    private async Task<StorePlan> PlanAsync(List<MovableBlob> blobs, BucketEncoding wanted, CancellationToken cancellationToken)
    {
        StorePlan plan = new(StorePurpose.Conversion, wanted) { Grows = true };
        await writer.MakeRoomAsync(budget.DemandOfFiles(blobs[0].Live, plan), cancellationToken);

        bool isHeld = await catalog.QueryAsync(db => db.IsAnyHeldAsync([.. blobs.Select(static blob => blob.Id)]));

        // A conversion increases the used space if it targets a stronger encoding, or if a backup still needs the old blobs. It must
        // then leave room for uploads. Other conversions may use the maintenance reserve.
        plan = plan with { Grows = isHeld || blobs.Exists(blob => blob.Encoding.IsWeakerThan(wanted)) };
        string remedy = isHeld ? "Release the hold of a backup, which keeps the old blobs" : "Delete objects";
        return budget.FindShortage(budget.DemandOfFiles(blobs[0].Live, plan)) is { } shortage
            ? throw S3Exception.QuotaExceeded($"The conversion waits for {shortage}. {remedy}, or add that much.")
            : plan;
    }
}
