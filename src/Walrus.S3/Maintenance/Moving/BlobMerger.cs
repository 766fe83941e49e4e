using System.Threading.RateLimiting;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Merges small blobs, each of which is charged for its metadata. Maintenance does this in the background, and an upload does it at once
/// when space is short.
/// </summary>
internal sealed class BlobMerger(
    CatalogDatabase catalog, StoreBudget budget, BlobSizes sizes, ExtentMover mover, ColumnStores columns, MoveWriter writer,
    NetworkClock clock)
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public async Task<List<long>> FindBusyBucketsAsync(CancellationToken cancellationToken)
    {
        List<long> busy = [];
        foreach (SpaceRow group in await ListGroupsAsync(cancellationToken))
        {
            if (await IsDueAsync(group, IsSpaceShort(group.Encoding)))
                busy.Add(group.Bucket);
        }

        return busy;
    }

    /// <summary>Merges one batch of a bucket's blobs in each encoding, and returns the number of files that moved.</summary>
    public async Task<int> MergeAsync(long bucket, CancellationToken cancellationToken)
    {
        int moved = 0;
        foreach (SpaceRow group in (await ListGroupsAsync(cancellationToken)).Where(group => group.Bucket == bucket))
        {
            using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
            moved += await MergeBatchAsync(group, IsSpaceShort(group.Encoding), cancellationToken);
        }

        return moved;
    }

    /// <summary>Merges one batch of blobs from any bucket to free space for a waiting upload. Returns the number of files moved.</summary>
    public async Task<int> MergeNowAsync(CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        foreach (SpaceRow group in await ListGroupsAsync(cancellationToken))
        {
            if (await MergeBatchAsync(group, isUrgent: true, cancellationToken) is > 0 and var moved)
                return moved;
        }

        return 0;
    }

    /// <summary>
    /// Merges small blobs before an upload, while there is still space to do so. Only very small networks need this, because their
    /// maintenance reserve cannot hold a merge.
    /// </summary>
    public async Task MergeBeforeAsync(Demand upload, CancellationToken cancellationToken)
    {
        Demand merge = SmallestMerge(upload.Plan.Encoding);
        Demand both = merge with { Bytes = merge.Bytes + upload.Bytes, DiskBytes = 0 };
        while (budget.Reserve < merge.Bytes + sizes.SnapshotRoom && budget.FindShortage(both) is { IsOnDisks: false }
            && await MergeNowAsync(cancellationToken) > 0)
        {
            await writer.MakeRoomAsync(both, cancellationToken);
        }
    }

    private bool IsSpaceShort(BucketEncoding encoding) => budget.FindShortage(SmallestMerge(encoding)) is { IsOnDisks: false };

    /// <summary>Returns the space that is needed to merge any two small blobs.</summary>
    private Demand SmallestMerge(BucketEncoding encoding) =>
        budget.DemandOfBlob(2 * sizes.SmallBytes(encoding), new StorePlan(StorePurpose.Merge, encoding));

    /// <summary>Lists the groups of small blobs that can be merged now, largest first.</summary>
    private async Task<List<SpaceRow>> ListGroupsAsync(CancellationToken cancellationToken)
    {
        List<SpaceRow> groups = await catalog.QueryAsync(SpaceTable.ListSpaceAsync);
        groups.RemoveAll(static group => group is not { Kind: BlobKind.Mergeable, Blobs: > 1 });
        List<BucketEncoding> blocked = await columns.SelectBlockedAsync(groups.Select(static group => group.Encoding), cancellationToken);
        return [.. groups.Where(group => !blocked.Contains(group.Encoding)).OrderByDescending(static group => group.Units)];
    }

    private async Task<bool> IsDueAsync(SpaceRow group, bool isUrgent) =>
        await ChooseAsync(group, budget.PackBytes(group.Encoding), isUrgent) is not [];

    private async Task<int> MergeBatchAsync(SpaceRow group, bool isUrgent, CancellationToken cancellationToken)
    {
        if (!await IsDueAsync(group, isUrgent))
            return 0;
        await budget.MeasureAsync();
        await writer.MakeRoomAsync(SmallestMerge(group.Encoding), cancellationToken);

        StorePlan plan = new(StorePurpose.Merge, group.Encoding);
        long maxBytes = budget.PackBytes(group.Encoding);
        while (maxBytes > 0 && !budget.Fits(budget.DemandOfBlob(maxBytes, plan)))
            maxBytes = maxBytes * 3 / 4;
        return await mover.EmptyAsync(await ChooseAsync(group, maxBytes, isUrgent), plan, cancellationToken);
    }

    private async Task<long[]> ChooseAsync(SpaceRow group, long maxBytes, bool isUrgent)
    {
        // Merging a blob that a backup holds takes more space until the hold ends.
        bool skipsHeld = isUrgent || !budget.IsPlentiful;
        List<MovableBlob> blobs = await catalog.QueryAsync(db => db.ListMergeableAsync(group, skipsHeld, MergePolicy.MaxBlobs));
        DateTimeOffset now = clock.GetUtcNow();
        blobs.RemoveAll(blob => !isUrgent && now - blob.Touched < BlobMaintenance.SettlingTime);
        MergePolicy policy = new(sizes.SmallBytes(group.Encoding), maxBytes, isUrgent);
        return [.. policy.Choose(blobs, now).Select(static blob => blob.Id)];
    }
}
