using Walrus.Core.Identifiers;
using Walrus.Grains.Time;
using Walrus.Ledger.Objects;
using Walrus.S3.Extents;
using Walrus.S3.Names;

namespace Walrus.S3.Keeping;

/// <summary>Compares the account's blobs on the ledger with the database. That finds the blobs of stores that failed, and snapshots that are obsolete.</summary>
internal sealed class AccountKeeper(NameDatabase names, BlobAccount account, NameSnapshots snapshots, BucketKeeper keeper, NetworkClock clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5), RowRetention = TimeSpan.FromDays(1);

    private (DateTimeOffset Time, Epoch Epoch) _due;

    /// <summary>Returns the number of blobs that it deleted.</summary>
    public async Task<int> SweepAsync(CancellationToken cancellationToken)
    {
        // With short epochs, a snapshot has to be found before it ends.
        if (clock.GetUtcNow() < _due.Time && account.Epoch < _due.Epoch)
            return 0;

        // This throws if the database lacks names: their blobs would all look unclaimed.
        List<BlobObject> needed = await snapshots.FindNeededBlobsAsync(cancellationToken);
        await names.WriteAsync(async db =>
        {
            await db.ExecuteAsync("UPDATE blob SET live = 0 WHERE bucket = $1 AND live > 0", BlobTable.NoBucket);
            foreach (BlobObject blob in needed)
                await db.ClaimBlobAsync(BlobTable.NoBucket, new Placement(blob, (long)blob.Size), (long)blob.Size);
            await db.ExecuteAsync($"DELETE FROM blob WHERE 2 * live <= size AND live = 0 AND state = {BlobTable.Gone} AND touched <= $1", db.Now - RowRetention);
        });

        foreach (BlobObject[] page in account.ListBlobs().Where(static page => page.Length > 0))
            await NoteStraysAsync(page);

        int deleted = 0;
        while (deleted < 1000 && await keeper.DeleteAsync(BlobTable.NoBucket, cancellationToken) is > 0 and var count)
            deleted += count;
        _due = (clock.GetUtcNow() + Period, account.Epoch.Plus(Math.Max(account.MaxEpochs / 4, 1)));
        return deleted;
    }

    private async Task NoteStraysAsync(BlobObject[] page)
    {
        List<ObjectId> known = await names.ReadAsync(db => db.QueryAsync(
            "SELECT object_id FROM blob WHERE object_id BETWEEN $1 AND $2", static row => row.GetObjectId(0), page[0].Id, page[^1].Id));
        await Task.WhenAll(page.ExceptBy(known, static blob => blob.Id).Select(stray => names.WriteAsync(db => db.NoteStrayBlobAsync(stray))));
    }
}
