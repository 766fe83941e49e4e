using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// The table <c>unpacked</c>. When a restore copies files into the database, this table records their former locations in blobs. The table
/// exists only in a restored catalog, and is not part of snapshots.
/// </summary>
internal static class UnpackedExtents
{
    /// <summary>Records the current location of each extent that is listed in the temporary table <c>saved</c>.</summary>
    public const string Remember = """
        INSERT INTO unpacked SELECT e.id, e.created, l.object_id, e.first_column, e.end_column
        FROM saved JOIN extent e ON e.id = saved.id JOIN blob l ON l.id = e.blob
        """;

    public static string Create(ISqlEngine engine) => $"""
        DROP TABLE IF EXISTS unpacked;
        CREATE TABLE unpacked (
            id bigint PRIMARY KEY, created bigint NOT NULL, object_id {engine.Bytes} NOT NULL, first_column bigint, end_column bigint);
        CREATE INDEX unpacked_by_blob ON unpacked (object_id)
        """;

    /// <summary>Returns the next blob whose files a restore has copied into the database, or null if none is left to check.</summary>
    public static async Task<ObjectId?> FindFormerBlobAsync(this SqlSession db, ISqlEngine engine, ObjectId? after) =>
        await db.NumberAsync(engine.CountTables, "unpacked") == 0 ? null : await db.FindAsync(
            "SELECT object_id FROM unpacked WHERE object_id > $1 ORDER BY object_id LIMIT 1", static row => (ObjectId?)row.GetObjectId(0),
            after is { } known ? known : Array.Empty<byte>());

    /// <summary>
    /// Finds a full blob of a bucket with this encoding that was stored after an archive was restored, if no snapshot has been taken
    /// since. No snapshot refers to such a blob. Returns 0 if there is none.
    /// </summary>
    public static async Task<long> FindUnsavedFallbackAsync(this SqlSession db, ISqlEngine engine, BucketEncoding encoding) =>
        !(await SnapshotState.ReadAsync(db)).IsRestored || await db.NumberAsync(engine.CountTables, "unpacked") == 0
            ? 0
            : await db.NumberAsync(
                $"""
                SELECT id FROM blob l WHERE id > (SELECT snapshot_last_id FROM state)
                    AND live > 0 AND state = {(int)BlobState.Kept} AND locked_epoch IS NULL AND compact = 0 AND NOT {HoldTable.IsHeld("l")}
                    AND bucket IN (
                        SELECT bucket FROM bucket_setting WHERE {BucketEncodings.Is(encoding)} AND NOT {BucketEncodings.IsChanging})
                ORDER BY id LIMIT 1
                """);

    /// <summary>Puts the bytes of a blob's files into the database, and lets the blob be deleted without waiting for a snapshot.</summary>
    public static async Task TakeBackAsync(this SqlSession db, long blob, IEnumerable<(Extent File, byte[]? Bytes)> files)
    {
        const string Unpack = """
            UPDATE extent SET data = $2, blob = NULL, first_column = NULL, end_column = NULL WHERE id = $1 AND blob = $3 RETURNING length
            """;
        foreach ((Extent file, byte[]? bytes) in files.Where(static copy => copy.Bytes is not null))
            db.ReleaseBlob(blob, await db.NumberAsync(Unpack, file.Id, bytes, blob));
        db.Execute(
            $"UPDATE blob SET state = {(int)BlobState.Deleting}, touched = 0 WHERE id = $1 AND live = 0 AND state = {(int)BlobState.Kept}",
            blob);
    }

    /// <summary>
    /// Lists the restored files that came from the given blob and have not been packed again. Each result gives the file's former location
    /// in the blob.
    /// </summary>
    public static Task<List<Extent>> ListFormerExtentsAsync(this SqlSession db, ObjectId blob) => db.QueryAsync(
        $"""
        SELECT {ExtentTable.Columns} FROM (
            SELECT x.id, x.length, x.sealed_key, CASE WHEN 1 = 0 THEN x.data END AS data, u.object_id, u.first_column, u.end_column
            FROM unpacked u JOIN extent x ON x.id = u.id AND x.created = u.created WHERE u.object_id = $1 AND x.blob IS NULL) e
        JOIN blob l ON l.object_id = e.object_id
        """,
        ExtentTable.Reader.Read, blob);

    /// <summary>
    /// Links the restored extents to their original blob again, and drops their bytes from the database. Skips this if the blob is being
    /// deleted. Always removes the blob from the table <c>unpacked</c>.
    /// </summary>
    public static async Task ReturnToBlobAsync(this SqlSession db, ObjectId blob, long[] extents)
    {
        if (await db.FindBlobAsync(blob) is { State: BlobState.Kept } row && extents is not [])
        {
            string waiting = $"extent.id {db.InList} AND extent.blob IS NULL";
            long bytes = await db.NumberAsync($"SELECT sum(length) FROM extent WHERE {waiting}", extents);
            db.Execute("UPDATE blob SET live = live + $2, touched = $3 WHERE id = $1", row.Id, bytes, db.Now);
            db.Execute(
                $"""
                UPDATE extent SET data = NULL, blob = $2, first_column = u.first_column, end_column = u.end_column
                FROM unpacked u WHERE u.id = extent.id AND {waiting}
                """,
                extents, row.Id);
        }

        db.Execute("DELETE FROM unpacked WHERE object_id = $1", blob);
    }
}
