using Walrus.Core.Identifiers;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Limits the space of superseded snapshots, which are needed only if the database is lost and the ledger is restored from a backup. When
/// there are too many, it keeps the first in each interval, and doubles the interval until they fit.
/// </summary>
/// <param name="index">Finds the blobs that a snapshot builds on.</param>
/// <param name="capacity">The network's capacity, in encoded bytes.</param>
/// <param name="stored">The encoded bytes that S3 pays for.</param>
internal sealed class SnapshotRetention(SnapshotIndex index, long capacity, long stored)
{
    private const long MinBudget = 64 << 20;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(15);

    private long Budget => Math.Min(Math.Max(stored / 20, MinBudget), capacity / 20);

    /// <summary>Returns the blobs of the required snapshots, and of as many others as fit. Those must be sorted from old to new.</summary>
    public IEnumerable<SnapshotLink> Choose(SnapshotLink?[] required, List<SnapshotLink> optional)
    {
        List<SnapshotLink> minimum = ListBlobs(required);
        for (TimeSpan interval = MinInterval; interval < 4 * CatalogSnapshots.Retention; interval *= 2)
        {
            List<SnapshotLink> kept = ListBlobs([.. required, .. optional]);
            if (SizeOf(kept) - SizeOf(minimum) <= Budget)
                return kept;
            optional = [.. optional.DistinctBy(head => head.Label.Taken.UtcTicks / interval.Ticks)];
        }

        return minimum;
    }

    /// <summary>Lists the blobs of these snapshots and of those that they build on.</summary>
    public List<SnapshotLink> ListBlobs(SnapshotLink?[] heads)
    {
        Dictionary<ObjectId, SnapshotLink> links = [];
        foreach (SnapshotLink? head in heads)
        {
            SnapshotLink? link = head;
            while (link is not null && links.TryAdd(link.Blob.Id, link))
                link = index.Find(link.Previous);
        }

        return [.. links.Values];
    }

    private static long SizeOf(List<SnapshotLink> links) => links.Sum(static link => (long)link.Blob.Storage.Size);
}
