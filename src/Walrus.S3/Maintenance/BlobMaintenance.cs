using System.Runtime.ExceptionServices;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Grains.Time;
using Walrus.Http;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance;

/// <summary>
/// The tasks that pack, rewrite and delete blobs. Each processes one bounded batch and returns its size. They use the network's clock.
/// </summary>
internal sealed partial class BlobMaintenance(
    CatalogDatabase catalog, BlobAccount account, BlobNetwork network, ContentReader reader, SpoolSpace space, S3Metrics metrics,
    CatalogSnapshots snapshots, NetworkClock clock, ILogger<BlobMaintenance> logger)
{
    public const int MaxDeletions = 1000;

    private const int QuiltsPerBatch = 10, BlobsPerBatch = TransactionLimits.MaxCommands;

    // A file that is deleted within this time never reaches the network, and a quilt is left alone while its files are being deleted.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWaitForFullQuilt = TimeSpan.FromMinutes(5);

    private readonly ConcurrencyLimiter _deleting = Limiters.Create(1, waiting: int.MaxValue);

    public Task<List<long>> FindBusyBucketsAsync() => catalog.ReadAsync<List<long>>(async db =>
    [
        .. await db.FindBusyBucketsAsync(SettlingTime, BlobNetwork.GracePeriod),
        .. await db.FindBucketsWithDueLocksAsync(clock.Underlying.GetUtcNow()),
    ]);

    /// <summary>Updates the rows of these blobs to match the ledger. The replica must be up to date.</summary>
    public Task CopyFromLedgerAsync(IReadOnlyList<ObjectId> blobs, CancellationToken cancellationToken) => catalog.WriteAsync(
        async db =>
        {
            bool hasLoss = false;
            foreach (ObjectId id in blobs)
            {
                if (account.FindHeld(id) is { } blob)
                {
                    db.SetEndEpoch(id, blob.End);
                }
                else if (await db.MarkGoneAsync(id) > 0)
                {
                    ReportLoss(id);
                    hasLoss = true;
                }
            }

            if (hasLoss)
                db.MarkLostRecordsPending();
        },
        cancellationToken);

    /// <summary>Moves small files from the database into full quilts, and into a partial one when they have waited too long.</summary>
    public async Task<int> PackAsync(long bucket, CancellationToken cancellationToken)
    {
        (List<ExtentSummary> files, DateTimeOffset now) = await catalog.ReadAsync(async db =>
        {
            // Maintenance will encrypt the files of a bucket that became private. They must not reach the network before that.
            bool onlyEncrypted = await db.FindBucketAsync(bucket) is { IsOpen: false, Settings.HasExposedObjects: true };
            int limit = QuiltsPerBatch * network.FilesPerQuilt;
            return (await db.ListPendingAsync(bucket, db.Now - SettlingTime, onlyEncrypted, limit), db.Now);
        });
        bool isOverdue = files is [var oldest, ..] && now - oldest.Created >= MaxWaitForFullQuilt;
        int count = isOverdue ? files.Count : files.Count - files.Count % network.FilesPerQuilt;
        await MoveAsync(bucket, files[..count], lockedEpoch: null, cancellationToken);
        return count;
    }

    /// <summary>
    /// Moves the remaining files out of quilts that are mostly dead, or that are public and still show a deleted file, and out of blobs
    /// that the account has lost.
    /// </summary>
    public async Task<int> RewriteAsync(long bucket, CancellationToken cancellationToken)
    {
        List<ExtentSummary> files = await catalog.ReadAsync(
            async db => await db.ListExtentsInAsync(await db.FindQuiltsToRewriteAsync(bucket, SettlingTime, QuiltsPerBatch)));
        return await MoveAsync(bucket, files, lockedEpoch: null, cancellationToken);
    }

    /// <summary>Deletes blobs that have been unreferenced for the grace period and are not referenced by the last snapshot.</summary>
    public async Task<int> DeleteAsync(long bucket, CancellationToken cancellationToken)
    {
        int deleted = 0;
        for (int batch = BlobsPerBatch; batch == BlobsPerBatch && deleted < MaxDeletions; deleted += batch)
            batch = await DeleteAsync(FindAsync, BlobNetwork.GracePeriod, cancellationToken);
        return deleted;

        Task<List<long>> FindAsync(SqlSession db) => db.FindDeadBlobsAsync(bucket, BlobNetwork.GracePeriod, BlobsPerBatch);
    }

    /// <summary>Deletes the blobs of deleted objects without a grace period, because their space is needed now.</summary>
    public Task<int> DeleteReleasedAsync(bool evenInSnapshot, CancellationToken cancellationToken) =>
        DeleteAsync(db => db.FindReleasedBlobsAsync(evenInSnapshot, BlobsPerBatch), TimeSpan.Zero, cancellationToken);

    /// <summary>Deletes a batch of blobs. The account keeps their reservations for later uploads.</summary>
    private async Task<int> DeleteAsync(Func<SqlSession, Task<List<long>>> find, TimeSpan grace, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _deleting.AcquireAsync(1, cancellationToken);
        if (await catalog.QueryAsync(find) is [])
            return 0;

        await snapshots.RecoverHoldsAsync(cancellationToken);
        List<ObjectId> dead = await catalog.WriteAsync(
            async db => await db.MarkDeletingAsync(await find(db), untouchedSince: db.Now - grace), cancellationToken);
        await account.CatchUpAsync(cancellationToken);
        await account.SubmitAsync([.. dead.Select(account.Find).OfType<BlobObject>().Select(Remove)], cancellationToken);
        await catalog.WriteAsync(
            async db =>
            {
                foreach (ObjectId id in dead)
                    await db.MarkGoneAsync(id);
            },
            cancellationToken);
        return dead.Count;

        Command Remove(BlobObject blob) => blob.Deletable && blob.End > account.Epoch ? new DeleteBlob(blob.Id) : new BurnBlob(blob.Id);
    }

    /// <summary>
    /// Moves files into new quilts and returns the number moved. The quilts are permanent if a lock epoch is given. The files are sorted by
    /// length, so that they fill a quilt's columns about equally.
    /// </summary>
    public async Task<int> MoveAsync(long bucket, List<ExtentSummary> files, long? lockedEpoch, CancellationToken cancellationToken)
    {
        int moved = 0;
        Dictionary<BlobId, Exception> unreadable = [];
        foreach (List<ExtentSummary> group in
            network.GroupIntoQuilts(files.OrderBy(static file => file.Length), static file => file.Length))
        {
            List<Extent> extents = await catalog.QueryAsync(db => db.FindExtentsAsync(group.Select(static file => file.Id)));
            extents.RemoveAll(extent => extent.Location is { } location && network.IsBlocked(location.Blob));
            List<(Extent Extent, Placement Placement)> copies = await StoreCopiesAsync(extents, lockedEpoch, unreadable, cancellationToken);
            await catalog.WriteAsync(
                async db =>
                {
                    foreach ((Extent extent, Placement placement) in copies)
                        await db.MoveExtentAsync(bucket, extent, placement);
                },
                cancellationToken);
            moved += copies.Count;
        }

        // An unreadable quilt does not block the others, but it still counts as a failure.
        if (moved == 0 && unreadable.Count > 0)
            ExceptionDispatchInfo.Throw(unreadable.Values.First());
        return moved;
    }

    /// <summary>Stores copies of the extents without decrypting them.</summary>
    private async Task<List<(Extent, Placement)>> StoreCopiesAsync(
        List<Extent> extents, long? lockedEpoch, Dictionary<BlobId, Exception> unreadable, CancellationToken cancellationToken)
    {
        List<(Extent Extent, IBlobSource Bytes)> copies = [];
        List<BlobSpool> spools = [];
        try
        {
            foreach (Extent extent in extents.Where(extent => extent.Location is null || !unreadable.ContainsKey(extent.Location.Blob)))
            {
                try
                {
                    copies.Add((extent, extent.Data is { } data ? new MemoryBlobSource(data) : await DownloadAsync(extent)));
                }
                catch (BlobUnavailableException failure) when (extent.Location is not null)
                {
                    unreadable[extent.Location.Blob] = failure;
                }
            }

            if (copies.Count == 0)
                return [];
            Placement[] placements = await network.StoreAsync(
                [.. copies.Select(static copy => copy.Bytes)], lockedEpoch, cancellationToken);
            return [.. copies.Select(static copy => copy.Extent).Zip(placements)];
        }
        finally
        {
            foreach (BlobSpool spool in spools)
                await spool.DisposeAsync();
        }

        async Task<IBlobSource> DownloadAsync(Extent extent)
        {
            BlobSpool spool = new(space);
            spools.Add(spool);
            ByteRange all = new(0, extent.Length);
            await reader.CopyStoredAsync(extent, all, bytes => spool.WriteAsync(bytes, cancellationToken), cancellationToken);
            return spool;
        }
    }

    private void ReportLoss(ObjectId id)
    {
        metrics.CountTask(BlobRenewals.TaskName, "lost", 1);
        LogLoss(id);
    }

    [LoggerMessage(
        1, LogLevel.Error, "The blob object {Blob} has expired or is missing from the ledger, so the S3 objects in it are lost.")]
    private partial void LogLoss(ObjectId blob);
}
