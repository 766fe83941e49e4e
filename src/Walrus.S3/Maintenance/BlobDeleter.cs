using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Http;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>Deletes blobs in bounded batches, and returns their number. It stores nothing, so every writer can use it.</summary>
internal sealed class BlobDeleter(CatalogDatabase catalog, BlobAccount account, SnapshotReader snapshots)
{
    public const int MaxDeletions = 1000;

    private const int BlobsPerBatch = TransactionLimits.MaxCommands;

    private readonly ConcurrencyLimiter _deleting = Limiters.Create(1, waiting: int.MaxValue);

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

    /// <summary>Deletes released blobs even if the last snapshot names them, unless their files were converted or merged.</summary>
    public Task<int> DeleteUnmovedAsync(CancellationToken cancellationToken) => catalog.IsUpgraded
        ? DeleteAsync(static db => db.FindEmptiedBlobsAsync(haveMoved: false, BlobsPerBatch), TimeSpan.Zero, cancellationToken)
        : DeleteReleasedAsync(evenInSnapshot: true, cancellationToken);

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
}
