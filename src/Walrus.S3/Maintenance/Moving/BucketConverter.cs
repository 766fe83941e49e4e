using Walrus.Client.Text;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Converts the blobs that differ from their bucket's encoding, after a change or a fallback. It keeps no position: the blobs that are left
/// are a range of one index.
/// </summary>
internal sealed class BucketConverter(
    CatalogDatabase catalog, BlobAccount account, BlobSizes sizes, ExtentMover mover, CompactStores compact, MoveWriter writer)
{
    private const int MaxBlobs = 64;

    /// <summary>The share of the network's capacity that a conversion leaves for uploads.</summary>
    public const double UploadShare = 0.03;

    public async Task<IEnumerable<long>> FindBusyBucketsAsync()
    {
        if (!catalog.IsUpgraded)
            return [];
        BucketEncodings encodings = await catalog.QueryAsync(BucketEncodings.ReadAsync);
        List<SpaceRow> groups = await catalog.QueryAsync(SpaceTable.ListSpaceAsync);
        return groups.Where(group => group.NeedsConversionTo(encodings[group.Bucket])).Select(static group => group.Bucket);
    }

    /// <summary>Converts about one blob's worth of bytes, and returns the number of files that moved.</summary>
    public async Task<int> ConvertAsync(long bucket, CancellationToken cancellationToken)
    {
        if (!catalog.IsUpgraded)
            return 0;
        BucketEncoding wanted = (await catalog.QueryAsync(BucketEncodings.ReadAsync))[bucket];
        List<MovableBlob> blobs = await catalog.QueryAsync(db => db.ListUnconvertedAsync(bucket, wanted, MaxBlobs));
        if (blobs is [] || (wanted == BucketEncoding.Compact && await compact.FindObstacleAsync(cancellationToken) is not null))
            return 0;

        long room = await RequireRoomAsync(blobs[0], wanted, cancellationToken);
        long bytes = blobs[0].Live;
        List<long> batch = [blobs[0].Id];
        foreach (MovableBlob blob in blobs.Skip(1))
        {
            bytes += blob.Live;
            room += sizes.EncodedLength(blob.Live, wanted);
            if (bytes > sizes.ExtentBytes(wanted) || !account.HasSpaceFor(room))
                break;
            batch.Add(blob.Id);
        }

        return await mover.EmptyAsync([.. batch], StorePurpose.Optimization, merged: null, cancellationToken);
    }

    /// <summary>
    /// Returns the space that must be free to convert a blob. If it is not, the blobs that were converted earlier are deleted without their
    /// grace period.
    /// </summary>
    private async Task<long> RequireRoomAsync(MovableBlob blob, BucketEncoding wanted, CancellationToken cancellationToken)
    {
        long minimum = sizes.EncodedLength(blob.Live, wanted) + sizes.SnapshotRoom;
        long room = minimum + (long)(UploadShare * account.Capacity);
        do
        {
            if (account.HasSpaceFor(room))
                return room;
        }
        while (await writer.ReclaimAsync(cancellationToken));

        // A conversion that frees space may borrow the uploads' share.
        bool hasHolds = await catalog.QueryAsync(HoldTable.ListActiveHoldsAsync) is not [];
        if (wanted == BucketEncoding.Compact && !hasHolds)
            room = minimum;
        string remedy = hasHolds ? "Release the hold of a backup, which keeps the old blobs, or add" : "Delete objects, or add";
        return account.HasSpaceFor(room)
            ? room
            : throw S3Exception.QuotaExceeded($"The conversion waits for {HumanText.Size(room)} of free capacity. {remedy} capacity.");
    }
}
