using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Http;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Deletes blobs that are no longer needed. After a restore, the catalog may list a needed blob as unused. Each blob is therefore checked
/// again, in the database transaction that marks it for deletion. Each method returns the number of blobs checked.
/// </summary>
/// <remarks>
/// The check covers the extents, the holds, the snapshot chain on the ledger, and the other rows with the same blob id. A blob that is
/// still needed gets a corrected row, and is renewed.
/// </remarks>
internal sealed class BlobDeleter(
    CatalogDatabase catalog, BlobAccount account, SnapshotIndex snapshots, HoldRecovery holds, BlobReuse reuse)
{
    public const int MaxDeletions = 1000;

    private const int BlobsPerBatch = TransactionLimits.MaxCommands;

    private readonly ConcurrencyLimiter _deleting = Limiters.Create(1, waiting: int.MaxValue);

    /// <summary>Deletes blobs that have been unreferenced for the grace period and are not referenced by the last snapshot.</summary>
    public async Task<int> DeleteAsync(long bucket, CancellationToken cancellationToken)
    {
        // A restored catalog does not show which blobs the last snapshot needs, so delete nothing until the next snapshot.
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        if (state.IsRestored || (state.Head is { } head && !account.Holds(head)))
            return 0;

        int deleted = 0;
        for (int batch = BlobsPerBatch; batch == BlobsPerBatch && deleted < MaxDeletions; deleted += batch)
            batch = await DeleteAsync(db => db.FindDeadBlobsAsync(bucket, BlobNetwork.GracePeriod, BlobsPerBatch), cancellationToken);
        return deleted;
    }

    /// <summary>
    /// Deletes a batch of unused blobs from any bucket. A blob qualifies if it is marked as <c>released</c> or its grace period has ended.
    /// Blobs that the last snapshot needs are kept.
    /// </summary>
    public Task<int> DeleteReleasedAsync(CancellationToken cancellationToken) =>
        DeleteAsync(static db => db.FindReleasedBlobsAsync(BlobNetwork.GracePeriod, BlobsPerBatch), cancellationToken);

    /// <summary>
    /// Deletes the blobs of deleted S3 objects without waiting for a new snapshot. Restoring the current snapshot would then list objects
    /// that have no data. Use this method only when a new snapshot does not fit.
    /// </summary>
    public Task<int> GiveUpDeletedObjectsAsync(CancellationToken cancellationToken) =>
        DeleteAsync(static db => db.FindBlobsOfDeletedFilesAsync(BlobsPerBatch), cancellationToken);

    /// <summary>Deletes a batch of blobs. The account keeps their reservations for later uploads.</summary>
    private async Task<int> DeleteAsync(Func<SqlSession, Task<List<long>>> find, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _deleting.AcquireAsync(1, cancellationToken);
        if (await catalog.QueryAsync(find) is [] || !await reuse.TrySettleAsync(cancellationToken))
            return 0;
        await holds.RecoverAsync(cancellationToken);
        await account.CatchUpAsync(cancellationToken);
        SnapshotLink? newest = await snapshots.FindNewestAsync(cancellationToken);
        (ObjectId[] dead, int kept) = await catalog.WriteAsync(async db => await MarkAsync(db, await find(db), newest), cancellationToken);

        await account.CatchUpAsync(cancellationToken);
        await account.SubmitAsync([.. dead.Select(account.Find).OfType<BlobObject>().Select(Remove)], cancellationToken);
        await catalog.WriteAsync(
            async db =>
            {
                foreach (ObjectId id in dead)
                    await db.MarkGoneAsync(id);
            },
            cancellationToken);
        return dead.Length + kept;

        // Permanent blobs cannot be deleted, so they are burned. That removes only the ledger's record, and the nodes keep any locked data
        // until it expires.
        Command Remove(BlobObject blob) => blob.Deletable && blob.End > account.Epoch ? new DeleteBlob(blob.Id) : new BurnBlob(blob.Id);
    }

    private async Task<(ObjectId[] Dead, int Kept)> MarkAsync(SqlSession db, List<long> candidates, SnapshotLink? newest)
    {
        ObjectId?[] heads = [newest?.Blob.Id, (await SnapshotState.ReadAsync(db)).Head];
        HashSet<ObjectId> snapshot = [.. heads.Distinct().SelectMany(snapshots.ChainOf).Select(static link => link.Blob.Id)];
        ILookup<bool, BlobUses> needed = (await db.FindUsesAsync(candidates)).ToLookup(blob => IsNeeded(blob, snapshot));
        db.KeepNeeded([.. needed[true].Select(static blob => blob.Id)]);
        db.MarkDeleting([.. needed[false].Select(static blob => blob.Id)]);
        return ([.. needed[false].Select(static blob => blob.Object)], needed[true].Count());
    }

    private bool IsNeeded(BlobUses blob, HashSet<ObjectId> snapshot)
    {
        if (blob.HasFiles || blob.IsHeld || snapshot.Contains(blob.Object))
            return true;

        // Several ledger objects can pay for the same blob, and a needed blob must keep at least one. Ask the ledger whether another one
        // exists, because the catalog may be wrong after a restore.
        bool isKeptByAnother = blob.Keeper is { } keeper && account.Holds(keeper);
        return blob.IsNeededByBlobId && account.Holds(blob.Object) && !isKeptByAnother;
    }
}
