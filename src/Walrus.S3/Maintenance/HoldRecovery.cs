using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Grains.Time;
using Walrus.Ledger.Objects;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// A backup can have a hold, which prevents the deletion of blobs that the backup needs. Restoring the catalog from an older backup loses
/// the holds of newer backups. This class recovers those holds, so that the newer backups remain usable.
/// </summary>
internal sealed partial class HoldRecovery(
    CatalogDatabase catalog, BlobAccount account, SnapshotIndex index, SnapshotReader reader, NetworkClock clock,
    ILogger<CatalogSnapshots> logger)
{
    private const int PageSize = 200;

    /// <summary>
    /// Recovers the holds of newer backups if the catalog was just restored, and otherwise does nothing. Call this before deleting a blob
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
    /// Recovers backup holds that are newer than the restored catalog. They are read from a snapshot, because nothing else records them if
    /// the database was lost.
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
            // Give up after the retention period, so that a permanently lost snapshot does not block all later snapshots.
            if (clock.GetUtcNow() - newest.Label.Taken < CatalogSnapshots.Retention)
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
    /// After the catalog is restored, S3 might delete blobs that a newer backup still needs. This method adds the blobs that are at risk to
    /// the holds of the newer backups.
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
