using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>Lets S3 go on from names that lack some of its commits.</summary>
internal sealed class LossAcceptance(
    DatabaseStatus database, BlobAccount account, SnapshotIndex index, NetworkClock clock, CommitGuard? guard = null)
{
    private const int PageSize = 5000;

    private static readonly TimeSpan HoldTime = TimeSpan.FromDays(7);

    /// <inheritdoc cref="RowIds.SkipLost"/>
    public async Task SkipLostIdsAsync(SqlSession db, long known = 0)
    {
        await db.FlushAsync();
        long own = guard is null ? 0 : (await guard.GetMarkAsync()).LastId;
        DateTimeOffset now = clock.Underlying.GetUtcNow();
        RowIds.SkipLost(db, database.PendingRecovery is { Date: var date } && date > now ? date : now, Math.Max(known, own));
    }

    /// <summary>
    /// Call this in the transaction that restores the names. During a recovery, it also holds the blobs that no object uses, before
    /// maintenance can take them for garbage. They may belong to the lost objects, and a newer database may still turn up.
    /// </summary>
    public async Task AcceptAsync(SqlSession db)
    {
        if (guard is null)
            return;
        await guard.AcceptLossAsync(db);
        if (database.PendingRecovery is null)
            return;

        db.AllowLongStatements();
        for (ObjectId? after = null; account.ListObjects(after, PageSize) is [.., var last] page; after = last.Id)
        {
            IEnumerable<ObjectId> blobs = page.OfType<BlobObject>().Select(static blob => blob.Id);
            await ReplacedBlobs.AddUnusedAsync(db, blobs.Where(id => account.Holds(id) && index.Find(id) is null));
        }

        ReplacedBlobs.KeepUntil(db, FindLatestTime(db) + HoldTime);
    }

    /// <summary>
    /// After a start, the network's time resumes at the ledger's last block, which may be days old. This machine's clock may be behind too.
    /// </summary>
    private DateTimeOffset FindLatestTime(SqlSession db)
    {
        var ofDatabase = DateTimeOffset.FromUnixTimeMilliseconds(db.Counts!.Time);
        return new[] { clock.GetUtcNow(), clock.Underlying.GetUtcNow() + clock.Offset, ofDatabase + clock.Offset }.Max();
    }
}
