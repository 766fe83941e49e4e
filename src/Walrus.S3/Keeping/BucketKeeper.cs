using Microsoft.Extensions.Logging;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.S3.Extents;
using Walrus.S3.Names;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Keeping;

/// <summary>
/// The chores that keep objects for as long as they have a name, although blobs end. Each handles one bounded batch and returns its size.
/// Times are the network's.
/// </summary>
internal sealed partial class BucketKeeper(
    NameDatabase names, BlobAccount account, BlobNetwork network, ContentReader reader, SpoolSpace space, S3Metrics metrics, ILogger<BucketKeeper> logger)
{
    /// <summary>A blob that nothing names stays this long, for the reads and uploads that are under way.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(30);

    private const int QuiltsPerBatch = 10;

    // These repeat the conditions of the partial indexes.
    private const string IsEnding = $"state = {BlobTable.Kept} AND size > 0 AND end_epoch <= $1";
    private const string IsDying = "2 * live <= size";
    private const string IsMostlyDead = $"2 * live < size AND live > 0 AND state = {BlobTable.Kept}";
    private const string IsDead = $"live = 0 AND state <> {BlobTable.Gone}";

    // A file that is deleted within this time never reaches the network, and a quilt is left alone while its files are being deleted.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWaitForFullQuilt = TimeSpan.FromMinutes(5);

    private Epoch HalfLifeAhead => account.Epoch.Plus(account.MaxEpochs / 2);

    /// <summary>The buckets that may have a chore due. A deleted one is among them while copies still use its blobs.</summary>
    public Task<List<long>> FindBusyBucketsAsync() => names.ReadAsync(db => db.QueryAsync(
        $"""
        SELECT bucket FROM blob WHERE {IsEnding}
        UNION SELECT bucket FROM extent WHERE blob IS NULL AND created <= $2
        UNION SELECT bucket FROM blob WHERE {IsDying} AND touched <= $2 AND ({IsMostlyDead} OR {IsDead} AND touched <= $3)
        """,
        static row => row.GetInt64(0), HalfLifeAhead, db.Now - SettlingTime, db.Now - GracePeriod));

    /// <summary>Extends the blobs that have less than half of the longest lifetime left, those that end first before the others.</summary>
    public async Task<int> ProlongAsync(long bucket, CancellationToken cancellationToken)
    {
        List<ObjectId> ending = await names.ReadAsync(db => db.QueryAsync(
            $"SELECT object_id FROM blob WHERE {IsEnding} AND bucket = $2 ORDER BY end_epoch LIMIT $3",
            static row => row.GetObjectId(0), HalfLifeAhead, bucket, TransactionLimits.MaxCommands));
        if (ending.Count == 0)
            return 0;

        // When money is short, all blobs get a few epochs instead of a few blobs getting all.
        await account.CatchUpAsync(cancellationToken);
        ulong affordable = Math.Max(account.EpochsCovered(await names.ReadAsync(BlobTable.CountUnitsAsync)) / 2 ?? ulong.MaxValue, 1);
        await account.SubmitAsync(
            [.. ending.Where(account.Holds).Select(account.Find).OfType<BlobObject>().Where(blob => blob.End <= HalfLifeAhead)
                .Select(blob => new ExtendBlob(blob.Id, (uint)Math.Min(affordable, account.Epoch.Value + account.MaxEpochs - blob.End.Value)))],
            cancellationToken);

        await names.WriteAsync(async db =>
        {
            foreach (ObjectId id in ending)
            {
                if (account.Holds(id))
                    await db.ExecuteAsync("UPDATE blob SET end_epoch = $2 WHERE object_id = $1", id, account.Find(id)!.End);
                else if (await MarkGoneAsync(db, id) > 0)
                    ReportLoss(id);
            }
        });
        return ending.Count;
    }

    /// <summary>Moves small files from the database into full quilts, and into a partial one when they have waited too long.</summary>
    public async Task<int> PackAsync(long bucket, CancellationToken cancellationToken)
    {
        List<(long Id, long Length, bool IsOverdue)> waiting = await names.ReadAsync(db => db.QueryAsync(
            "SELECT id, length, created FROM extent WHERE blob IS NULL AND bucket = $1 AND created <= $2 ORDER BY created LIMIT $3",
            row => (row.GetInt64(0), row.GetInt64(1), db.Now - row.GetTime(2) >= MaxWaitForFullQuilt),
            bucket, db.Now - SettlingTime, QuiltsPerBatch * network.FilesPerQuilt));
        int count = waiting is [{ IsOverdue: true }, ..] ? waiting.Count : waiting.Count - waiting.Count % network.FilesPerQuilt;
        await MoveAsync(bucket, waiting.Take(count).Select(static file => (file.Id, file.Length)), cancellationToken);
        return count;
    }

    /// <summary>Moves the remaining files of mostly dead quilts into new ones.</summary>
    public async Task<int> RewriteAsync(long bucket, CancellationToken cancellationToken)
    {
        // At random, so that a quilt which cannot be read does not block the others for good.
        List<(long Id, long Length)> files = await names.ReadAsync(db => db.QueryAsync(
            $"""
            SELECT id, length FROM extent WHERE blob IS NOT NULL AND blob IN
                (SELECT id FROM blob WHERE {IsDying} AND {IsMostlyDead} AND bucket = $1 AND touched <= $2 ORDER BY random() LIMIT $3)
            """,
            static row => (row.GetInt64(0), row.GetInt64(1)), bucket, db.Now - SettlingTime, QuiltsPerBatch));
        return await MoveAsync(bucket, files, cancellationToken);
    }

    /// <summary>Deletes blobs that nothing has named for the grace period, and that the last snapshot does not name either.</summary>
    public async Task<int> DeleteAsync(long bucket, CancellationToken cancellationToken)
    {
        const string Due = $"SELECT id FROM blob WHERE {IsDying} AND {IsDead} AND bucket = $1 AND touched <= $2";
        if (await names.ReadAsync(db => db.NumberAsync($"{Due} LIMIT 1", bucket, db.Now - GracePeriod)) == 0)
            return 0;

        // A blob that is still in the table of changes was alive, for all the last snapshot knows.
        List<ObjectId> dead = await names.WriteAsync(db => db.QueryAsync(
            $"""
            UPDATE blob SET state = {BlobTable.Deleting}
            WHERE id IN ({Due} EXCEPT SELECT row_id FROM change UNION {Due} AND state = {BlobTable.Deleting} LIMIT $3) RETURNING object_id
            """,
            static row => row.GetObjectId(0), bucket, db.Now - GracePeriod, TransactionLimits.MaxCommands / 2));

        await account.CatchUpAsync(cancellationToken);
        await account.SubmitAsync([.. dead.Select(account.Find).OfType<BlobObject>().SelectMany(Remove)], cancellationToken);
        await names.WriteAsync(async db =>
        {
            foreach (ObjectId id in dead)
                await MarkGoneAsync(db, id);
        });
        return dead.Count;

        Command[] Remove(BlobObject blob) =>
            blob.Deletable && blob.End > account.Epoch ? [new DeleteBlob(blob.Id), new DestroyReservation(blob.Storage.Id)] : [new BurnBlob(blob.Id)];
    }

    /// <summary>Sorted by length, the files of a quilt fill their columns about equally. Returns how many were moved.</summary>
    private async Task<int> MoveAsync(long bucket, IEnumerable<(long Id, long Length)> files, CancellationToken cancellationToken)
    {
        int moved = 0;
        foreach (List<(long Id, long Length)> group in network.GroupIntoQuilts(files.OrderBy(static file => file.Length), static file => file.Length))
        {
            List<Extent> extents = await names.ReadAsync(db => db.FindExtentsAsync(group.Select(static file => file.Id)));
            extents.RemoveAll(extent => extent.Location is { } location && network.IsBlocked(location.Blob));
            if (extents.Count == 0)
                continue;

            Placement[] placements = await StoreCopiesAsync(extents, cancellationToken);
            await names.WriteAsync(async db =>
            {
                foreach ((Extent extent, Placement placement) in extents.Zip(placements))
                    await db.MoveExtentAsync(bucket, extent, placement);
            });
            moved += extents.Count;
        }

        return moved;
    }

    /// <summary>The bytes move as they are, still encrypted.</summary>
    private async Task<Placement[]> StoreCopiesAsync(List<Extent> extents, CancellationToken cancellationToken)
    {
        List<IBlobSource> copies = [];
        try
        {
            foreach (Extent extent in extents)
            {
                copies.Add(extent.Data is { } data ? new MemoryBlobSource(data) : new BlobSpool(space));
                if (copies[^1] is BlobSpool spool)
                    await reader.CopyStoredAsync(extent, new ByteRange(0, extent.Length), bytes => spool.WriteAsync(bytes, cancellationToken), cancellationToken);
            }

            return await network.StoreAsync(copies, cancellationToken);
        }
        finally
        {
            foreach (BlobSpool spool in copies.OfType<BlobSpool>())
                await spool.DisposeAsync();
        }
    }

    /// <summary>Returns the bytes that objects still needed. The row stays for a while, so that a stalled upload cannot claim the blob.</summary>
    private static Task<long> MarkGoneAsync(SqlSession db, ObjectId id) =>
        db.NumberAsync($"UPDATE blob SET state = {BlobTable.Gone}, touched = $2 WHERE object_id = $1 RETURNING live", id, db.Now);

    private void ReportLoss(ObjectId id)
    {
        metrics.CountChore("prolong", "lost", 1);
        LogLoss(id);
    }

    [LoggerMessage(1, LogLevel.Error, "The blob object {Blob} has expired or left the S3 account, so the S3 objects in it are lost.")]
    private partial void LogLoss(ObjectId blob);
}
