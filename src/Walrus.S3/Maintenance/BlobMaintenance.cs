using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>Finds the buckets whose blobs need maintenance, and updates the catalog's blob rows to match the ledger.</summary>
internal sealed partial class BlobMaintenance(
    CatalogDatabase catalog, BlobAccount account, S3Metrics metrics, NetworkClock clock, ILogger<BlobMaintenance> logger)
{
    /// <summary>
    /// The delay before files are packed, merged or rewritten. It keeps short-lived files off the network, and avoids rewriting a blob
    /// while its files are still being deleted.
    /// </summary>
    public static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);

    public Task<List<long>> FindBusyBucketsAsync() => catalog.ReadAsync<List<long>>(async db =>
    [
        .. await db.FindBusyBucketsAsync(SettlingTime, BlobNetwork.GracePeriod),
        .. await db.FindBucketsWithDueLocksAsync(clock.Calendar.Earliest),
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

    private void ReportLoss(ObjectId id)
    {
        metrics.CountTask(BlobRenewals.TaskName, "lost", 1);
        LogLoss(id);
    }

    [LoggerMessage(
        1, LogLevel.Error, "The blob object {Blob} has expired or is missing from the ledger, so the S3 objects in it are lost.")]
    private partial void LogLoss(ObjectId blob);
}
