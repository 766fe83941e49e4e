using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Time;
using Walrus.Http;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Merges small blobs, each of which is charged for its metadata. Maintenance does this in the background, and an upload does it at once
/// when space is short.
/// </summary>
internal sealed partial class BlobMerger(
    CatalogDatabase catalog, BlobAccount account, BlobSizes sizes, ExtentMover mover, CompactStores compact, MoveWriter writer,
    NetworkClock clock, ILogger<BlobMerger> logger)
{
    // Like small files, a small blob that is deleted within this time is never rewritten.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public async Task<List<long>> FindBusyBucketsAsync(CancellationToken cancellationToken)
    {
        List<long> busy = [];
        foreach (SpaceRow group in await ListGroupsAsync(cancellationToken))
        {
            if (await IsDueAsync(group, IsSpaceShort(0, group.Encoding)))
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
            if (IsSpaceShort(0, group.Encoding))
                await writer.ReclaimAsync(cancellationToken);
            moved += await MergeBatchAsync(group, IsSpaceShort(0, group.Encoding), cancellationToken);
        }

        return moved;
    }

    public async Task MergeIfSpaceIsShortAsync(long encodedBytes, BucketEncoding encoding, CancellationToken cancellationToken)
    {
        // The margin is for concurrent uploads.
        long withMargin = encodedBytes + (long)(BucketConverter.UploadShare * account.Capacity);
        if (!catalog.IsUpgraded || !IsSpaceShort(withMargin, encoding))
            return;

        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        try
        {
            foreach (SpaceRow group in await ListGroupsAsync(cancellationToken))
                await MergeWhileShortAsync(group, encodedBytes, encoding, cancellationToken);

            // Only a snapshot frees the blobs whose files have moved, so it is taken while it still fits.
            if (await catalog.QueryAsync(static db => db.FindEmptiedBlobsAsync(haveMoved: true, limit: 1)) is [_])
                await writer.ReclaimAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is S3Exception || ContentReader.IsUnreadable(failure))
        {
            // The upload may still fit. Maintenance repeats the merge, and reports it if it fails again.
            LogNotMerged(failure.Message);
        }
    }

    private async Task MergeWhileShortAsync(SpaceRow group, long encodedBytes, BucketEncoding encoding, CancellationToken cancellationToken)
    {
        bool hasProgress = true;
        while (hasProgress && IsSpaceShort(encodedBytes, encoding) && await IsDueAsync(group, isUrgent: true))
        {
            hasProgress = await writer.ReclaimAsync(cancellationToken)
                || await MergeBatchAsync(group, isUrgent: true, cancellationToken) > 0;
        }
    }

    /// <summary>Whether a store would leave too little space to merge any two small blobs and record that in a snapshot.</summary>
    private bool IsSpaceShort(long encodedBytes, BucketEncoding encoding) =>
        !account.HasSpaceFor(encodedBytes + RoomFor(2 * sizes.SmallBytes(encoding), encoding));

    private long RoomFor(long bytes, BucketEncoding encoding) => sizes.EncodedLength(bytes, encoding) + sizes.SnapshotRoom;

    /// <summary>Lists the groups of small blobs that can be merged now, largest first.</summary>
    private async Task<List<SpaceRow>> ListGroupsAsync(CancellationToken cancellationToken)
    {
        List<SpaceRow> groups = catalog.IsUpgraded ? await catalog.QueryAsync(SpaceTable.ListSpaceAsync) : [];
        groups.RemoveAll(static group => group is not { Kind: BlobKind.Mergeable, Blobs: > 1 });
        if (groups.Exists(IsCompact) && await compact.FindObstacleAsync(cancellationToken) is not null)
            groups.RemoveAll(IsCompact);
        return [.. groups.OrderByDescending(static group => group.Units)];

        static bool IsCompact(SpaceRow group) => group.Encoding == BucketEncoding.Compact;
    }

    private async Task<bool> IsDueAsync(SpaceRow group, bool isUrgent) =>
        await ChooseAsync(group, sizes.ExtentBytes(group.Encoding), isUrgent) is not [];

    private async Task<int> MergeBatchAsync(SpaceRow group, bool isUrgent, CancellationToken cancellationToken)
    {
        long maxBytes = sizes.ExtentBytes(group.Encoding);
        while (maxBytes > 0 && !account.HasSpaceFor(RoomFor(maxBytes, group.Encoding)))
            maxBytes = maxBytes * 3 / 4;
        long[] blobs = await ChooseAsync(group, maxBytes, isUrgent);
        return await mover.EmptyAsync(blobs, StorePurpose.Optimization, group.Encoding, cancellationToken);
    }

    private async Task<long[]> ChooseAsync(SpaceRow group, long maxBytes, bool isUrgent)
    {
        // Merging a blob that a backup holds takes more space until the hold ends.
        List<MovableBlob> blobs = await catalog.QueryAsync(db => db.ListMergeableAsync(group, skipsHeld: isUrgent, MergePolicy.MaxBlobs));
        DateTimeOffset now = clock.GetUtcNow();
        blobs.RemoveAll(blob => !isUrgent && now - blob.Touched < SettlingTime);
        MergePolicy policy = new(sizes.SmallBytes(group.Encoding), maxBytes, isUrgent);
        return [.. policy.Choose(blobs, now).Select(static blob => blob.Id)];
    }

    [LoggerMessage(1, LogLevel.Information, "Space is short, but small blobs could not be merged: {Cause}")]
    private partial void LogNotMerged(string cause);
}
