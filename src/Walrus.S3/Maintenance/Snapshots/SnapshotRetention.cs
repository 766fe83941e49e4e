using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Decides which old snapshots to keep. They are needed only if the database is lost and the ledger is restored from a backup. If they take
/// too much space, they are thinned out evenly over time.
/// </summary>
internal sealed class SnapshotRetention(
    CatalogDatabase catalog, BlobAccount account, SnapshotIndex index, CatalogFence fence, NetworkClock clock)
{
    /// <summary>
    /// How long superseded snapshots are kept. A ledger that is restored from a backup knows only the snapshots taken before that backup.
    /// </summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(14);

    private const long MinBudget = 64 << 20;

    // Each new snapshot reads the labels of all others, and a database without a standby takes two a minute.
    private const int MaxKept = 2000;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(15);

    /// <summary>
    /// Counts the oldest snapshots that were superseded more than <c>retention</c> ago. A date that is in the future, or before that of an
    /// earlier snapshot, comes from a wrong clock and proves nothing.
    /// </summary>
    /// <param name="taken">The dates of the snapshots, in the order of their numbers.</param>
    public static int CountExpired(IReadOnlyList<DateTimeOffset> taken, DateTimeOffset now, TimeSpan retention)
    {
        if (retention == TimeSpan.Zero)
            return Math.Max(taken.Count - 1, 0);

        int expired = 0;
        DateTimeOffset latest = DateTimeOffset.MinValue;
        foreach ((int predecessors, DateTimeOffset date) in taken.Index())
        {
            if (date > now || date < latest)
                continue;
            latest = date;
            if (date <= now - retention)
                expired = predecessors;
        }

        return expired;
    }

    /// <summary>
    /// Releases the snapshots that were superseded more than <c>retention</c> ago. Releases more if the rest take too much space.
    /// </summary>
    public async Task KeepAsync(TimeSpan retention, CancellationToken cancellationToken)
    {
        List<ObjectId> seen = await catalog.QueryAsync(BlobTable.ListLiveSnapshotBlobsAsync);
        List<SnapshotLink> heads = await index.ListHeadsAsync(cancellationToken);
        SnapshotState state = await fence.CheckAsync(heads.LastOrDefault());
        int first = CountExpired(heads.ConvertAll(static head => head.Label.Taken), clock.Earliest, retention);

        long stored = await catalog.QueryAsync(UsageTable.CountUnitsAsync) * BlobSizes.UnitBytes;
        long budget = Math.Min(Math.Max(stored / 20, MinBudget), account.Capacity / 20);

        // Always keep state.Head, because the next incremental snapshot builds on it. After a crash, it can differ from the newest
        // snapshot.
        List<SnapshotLink> links = Choose(required: [heads.LastOrDefault(), index.Find(state.Head)], heads[first..], budget);
        Placement[] needed = [.. links.Select(static link => BlobNetwork.Place(link.Blob, (long)link.Blob.Size))];
        seen.AddRange(needed.Select(static blob => blob.Location.Object));

        // Strays are superseded snapshots that are on the ledger but not yet in the catalog. If retention is zero, they are released
        // immediately too.
        IEnumerable<Placement> strays = index.ListBlobs(heads).ExceptBy(seen, static link => link.Blob.Id)
            .Select(static link => BlobNetwork.Place(link.Blob, bytes: 0));
        await catalog.WriteAsync(
            async db =>
            {
                // Stop if a concurrent call has recorded a newer snapshot. Continuing would release it by mistake.
                if ((await db.ListLiveSnapshotBlobsAsync()).Except(seen).Any())
                    return;

                await db.KeepSnapshotsAsync(needed);
                if (retention == TimeSpan.Zero)
                    await db.ReleaseStraysAsync(strays);
            },
            cancellationToken);
    }

    /// <summary>
    /// Returns the blobs of the required snapshots, plus optional snapshots up to the budget. <c>optional</c> must be sorted from old to
    /// new.
    /// </summary>
    private List<SnapshotLink> Choose(SnapshotLink?[] required, List<SnapshotLink> optional, long budget)
    {
        List<SnapshotLink> minimum = index.ListBlobs(required);
        for (TimeSpan interval = MinInterval; interval < 4 * Period; interval *= 2)
        {
            List<SnapshotLink> kept = index.ListBlobs([.. required, .. optional]);
            if (optional.Count <= MaxKept && SizeOf(kept) - SizeOf(minimum) <= budget)
                return kept;
            optional = [.. optional.DistinctBy(head => head.Label.Taken.UtcTicks / interval.Ticks)];
        }

        return minimum;
    }

    private static long SizeOf(List<SnapshotLink> links) => links.Sum(static link => (long)link.Blob.Storage.Size);
}
