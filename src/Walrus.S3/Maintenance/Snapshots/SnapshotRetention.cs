using Walrus.Core.Identifiers;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Limits the space of superseded snapshots, which are needed only if the database is lost and the ledger is restored from a backup. When
/// there are too many, it keeps the first in each interval, and doubles the interval until they fit.
/// </summary>
internal sealed class SnapshotRetention(
    CatalogDatabase catalog, BlobAccount account, SnapshotIndex index, CatalogFence fence, NetworkClock clock)
{
    /// <summary>
    /// How long superseded snapshots are kept. A ledger that is restored from a backup knows only the snapshots from that time.
    /// </summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(14);

    private const long MinBudget = 64 << 20;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(15);

    /// <summary>
    /// Keeps the blobs of the snapshots that were the newest within this time, as far as their share of the space allows, and releases the
    /// others.
    /// </summary>
    public async Task KeepAsync(TimeSpan retention, CancellationToken cancellationToken)
    {
        List<ObjectId> seen = await catalog.QueryAsync(BlobTable.ListLiveSnapshotBlobsAsync);
        List<SnapshotLink> heads = await index.ListHeadsAsync(cancellationToken);
        SnapshotState state = await fence.CheckAsync(heads.LastOrDefault());
        DateTimeOffset cutoff = clock.GetUtcNow() - retention;
        int first = Math.Max(heads.FindLastIndex(head => head.Label.Taken <= cutoff), 0);

        long stored = await catalog.QueryAsync(UsageTable.CountUnitsAsync) * BlobSizes.UnitBytes;
        long budget = Math.Min(Math.Max(stored / 20, MinBudget), account.Capacity / 20);

        // The next incremental snapshot builds on the recorded head, which may not be the newest snapshot after a crash.
        List<SnapshotLink> links = Choose(required: [heads.LastOrDefault(), index.Find(state.Head)], heads[first..], budget);
        Placement[] needed = [.. links.Select(static link => BlobNetwork.Place(link.Blob, (long)link.Blob.Size))];
        seen.AddRange(needed.Select(static blob => blob.Location.Object));

        // A snapshot that was superseded before any sweep saw it would otherwise keep its space for the grace period.
        IEnumerable<Placement> strays = index.ListBlobs(heads).ExceptBy(seen, static link => link.Blob.Id)
            .Select(static link => BlobNetwork.Place(link.Blob, bytes: 0));
        await catalog.WriteAsync(
            async db =>
            {
                // A concurrent call may have kept a newer snapshot, which this one must not release.
                if ((await db.ListLiveSnapshotBlobsAsync()).Except(seen).Any())
                    return;

                await db.KeepSnapshotsAsync(needed);
                if (retention == TimeSpan.Zero)
                    await db.ReleaseStraysAsync(strays);
            },
            cancellationToken);
    }

    /// <summary>Returns the blobs of the required snapshots, and of as many others as fit. Those must be sorted from old to new.</summary>
    private List<SnapshotLink> Choose(SnapshotLink?[] required, List<SnapshotLink> optional, long budget)
    {
        List<SnapshotLink> minimum = index.ListBlobs(required);
        for (TimeSpan interval = MinInterval; interval < 4 * Period; interval *= 2)
        {
            List<SnapshotLink> kept = index.ListBlobs([.. required, .. optional]);
            if (SizeOf(kept) - SizeOf(minimum) <= budget)
                return kept;
            optional = [.. optional.DistinctBy(head => head.Label.Taken.UtcTicks / interval.Ticks)];
        }

        return minimum;
    }

    private static long SizeOf(List<SnapshotLink> links) => links.Sum(static link => (long)link.Blob.Storage.Size);
}
