using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Moves small files from the database to the network. Each method packs one limited batch, and returns the number of files packed.
/// </summary>
internal sealed class FilePacker(
    CatalogDatabase catalog, StoreBudget budget, BlobSizes sizes, ExtentMover mover, BlobReuse reuse, FallbackUnpacker unpacker)
{
    private const int QuiltsPerBatch = 10;

    private static readonly TimeSpan MaxWaitForFullQuilt = TimeSpan.FromMinutes(5);

    /// <summary>Packs a bucket's files. A partially filled quilt is stored only if its files have waited too long.</summary>
    public async Task<int> PackAsync(long bucket, CancellationToken cancellationToken)
    {
        if (!await reuse.MayPackAsync(cancellationToken))
            return 0;
        (List<ExtentSummary> files, DateTimeOffset now) = await catalog.ReadAsync(
            async db => (await ListAsync(db, bucket, createdBy: db.Now - BlobMaintenance.SettlingTime), db.Now));
        bool isOverdue = files is [var oldest, ..] && now - oldest.Created >= MaxWaitForFullQuilt;
        int count = isOverdue ? files.Count : files.Count - files.Count % sizes.FilesPerQuilt;
        return await mover.PackAsync(bucket, files[..count], cancellationToken);
    }

    /// <summary>
    /// If the small files in the database would make the next snapshot too large, packs a batch of them, regardless of their bucket and
    /// age.
    /// </summary>
    public async Task<int> PackBeforeSnapshotAsync(CancellationToken cancellationToken)
    {
        if (!await reuse.MayPackAsync(cancellationToken))
            return 0;
        await budget.MeasureAsync();
        if (await unpacker.UnpackIfStuckAsync(cancellationToken) is > 0 and var unpacked)
            return unpacked;
        return budget.MustPack ? await PackNowAsync(cancellationToken) : 0;
    }

    /// <summary>Packs as many of the database's small files as fit in one blob. They may be of any age and from any bucket.</summary>
    public async Task<int> PackNowAsync(CancellationToken cancellationToken)
    {
        if (!await reuse.MayPackAsync(cancellationToken))
            return 0;
        Dictionary<long, BucketUsage> usage = await catalog.QueryAsync(UsageTable.MeasureUsageAsync);
        foreach (long bucket in usage.Keys.Where(bucket => usage[bucket].PendingFiles > 0))
        {
            if (await catalog.ReadAsync(db => ListAsync(db, bucket, createdBy: DateTimeOffset.MaxValue)) is [_, ..] files)
                return await mover.PackAsync(bucket, TakeFirstBlob(files), cancellationToken);
        }

        return 0;
    }

    private async Task<List<ExtentSummary>> ListAsync(SqlSession db, long bucket, DateTimeOffset createdBy)
    {
        // If the bucket has become private, skip its unencrypted files. They must not reach the network before maintenance encrypts them.
        bool onlyEncrypted = await db.FindBucketAsync(bucket) is { IsOpen: false, Settings.HasExposedObjects: true };
        return await db.ListPendingAsync(bucket, createdBy, onlyEncrypted, limit: QuiltsPerBatch * sizes.FilesPerQuilt);
    }

    /// <summary>
    /// Returns only as many files as fit in one blob. This keeps packing quick, because an upload may be waiting for it. Packing all files
    /// could take a long time after a restore, which can leave large files in the database.
    /// </summary>
    private List<ExtentSummary> TakeFirstBlob(List<ExtentSummary> files)
    {
        StorePlan pack = new(StorePurpose.Packing) { MakesPack = true };
        return sizes.Group(files, static file => file.Length, pack, sizes.ExtentBytes(pack.Encoding)).First();
    }
}
