using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Recovers backup holds after a restore. A hold prevents the deletion of the blobs that a backup needs. A catalog that is restored from an
/// older backup lacks the holds of newer backups, so those backups could otherwise become unusable.
/// </summary>
/// <remarks>
/// A hold normally lists only the blobs whose files may move, so that deleting a large object frees its space. After a restore of older
/// metadata, the later holds are extended to all other blobs. They then also keep objects that were stored after the last backup.
/// </remarks>
internal sealed partial class HoldRecovery(
    CatalogDatabase catalog, BlobAccount account, SnapshotIndex index, SnapshotReader reader, NetworkClock clock,
    ILogger<HoldRecovery> logger)
{
    private const int PageSize = 200;

    /// <summary>
    /// Restoring an old backup loses the holds that protect later backups. This method recovers those holds. Call it before deleting a blob
    /// or taking a snapshot.
    /// </summary>
    public async Task RecoverAsync(CancellationToken cancellationToken)
    {
        if (!(await catalog.QueryAsync(SnapshotState.ReadAsync)).IsRestored)
            return;
        await MergeFromSnapshotAsync(cancellationToken);
        if (await catalog.QueryAsync(HoldTable.FindHoldUnknownToBackupAsync) is > 0 and var hold)
            await WidenAsync(hold, cancellationToken);
    }

    /// <summary>
    /// Recovers the holds of backups that are newer than the restored catalog. Reads the holds from a snapshot, because no other record of
    /// them survives the loss of the database.
    /// </summary>
    private async Task MergeFromSnapshotAsync(CancellationToken cancellationToken)
    {
        List<SnapshotLink> heads = await index.ListHeadsAsync(cancellationToken);
        SnapshotLink? newest = heads.FindLast(head => head.Label.LastHold > 0 && index.ChainOf(head.Blob.Id).Count > 0);
        List<HoldState> known = await catalog.QueryAsync(HoldTable.ListHoldStatesAsync);
        if (newest is null || known.Exists(hold => hold.Number == newest.Label.LastHold))
            return;

        await using FileStream file = reader.CreateTemporaryFile();
        if (!await reader.TryAppendAsync(index.ChainOf(newest.Blob.Id), file, cancellationToken))
        {
            // Keep retrying during the retention period. After that, treat the holds as lost, so that one unreadable snapshot cannot block
            // new snapshots forever.
            if (clock.Earliest - newest.Label.Taken < SnapshotRetention.Period)
                throw S3Exception.ServiceUnavailable("A snapshot has the holds of later backups, but the nodes cannot deliver it.");
            LogHoldsLost(newest.Label.Taken);
            return;
        }

        file.Position = 0;
        await catalog.WriteAsync(
            async db =>
            {
                db.AllowLongStatements();
                await db.MergeHoldsAsync(file);
                db.ApplyHolds();
            },
            CancellationToken.None);
    }

    /// <summary>
    /// Protects blobs that look unused after a restore. A backup that is newer than the restored one may still need them.
    /// </summary>
    private async Task WidenAsync(long firstHold, CancellationToken cancellationToken)
    {
        for (ObjectId? after = null; account.ListObjects(after, PageSize) is [.., var last] page; after = last.Id)
        {
            BlobObject[] blobs = [.. page.OfType<BlobObject>().Where(blob => account.Holds(blob.Id) && index.Find(blob.Id) is null)];
            await catalog.WriteAsync(
                db => db.HoldUnlessKeptAsync(blobs.Select(static blob => BlobNetwork.Place(blob, bytes: 0)), firstHold), cancellationToken);
        }

        await catalog.WriteAsync(
            static db =>
            {
                db.AllowLongStatements();
                db.ApplyHolds();
                SnapshotState.RecordKnownIds(db);
            },
            cancellationToken);
    }

    [LoggerMessage(1, LogLevel.Warning, "The snapshot of {Taken:u} cannot be read, so backups after the restored one lose their holds.")]
    private partial void LogHoldsLost(DateTimeOffset taken);
}
