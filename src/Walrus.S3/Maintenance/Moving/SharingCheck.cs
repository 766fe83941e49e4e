using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Prepares a conversion. An extent follows the encoding of the bucket that owns it, but copies in other buckets may share it, and it must
/// have the strongest of their encodings. Buckets with different encodings share extents only after one of them has changed. So each change
/// is followed by one pass over all names, which gives every shared extent to the right bucket. It resumes after a restart.
/// </summary>
/// <remarks>
/// The catalog has no index from an extent to its objects, because it would slow down every put and delete. A copy between buckets of
/// different encodings therefore stores its own bytes. What is left to convert is never recorded: it is every blob whose encoding differs
/// from its bucket's, which also covers fallbacks, restores and puts that overlap a change.
/// The cost is that an object with a full and a compact copy takes 6 times its size instead of 4.5.
/// </remarks>
internal sealed class SharingCheck(CatalogDatabase catalog, ProgressTable saved, BlobSizes sizes, NetworkClock clock)
{
    private const int PageSize = 200;

    private static readonly TimeSpan StepTime = TimeSpan.FromSeconds(1);

    private sealed record Position(long Change, long After);

    /// <summary>Checks the next pages if a change is pending, and returns their number.</summary>
    public async Task<int> StepAsync(CancellationToken cancellationToken)
    {
        if ((await catalog.QueryAsync(BucketEncodings.ReadAsync)).PendingChange is null)
            return 0;

        (Position? position, long stamp) = await saved.ReadAsync<Position>(ProgressTable.SharingCheck);
        long started = clock.Underlying.GetTimestamp();
        int pages = 0;
        do
        {
            position = await catalog.WriteAsync(db => CheckPageAsync(db, position), cancellationToken);
            pages++;
        }
        while (position is not null && clock.Underlying.GetElapsedTime(started) < StepTime);

        await saved.SaveAsync(ProgressTable.SharingCheck, stamp, position, cancellationToken);
        return pages;
    }

    private static bool ShouldOwn(long bucket, int references, OwnedExtent extent, BucketEncodings encodings) =>
        (encodings[bucket], encodings[extent.Owner]) switch
        {
            var (own, owners) when owners.IsWeakerThan(own) => true,
            var (own, owners) when own != owners => encodings.HasPendingChange(bucket) && references == extent.References,

            // A conversion finds only the bucket's own blobs, so its files in another bucket's pack are transferred again.
            _ when bucket == extent.Owner => extent.BlobOwner is { } other && other != bucket,
            _ => encodings.IsCompactWithLock(bucket) && !encodings.IsCompactWithLock(extent.Owner),
        };

    /// <summary>Returns null after the last page. Another change starts the pass again.</summary>
    private async Task<Position?> CheckPageAsync(SqlSession db, Position? position)
    {
        BucketEncodings encodings = await BucketEncodings.ReadAsync(db);
        if (encodings.PendingChange is not { } change)
            return null;

        List<Referrer> page = await db.ListReferrersAsync(position?.Change == change ? position.After : 0, PageSize);
        foreach (IGrouping<long, Referrer> bucket in page.GroupBy(static referrer => referrer.Bucket))
        {
            var references = bucket.SelectMany(static referrer => referrer.Extents).CountBy(static id => id).ToDictionary();
            List<OwnedExtent> extents = await db.FindOwnersAsync(references.Keys);
            foreach (OwnedExtent extent in extents.Where(extent => ShouldOwn(bucket.Key, references[extent.Id], extent, encodings)))
                db.Transfer(extent, bucket.Key, encodings[bucket.Key]);

            // The operator has been warned that this bucket's bytes will move, so its older blobs may now be merged too.
            if (encodings.HasPendingChange(bucket.Key))
                db.MarkMergeable([.. extents.Select(static extent => extent.Blob).OfType<long>()], sizes.SmallBytes(BucketEncoding.Full));
        }

        if (page.Count == PageSize)
            return new Position(change, page[^1].Id);
        encodings.CompleteChanges(db);
        return null;
    }
}
