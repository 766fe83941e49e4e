using System.Data;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>What must be checked before deleting a blob object, which is the ledger entry that pays for a blob.</summary>
/// <param name="HasFiles">Whether the blob holds data for an object version, an uploaded part or a lock record.</param>
/// <param name="IsNeededByBlobId">Whether a file, a backup or the last snapshot needs another blob object with the same blob id.</param>
/// <param name="Keeper">Another blob object that has the same blob id and is still in use, or null.</param>
internal sealed record BlobUses(long Id, ObjectId Object, bool HasFiles, bool IsHeld, bool IsNeededByBlobId, ObjectId? Keeper);

/// <summary>A blob without live bytes. <c>WasMoved</c> says whether some of its files live on in other blobs.</summary>
internal sealed record EmptiedBlob(long Id, BlobId Blob, bool WasMoved);

/// <summary>
/// The queries of <c>BlobDeleter</c> and <c>UnneededBlobs</c>. They find unused blobs, report what still depends on them, and mark them as
/// being deleted.
/// </summary>
internal static class DeletableBlobs
{
    public const string Index = "blob_by_blob_id";

    public const string CreateIndex = $"CREATE INDEX {Index} ON blob (blob_id) WHERE {MayNeedBytes}";

    /// <summary>
    /// Sets the <c>moved</c> flag where earlier releases may have missed it. The flag protects an emptied blob while the last snapshot
    /// still points to that blob.
    /// </summary>
    public const string MarkUnknownMoves = $"""
        UPDATE blob SET moved = 1 WHERE {BlobTable.IsDead} AND id IN (SELECT row_id FROM change) AND EXISTS (
            SELECT 1 FROM change c JOIN extent e ON e.id = c.row_id, state s
            WHERE e.id <= s.snapshot_last_id AND e.blob > s.snapshot_last_id)
        """;

    private const string Kept = "0", Deleting = "1", Gone = "2";

    private const string MayNeedBytes = "(live > 0 OR released = 0 OR purge_at IS NOT NULL)";

    // The hold is read in the transaction that marks a blob for deletion, so no blob can slip past a backup that has just begun.
    private static readonly string MayGo = $"{BlobTable.IsDead} AND NOT {RunHolds.CoverBlob}";

    private const string Twins = $"FROM blob t WHERE t.blob_id = l.blob_id AND t.id <> l.id AND {MayNeedBytes}";

    // Matches a lost blob whose files have been stored again since the last snapshot.
    private const string IsJustRescued = $"t.state = {Gone} AND t.purge_at IS NOT NULL AND t.id IN (SELECT row_id FROM change)";

    // Selects those of the blobs in "dead" that the last snapshot does not refer to, or that are already being deleted.
    private const string SelectOutsideSnapshot = $"""
        SELECT id FROM dead EXCEPT SELECT row_id FROM change WHERE EXISTS (SELECT 1 FROM dead)
        UNION SELECT id FROM dead WHERE state = {Deleting} OR id > (SELECT snapshot_last_id FROM state WHERE snapshot_token IS NULL)
        """;

    /// <summary>Returns whether any unused blob can be deleted without a grace period. A new snapshot may be needed first.</summary>
    public static async Task<bool> HasReleasedBlobAsync(this SqlSession db) =>
        await db.NumberAsync($"SELECT id FROM blob WHERE {MayGo} AND released = 1 LIMIT 1") != 0;

    /// <summary>Finds the blobs of a bucket that have been unreferenced for the grace period.</summary>
    public static Task<List<long>> FindDeadBlobsAsync(this SqlSession db, long bucket, TimeSpan grace, int limit) =>
        db.FindOutsideSnapshotAsync("bucket = $2 AND touched <= $3", limit, bucket, db.Now - grace);

    /// <summary>
    /// Finds unreferenced blobs in any bucket. A blob is normally returned only after the grace period, because an upload may still start
    /// to use it. The grace period does not apply to blobs that are marked as <c>released</c>.
    /// </summary>
    public static Task<List<long>> FindReleasedBlobsAsync(this SqlSession db, TimeSpan grace, int limit) =>
        db.FindOutsideSnapshotAsync("(released = 1 OR touched <= $2)", limit, db.Now - grace);

    /// <summary>Finds blobs whose files have all been deleted by users. The last snapshot may still refer to those files.</summary>
    public static Task<List<long>> FindBlobsOfDeletedFilesAsync(this SqlSession db, int limit) => db.QueryAsync(
        $"SELECT id FROM blob WHERE {MayGo} AND released = 1 AND moved = 0 LIMIT $1", static row => row.GetInt64(0), limit);

    /// <summary>Lists the blobs of an encoding that are released, and that the ledger may still have.</summary>
    public static Task<List<EmptiedBlob>> ListEmptiedBlobsAsync(this SqlSession db, BucketEncoding encoding, int limit) => db.QueryAsync(
        $"SELECT id, blob_id, moved FROM blob WHERE {BlobTable.IsDead} AND released = 1 AND compact = $1 ORDER BY touched LIMIT $2",
        static row => new EmptiedBlob(row.GetInt64("id"), BcsFormat.FromBytes<BlobId>((byte[])row["blob_id"]), row.GetFlag(2)),
        (int)encoding, limit);

    /// <summary>Selects those of the given blobs that are released, and that the last snapshot does not refer to.</summary>
    public static Task<List<long>> SelectReleasedAsync(this SqlSession db, long[] blobs) => db.QueryAsync(
        $"""
        WITH dead AS (SELECT id, state FROM blob WHERE id {db.InList} AND live = 0 AND released = 1)
        {SelectOutsideSnapshot}
        """,
        static row => row.GetInt64(0), blobs);

    public static Task<List<BlobUses>> FindUsesAsync(this SqlSession db, List<long> blobs) => db.QueryAsync(
        $"""
        SELECT l.id, l.object_id, {HoldTable.IsHeld("l")} AS is_held,
            EXISTS (SELECT 1 FROM extent e WHERE e.blob IS NOT NULL AND e.blob = l.id) AS has_files,
            EXISTS (SELECT 1 {Twins} AND (t.live > 0 OR {HoldTable.IsHeld("t")} OR ({IsJustRescued}))) AS is_needed,
            (SELECT t.object_id {Twins} AND (t.live > 0 OR {HoldTable.IsHeld("t")}) AND t.state = {Kept} LIMIT 1) AS keeper
        FROM blob l WHERE l.id {db.InList}
        """,
        static row => new BlobUses(
            row.GetInt64("id"), row.GetObjectId("object_id"), row.GetBoolean("has_files"), row.GetBoolean("is_held"),
            row.GetBoolean("is_needed"), row.IsDBNull("keeper") ? null : row.GetObjectId("keeper")),
        blobs.ToArray());

    /// <summary>Marks blobs as being deleted, so that no upload can start to use them.</summary>
    public static void MarkDeleting(this SqlSession db, long[] blobs) =>
        db.Execute($"UPDATE blob SET state = {Deleting} WHERE id {db.InList}", blobs);

    /// <summary>
    /// Cancels the deletion of blobs that turned out to be needed, and recounts how many of their bytes are in use. The blobs continue to
    /// be renewed, and are checked again after another grace period.
    /// </summary>
    public static void KeepNeeded(this SqlSession db, long[] blobs)
    {
        db.Execute(
            $"""
            UPDATE blob SET state = {Kept}, released = 0, touched = $2, size = CASE WHEN size = 0 THEN 1 ELSE size END,
                live = (SELECT coalesce(sum(e.length), 0) FROM extent e WHERE e.blob IS NOT NULL AND e.blob = blob.id)
            WHERE id {db.InList}
            """,
            blobs, db.Now);

        // Snapshots ignore blobs that have no bucket, so detach the empty blobs from their buckets. Their rows are updated periodically,
        // and each update would otherwise trigger a new snapshot.
        db.Execute($"UPDATE blob SET bucket = {BlobTable.NoBucket} WHERE id {db.InList} AND live = 0", blobs);
    }

    /// <summary>
    /// Finds unused blobs that the last snapshot does not refer to. Also includes blobs that are already being deleted. There may be
    /// millions, so only the oldest are examined.
    /// </summary>
    private static Task<List<long>> FindOutsideSnapshotAsync(this SqlSession db, string filter, params object?[] values) => db.QueryAsync(
        $"""
        WITH dead AS (SELECT id, state FROM blob WHERE {MayGo} AND {filter} ORDER BY touched LIMIT 2000)
        {SelectOutsideSnapshot}
        LIMIT $1
        """,
        static row => row.GetInt64(0), values);
}
