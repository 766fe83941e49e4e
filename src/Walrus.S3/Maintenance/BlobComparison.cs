using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Compares blobs in the catalog with the ledger, and corrects the catalog. The methods return the number of corrections.
/// </summary>
internal sealed class BlobComparison(CatalogDatabase catalog, BlobAccount account, BlobMaintenance maintenance)
{
    /// <summary>Compares objects in both directions, because either side may lack them.</summary>
    public async Task<int> CompareAsync(ObjectId[] objects, CancellationToken cancellationToken)
    {
        List<BlobRow> rows = [];
        List<BlobObject> strays = [];
        foreach (ObjectId id in objects)
        {
            if (await catalog.QueryAsync(db => db.FindBlobAsync(id)) is { } row)
                rows.Add(row);
            else if (account.Find(id) is { } stray)
                strays.Add(stray);
        }

        await RecordStraysAsync(strays, cancellationToken);
        return await CorrectRowsAsync(rows, cancellationToken);
    }

    /// <summary>
    /// Checks catalog rows against the ledger. Finds wrong end epochs, blobs that are missing, and blobs that have reappeared.
    /// </summary>
    public async Task<int> CorrectRowsAsync(List<BlobRow> rows, CancellationToken cancellationToken)
    {
        rows = rows.FindAll(row => !IsRight(row));
        if (rows.Count == 0)
            return 0;

        // Catch up first, because another gateway may have written a row for a blob that this replica has not seen yet.
        await account.CatchUpAsync(cancellationToken);
        List<BlobRow> revived = rows.FindAll(IsBack);
        List<BlobRow> orphans = rows.FindAll(NeedsRescuePlan);
        if (revived.Count + orphans.Count > 0)
        {
            await catalog.WriteAsync(
                db =>
                {
                    revived.ForEach(row => db.Revive(row.Object));
                    orphans.ForEach(row => db.ScheduleRescue(row.Id, isPossible: !row.IsScheduled));
                },
                cancellationToken);
        }

        IEnumerable<BlobRow> wrong = rows.Where(row => row.IsNeeded && !IsRight(row));
        ObjectId[] stale = [.. wrong.Concat(revived.Where(row => account.Holds(row.Object))).Select(static row => row.Object)];
        if (stale.Length > 0)
            await maintenance.CopyFromLedgerAsync(stale, cancellationToken);
        return stale.Length + revived.Count + orphans.Count;
    }

    /// <summary>Checks a page of the account's objects against the catalog, to find blobs that failed uploads left behind.</summary>
    public async Task FindStraysAsync(LedgerObject[] page, CancellationToken cancellationToken)
    {
        if (page.Length == 0)
            return;
        List<ObjectId> known = await catalog.QueryAsync(db => db.ListBlobObjectsAsync(page[0].Id, page[^1].Id));
        BlobObject[] strays = [.. page.OfType<BlobObject>().ExceptBy(known, static blob => blob.Id)];
        if (strays.Where(HasLockRecords).Select(static blob => blob.Id).ToArray() is [_, ..] records)
            await catalog.WriteAsync(db => DroppedLocks.AddAsync(db, records), cancellationToken);
        await RecordStraysAsync(strays, cancellationToken);
    }

    private static bool HasLockRecords(BlobObject blob) => blob.Attributes?.Find(LockEvidence.Attribute) is not null;

    private bool IsRight(BlobRow row) => row.State == BlobState.Kept && account.FindHeld(row.Object)?.End.Value == row.EndEpoch;

    /// <summary>
    /// Returns whether the rescue of a lost blob must be scheduled or canceled. After a restore, the catalog and the ledger may have
    /// different objects for the same blob. Locked blobs are handled separately.
    /// </summary>
    private bool NeedsRescuePlan(BlobRow row) => row is { Live: > 0, IsPermanent: false }
        && !account.Holds(row.Object) && row.IsScheduled != account.IsCertified(row.Blob);

    private bool IsBack(BlobRow row) =>
        row.State == BlobState.Gone && (row.Live > 0 ? account.Holds(row.Object) : account.Find(row.Object) is not null);

    private Task RecordStraysAsync(IEnumerable<BlobObject> strays, CancellationToken cancellationToken) => Task.WhenAll(
        strays.Select(stray => catalog.WriteAsync(db => db.RecordStrayBlobAsync(BlobNetwork.Place(stray, bytes: 0)), cancellationToken)));
}
