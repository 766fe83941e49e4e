using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Content.Room;

/// <summary>
/// The data that still has to be stored on the network: small files that wait to be packed, and rows that are not yet in a snapshot.
/// </summary>
/// <param name="Usage">The totals of all buckets.</param>
/// <param name="PackingBytes">The capacity that the small files will take once they are packed.</param>
/// <param name="Entries">The number of versions and blobs, which determines the size of a full snapshot.</param>
/// <param name="UnsavedEntries">The estimated number of entries that have changed since the last snapshot.</param>
internal sealed record Backlog(BucketUsage Usage, long PackingBytes, long Entries, long UnsavedEntries)
{
    public static readonly Backlog None = new(new BucketUsage(), 0, 0, 0);

    /// <summary>Each version has two rows: one for the version and one for its extent.</summary>
    public const int RowsPerEntry = 2;

    public static async Task<Backlog> ReadAsync(SqlSession db, SnapshotState state, BlobSizes sizes)
    {
        Dictionary<long, BucketUsage> buckets = await db.MeasureUsageAsync();
        BucketUsage usage = BucketUsage.Sum(buckets.Values);
        BucketEncodings encodings = usage.PendingFiles > 0 ? await BucketEncodings.ReadAsync(db) : new([]);
        long packing = buckets.Sum(bucket => EstimatePacking(bucket.Value, encodings[bucket.Key], sizes));

        long entries = await db.CountVersionsAsync() + usage.Blobs;
        long unsaved = state.Head is null ? entries : Math.Min(state.Changes / RowsPerEntry, entries);
        return new Backlog(usage, packing, entries, unsaved);
    }

    /// <summary>Adds an upload that has finished since the measurement.</summary>
    public Backlog Add(BucketUsage upload, BlobSizes sizes)
    {
        BucketUsage usage = BucketUsage.Sum([Usage, upload]);
        long packing = EstimatePacking(usage, BucketEncoding.Full, sizes) - EstimatePacking(Usage, BucketEncoding.Full, sizes);
        return new Backlog(usage, PackingBytes + packing, Entries + 1, UnsavedEntries + 1);
    }

    private static long EstimatePacking(BucketUsage usage, BucketEncoding encoding, BlobSizes sizes)
    {
        if (usage.PendingFiles == 0)
            return 0;
        long quilts = encoding == BucketEncoding.Full ? usage.PendingFiles / sizes.FilesPerQuilt : 0;
        return sizes.EncodedTotal(usage.PendingBytes, sizes.ExtentBytes(encoding), encoding) + quilts * sizes.EncodedLength(0, encoding);
    }
}
