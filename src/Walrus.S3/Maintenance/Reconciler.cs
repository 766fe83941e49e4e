using Walrus.Core.Identifiers;
using Walrus.Grains.Time;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Compares the catalog with the ledger, in both directions. Either may have been restored from a backup, so no fact that one has
/// copied from the other is trusted for longer than one sweep.
/// </summary>
internal sealed class Reconciler(
    CatalogDatabase catalog, BlobAccount account, CatalogSnapshots snapshots, BlobMaintenance maintenance, NetworkClock clock)
{
    private const int RowsPerPage = 1000, MaxDeletions = 1000;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5), RowRetention = TimeSpan.FromDays(1);

    // Further deletions from the same quilt usually follow, and share one rewrite. The rest of the day is left for retries.
    private static readonly TimeSpan PurgeDelay = TimeSpan.FromHours(6);

    private (DateTimeOffset Time, Epoch Epoch, long Failures) _due;

    /// <summary>Returns the number of blobs that it corrected or deleted.</summary>
    public async Task<int> SweepAsync(CancellationToken cancellationToken)
    {
        // With short epochs, a snapshot has to be found before it ends. After a failure, the database may be another one.
        long failures = catalog.Failures;
        if (clock.GetUtcNow() < _due.Time && account.Epoch < _due.Epoch && failures == _due.Failures)
            return 0;

        // This throws if the catalog is outdated: the blobs of the names that it lacks would all look unclaimed.
        await snapshots.KeepAsync(CatalogSnapshots.Retention, cancellationToken);
        int changed = await CorrectRowsAsync(cancellationToken);
        foreach (BlobObject[] page in account.ListBlobs().Where(static page => page.Length > 0))
            await NoteStraysAsync(page, cancellationToken);

        while (changed < MaxDeletions && await maintenance.DeleteAsync(BlobTable.NoBucket, cancellationToken) is > 0 and var count)
            changed += count;
        foreach (ObjectId[] expired in account.ListExpiredSpace().Chunk(TransactionLimits.MaxCommands))
            await account.SubmitAsync([.. expired.Select(static id => new DestroyReservation(id))], cancellationToken);

        _due = (clock.GetUtcNow() + Period, account.Epoch.Plus(Math.Max(account.MaxEpochs / 4, 1)), failures);
        return changed;
    }

    /// <summary>From the catalog to the ledger: finds wrong end epochs, blobs that the ledger lacks, and those that it has again.</summary>
    private async Task<int> CorrectRowsAsync(CancellationToken cancellationToken)
    {
        int corrected = 0;
        long after = 0;
        while (await catalog.QueryAsync(db => db.ScanBlobsAsync(after, RowsPerPage)) is [.., var last] rows)
        {
            // Another gateway may have written a row before this replica has seen its blob.
            await account.CatchUpAsync(cancellationToken);
            BlobRow[] revived = [.. rows.Where(IsBack)], orphans = [.. rows.Where(NeedsRescuePlan)];
            BlobRow[] exposed = [.. rows.Where(row => row.IsExposed && account.Holds(row.Object))];
            ObjectId[] wrong = [.. rows.Where(IsWrong).Concat(revived.Where(static row => row.Live > 0)).Select(static row => row.Object)];
            if (revived.Length + exposed.Length + orphans.Length > 0)
            {
                await catalog.WriteAsync(
                    db =>
                    {
                        Array.ForEach(revived, row => db.Revive(row.Object));
                        Array.ForEach(exposed, row => db.SchedulePurge(row.Id, PurgeDelay));
                        Array.ForEach(orphans, row => db.ScheduleRescue(row.Id, isPossible: !row.IsScheduled));
                    },
                    cancellationToken);
            }

            if (wrong.Length > 0)
                await maintenance.CopyFromLedgerAsync(wrong, cancellationToken);
            (after, corrected) = (last.Id, corrected + wrong.Length + revived.Length + orphans.Length);
        }

        await catalog.WriteAsync(static db => db.ForgetGoneBlobs(RowRetention), cancellationToken);
        return corrected;
    }

    private bool IsWrong(BlobRow row) =>
        row is { State: BlobState.Kept, Live: > 0 } && !(account.Holds(row.Object) && account.Find(row.Object)?.End.Value == row.EndEpoch);

    /// <summary>
    /// After a restore, the names may refer to another object of a blob than the ledger has. Locks look after their own blobs.
    /// </summary>
    private bool NeedsRescuePlan(BlobRow row) => row is { Live: > 0, IsPermanent: false }
        && !account.Holds(row.Object) && row.IsScheduled != account.IsCertified(row.Blob);

    private bool IsBack(BlobRow row) =>
        row.State == BlobState.Gone && (row.Live > 0 ? account.Holds(row.Object) : account.Find(row.Object) is not null);

    /// <summary>From the ledger to the catalog: finds the blobs of stores that failed.</summary>
    private async Task NoteStraysAsync(BlobObject[] page, CancellationToken cancellationToken)
    {
        List<ObjectId> known = await catalog.QueryAsync(db => db.ListBlobObjectsAsync(page[0].Id, page[^1].Id));
        await Task.WhenAll(page.ExceptBy(known, static blob => blob.Id).Select(
            stray => catalog.WriteAsync(db => db.NoteStrayBlobAsync(BlobNetwork.Place(stray, bytes: 0)), cancellationToken)));
    }
}
