using System.Data;
using System.Data.Common;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The state of a blob. A <c>Gone</c> blob that still has live bytes counts as lost.</summary>
internal enum BlobState { Kept, Deleting, Gone }

/// <summary>A blob object that the S3 account owns.</summary>
internal sealed record BlobRow(long Id, ObjectId Object, BlobId Blob, long EndEpoch, long Live, BlobState State)
{
    /// <summary>Whether the blob is renewed because objects, an upload or a hold need it.</summary>
    public bool IsNeeded { get; init; }

    /// <summary>Whether the blob's files are scheduled to move to another blob.</summary>
    public bool IsScheduled { get; init; }

    public bool IsPermanent { get; init; }
}

/// <summary>
/// The table <c>blob</c>, which has one row for each blob object of the account and counts the bytes that extents still use. Uploads and
/// maintenance synchronize on the column <c>state</c>: a blob is marked before it is deleted, and an upload cannot claim a marked blob.
/// </summary>
internal static class BlobTable
{
    /// <summary>The bucket id for snapshots and for blobs that no upload has claimed.</summary>
    public const long NoBucket = 0;

    /// <summary>
    /// The condition for blobs that are still needed, which matches a partial index. An empty blob that is not released belongs to an
    /// upload or a hold.
    /// </summary>
    public const string IsNeeded = $"state = {Kept} AND size > 0 AND (live > 0 OR released = 0)";

    /// <summary>The value of <c>purge_at</c> for a blob that must be rewritten even if all its files are live.</summary>
    public const string AtOnce = "0";

    public const string CreateSparseIndex = $"CREATE INDEX blob_sparse ON blob (touched) WHERE {IsSparse}";

    public const string CreateSweepIndexes = $"""
        CREATE INDEX blob_unclaimed ON blob (bucket, live) WHERE bucket = 0;
        CREATE INDEX blob_unpurged ON blob (bucket) WHERE {HasDeletedFiles};
        CREATE INDEX blob_lost ON blob (state) WHERE {IsLost}
        """;

    public const string IsDead = $"{IsSparse} AND live = 0 AND state <> {Gone}";

    // The older index blob_dying is equivalent, but its condition is written in a form that SQLite never matches to a query.
    private const string IsSparse = "size - 2 * live >= 0";

    private const string Kept = "0", Deleting = "1", Gone = "2";

    private const string Columns = "id, bucket, object_id, blob_id, units, end_epoch, size, live, touched, state, locked_epoch";
    private const string Values = $"$1, $2, $3, $4, $5, $6, $7, $8, $9, {Kept}, $10";
    private const string Insert = $"INSERT INTO blob ({Columns}) VALUES ({Values}) ON CONFLICT (object_id) DO";

    private const string AddLiveBytes = $"""
        bucket = $2, size = $7, live = blob.live + $8, touched = $9,
            locked_epoch = CASE WHEN blob.locked_epoch > $10 THEN blob.locked_epoch ELSE $10 END
        WHERE blob.state = {Kept} RETURNING id
        """;

    private const string ClaimWithEncoding = $"""
        INSERT INTO blob ({Columns}, compact, mergeable, merges) VALUES ({Values}, $11, $12, $13)
        ON CONFLICT (object_id) DO UPDATE SET compact = $11, mergeable = $12, merges = $13, {AddLiveBytes}
        """;

    // Each of these constants repeats the condition of a partial index. Lock records contain the location of each file in a permanent
    // quilt, so such a quilt is never rewritten. "state + 0" keeps the planner from blob_encoded, which has nearly every blob.
    public const string IsMostlyDead = $"{IsSparse} AND 2 * live < size AND live > 0 AND state + 0 = {Kept} AND locked_epoch IS NULL";
    public const string IsPurging = $"""
        purge_at IS NOT NULL AND live > 0 AND (live < size OR state = {Gone} OR purge_at = {AtOnce})
        AND state <> {Deleting} AND locked_epoch IS NULL
        """;
    private const string HasDeletedFiles =
        $"size - live > 0 AND live > 0 AND state = {Kept} AND purge_at IS NULL AND locked_epoch IS NULL";
    private const string IsLost = $"state = {Gone} AND live > 0";

    private const string SelectRows = $"""
        SELECT id, object_id, blob_id, end_epoch, live, state, purge_at, locked_epoch, CASE WHEN {IsNeeded} THEN 1 ELSE 0 END AS needed
        FROM blob
        """;

    /// <summary>Adds live bytes to a blob, and restarts its grace period. Returns its row's id.</summary>
    public static async Task<long> ClaimBlobAsync(this SqlSession db, long bucket, Placement placement, long bytes)
    {
        // A placement with these defaults leaves the encoding and the merge state of an existing row as they are.
        object?[] row = await db.ToRowAsync(bucket, placement, bytes);
        long id = placement is { Encoding: BucketEncoding.Full, IsMergeable: false, Merges: 0 }
            ? await db.NumberAsync($"{Insert} UPDATE SET {AddLiveBytes}", row)
            : await db.NumberAsync(ClaimWithEncoding, [.. row, (int)placement.Encoding, placement.IsMergeable, placement.Merges]);
        return id > 0 ? id : throw S3Exception.SlowDown("The upload stalled for so long that its first bytes were cleaned up.");
    }

    /// <summary>Starts the grace period of a blob that has no row.</summary>
    public static async Task RecordStrayBlobAsync(this SqlSession db, Placement stray) =>
        db.Execute($"{Insert} NOTHING", await db.ToRowAsync(NoBucket, stray, live: 0));

    public static void ReleaseBlob(this SqlSession db, long blob, long bytes) =>
        db.Execute("UPDATE blob SET live = live - $2, touched = $3, released = 1 WHERE id = $1", blob, bytes, db.Now);

    /// <summary>Marks the given snapshot blobs as live, and all other snapshot blobs as unreferenced.</summary>
    public static async Task KeepSnapshotsAsync(this SqlSession db, IReadOnlyCollection<Placement> needed)
    {
        List<(long Id, ObjectId Object, long Live)> alive = await db.QueryAsync(
            $"SELECT id, object_id, live FROM blob WHERE bucket = {NoBucket} AND live > 0 AND state = {Kept}",
            static row => (row.GetInt64("id"), row.GetObjectId("object_id"), row.GetInt64("live")));
        foreach ((long id, _, long live) in alive.ExceptBy(needed.Select(static blob => blob.Location.Object), static row => row.Object))
            db.ReleaseBlob(id, live);
        foreach (Placement blob in needed.ExceptBy(alive.Select(static row => row.Object), static blob => blob.Location.Object))
        {
            db.Execute(
                $"{Insert} UPDATE SET size = $7, live = $8, touched = $9 WHERE blob.state = {Kept}",
                await db.ToRowAsync(NoBucket, blob, blob.BlobBytes));
        }
    }

    /// <summary>
    /// Marks snapshots and unused blobs for deletion without a grace period. <see cref="KeepSnapshotsAsync"/> does not undo this.
    /// </summary>
    public static async Task DiscardBlobsAsync(this SqlSession db, IEnumerable<Placement> blobs)
    {
        foreach (Placement blob in blobs)
        {
            await db.RecordStrayBlobAsync(blob);
            db.Execute(
                $"""
                UPDATE blob SET state = {Deleting}, live = 0, released = 1, touched = 0
                WHERE object_id = $1 AND (live = 0 OR bucket = {NoBucket})
                """,
                blob.Location.Object);
        }
    }

    public static Task<List<ObjectId>> ListLiveSnapshotBlobsAsync(this SqlSession db) =>
        db.QueryAsync($"SELECT object_id FROM blob WHERE bucket = {NoBucket} AND live > 0 AND state = {Kept}", ReadObjectId);

    /// <summary>Marks unused blobs as <c>released</c>, so that they can be deleted without the usual grace period.</summary>
    public static async Task ReleaseStraysAsync(this SqlSession db, IEnumerable<Placement> strays)
    {
        foreach (Placement stray in strays)
        {
            await db.RecordStrayBlobAsync(stray);
            db.Execute("UPDATE blob SET released = 1 WHERE object_id = $1 AND live = 0", stray.Location.Object);
        }
    }

    /// <summary>
    /// Marks the blobs that a failed write left behind, so that they can be deleted immediately. Ignores database errors, which would
    /// otherwise hide why the write failed. The periodic search for unused blobs later finds any that were not marked.
    /// </summary>
    public static async Task AbandonAsync(this CatalogDatabase catalog, IEnumerable<Placement> blobs) =>
        await catalog.WriteAsync(db => db.ReleaseStraysAsync(blobs), CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Finds the buckets that may have a task due, including deleted buckets whose blobs are still used by copies.</summary>
    public static Task<List<long>> FindBusyBucketsAsync(this SqlSession db, TimeSpan settling, TimeSpan grace) => db.QueryAsync(
        $"""
        SELECT bucket FROM waiting_usage w WHERE (SELECT min(created) FROM extent WHERE blob IS NULL AND bucket = w.bucket) <= $1
        UNION SELECT bucket FROM blob WHERE {IsMostlyDead} AND touched <= $1
        UNION SELECT bucket FROM blob WHERE {IsDead} AND touched <= $2
        UNION SELECT bucket FROM blob WHERE {IsPurging} AND purge_at <= $3
        """,
        static row => row.GetInt64(0), db.Now - settling, db.Now - grace, db.Now);

    /// <summary>
    /// Marks a blob as gone, and returns the number of bytes that objects still need. The row is kept for a while, so that a stalled upload
    /// cannot claim the blob.
    /// </summary>
    public static Task<long> MarkGoneAsync(this SqlSession db, ObjectId id) =>
        db.NumberAsync($"UPDATE blob SET state = {Gone}, touched = $2 WHERE object_id = $1 RETURNING live", id, db.Now);

    /// <summary>
    /// Handles a blob that was marked as gone but exists on the ledger. It is kept if objects or holds may need it, and deleted otherwise.
    /// </summary>
    public static void Revive(this SqlSession db, ObjectId id) => db.Execute(
        $"""
        UPDATE blob SET state = CASE WHEN live > 0 OR EXISTS (SELECT 1 FROM held_blob WHERE object_id = $1) THEN {Kept} ELSE {Deleting} END
        WHERE object_id = $1 AND state = {Gone}
        """,
        id);

    /// <summary>Lets a restore claim a permanent blob that the account no longer owns.</summary>
    public static void KeepAgain(this SqlSession db, ObjectId id) =>
        db.Execute($"UPDATE blob SET state = {Kept} WHERE object_id = $1 AND state = {Gone}", id);

    /// <summary>
    /// Records that a lock needs this permanent blob until the given epoch, and that the blob was extended to <paramref name="end"/>.
    /// </summary>
    public static void RaiseLockedEpoch(this SqlSession db, ObjectId id, long epoch, Epoch end) =>
        db.Execute("UPDATE blob SET locked_epoch = $2, end_epoch = $3 WHERE object_id = $1 AND locked_epoch < $2", id, epoch, end);

    public static void SetEndEpoch(this SqlSession db, ObjectId id, Epoch end) =>
        db.Execute("UPDATE blob SET end_epoch = $2 WHERE object_id = $1", id, end);

    /// <summary>Schedules a purge. The delay is measured from the blob's last change.</summary>
    public static void SchedulePurge(this SqlSession db, long id, TimeSpan delay) =>
        db.Execute("UPDATE blob SET purge_at = touched + $2 WHERE id = $1 AND purge_at IS NULL", id, (long)delay.TotalMilliseconds);

    /// <summary>Schedules moving the files of a lost blob object to a new one, provided that the network still has the bytes.</summary>
    public static void ScheduleRescue(this SqlSession db, long id, bool isPossible) =>
        db.Execute("UPDATE blob SET purge_at = $2 WHERE id = $1", id, isPossible ? db.Now : null);

    public static void ForgetGoneBlobs(this SqlSession db, TimeSpan retention) =>
        db.Execute($"DELETE FROM blob WHERE {IsSparse} AND live = 0 AND state = {Gone} AND touched <= $1", db.Now - retention);

    /// <summary>
    /// Finds quilts that may still expose a deleted public file and have no purge scheduled. No row records whether a deleted file was
    /// encrypted, so this is inferred from the bucket. A deleted bucket is assumed to have been public.
    /// </summary>
    public static Task<List<long>> FindExposedQuiltsAsync(this SqlSession db, int limit) => db.QueryAsync(
        $"""
        SELECT id FROM blob WHERE {HasDeletedFiles}
            AND bucket IN (SELECT bucket FROM blob_usage EXCEPT SELECT id FROM bucket WHERE is_public = 0)
        LIMIT $1
        """,
        static row => row.GetInt64(0), limit);

    public static Task<List<BlobRow>> ScanBlobsAsync(this SqlSession db, long after, int limit) =>
        db.QueryAsync($"{SelectRows} WHERE id > $1 ORDER BY id LIMIT $2", ReadRow, after, limit);

    public static Task<BlobRow?> FindBlobAsync(this SqlSession db, ObjectId id) =>
        db.FindAsync($"{SelectRows} WHERE object_id = $1", ReadRow, id);

    public static Task<List<BlobRow>> FindLostBlobsAsync(this SqlSession db, int limit) =>
        db.QueryAsync($"{SelectRows} WHERE {IsLost} LIMIT $1", ReadRow, limit);

    public static Task<List<ObjectId>> ListBlobObjectsAsync(this SqlSession db, ObjectId first, ObjectId last) =>
        db.QueryAsync("SELECT object_id FROM blob WHERE object_id BETWEEN $1 AND $2", ReadObjectId, first, last);

    /// <summary>Lists the blob objects in a range that files or holds need.</summary>
    public static Task<List<ObjectId>> ListUsedObjectsAsync(this SqlSession db, ObjectId first, ObjectId last) => db.QueryAsync(
        $"SELECT object_id FROM blob l WHERE object_id BETWEEN $1 AND $2 AND ((live > 0 AND bucket <> $3) OR {HoldTable.IsHeld("l")})",
        ReadObjectId, first, last, NoBucket);

    private static async ValueTask<object?[]> ToRowAsync(this SqlSession db, long bucket, Placement placement, long live)
    {
        (BlobLocation blob, long units, long size) = placement;
        return [await db.NewIdAsync(), bucket, blob.Object, blob.Blob, units, blob.EndEpoch, size, live, db.Now, placement.LockedEpoch];
    }

    private static BlobRow ReadRow(DbDataReader row) => new(
        row.GetInt64("id"), row.GetObjectId("object_id"), BcsFormat.FromBytes<BlobId>((byte[])row["blob_id"]), row.GetInt64("end_epoch"),
        row.GetInt64("live"), (BlobState)row.GetInt64("state"))
    {
        IsNeeded = row.GetInt64("needed") != 0,
        IsScheduled = !row.IsDBNull("purge_at"),
        IsPermanent = !row.IsDBNull("locked_epoch"),
    };

    private static ObjectId ReadObjectId(DbDataReader row) => row.GetObjectId(0);
}
