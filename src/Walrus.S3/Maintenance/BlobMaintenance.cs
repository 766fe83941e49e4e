using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>
/// The tasks that pack and rewrite blobs. Each processes one bounded batch and returns its size. They use the network's clock.
/// </summary>
internal sealed partial class BlobMaintenance(
    CatalogDatabase catalog, BlobAccount account, BlobSizes sizes, ExtentMover mover, S3Metrics metrics,
    NetworkClock clock, ILogger<BlobMaintenance> logger)
{
    private const int QuiltsPerBatch = 10;

    // The delay before files are packed or quilts are rewritten. It keeps short-lived files off the network, and avoids rewriting a quilt
    // while its files are still being deleted.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWaitForFullQuilt = TimeSpan.FromMinutes(5);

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

    /// <summary>
    /// Moves small files from the database into quilts. A partially filled quilt is stored only if its files have waited too long.
    /// </summary>
    public async Task<int> PackAsync(long bucket, CancellationToken cancellationToken)
    {
        (List<ExtentSummary> files, DateTimeOffset now) = await catalog.ReadAsync(async db =>
        {
            // Maintenance will encrypt the files of a bucket that became private. They must not reach the network before that.
            bool onlyEncrypted = await db.FindBucketAsync(bucket) is { IsOpen: false, Settings.HasExposedObjects: true };
            int limit = QuiltsPerBatch * sizes.FilesPerQuilt;
            return (await db.ListPendingAsync(bucket, db.Now - SettlingTime, onlyEncrypted, limit), db.Now);
        });
        bool isOverdue = files is [var oldest, ..] && now - oldest.Created >= MaxWaitForFullQuilt;
        int count = isOverdue ? files.Count : files.Count - files.Count % sizes.FilesPerQuilt;
        return await mover.PackAsync(bucket, files[..count], cancellationToken);
    }

    /// <summary>
    /// Moves the remaining files out of mostly unreferenced quilts, public quilts that still expose a deleted file, and blobs that the
    /// account no longer owns.
    /// </summary>
    public async Task<int> RewriteAsync(long bucket, CancellationToken cancellationToken)
    {
        List<long> due = await catalog.QueryAsync(db => db.FindQuiltsToRewriteAsync(bucket, SettlingTime, QuiltsPerBatch));
        return await mover.EmptyAsync([.. due], StorePurpose.Move, merged: null, cancellationToken);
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
