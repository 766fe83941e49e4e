using System.Data;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>A backup hold's number, and its end time. Later holds have higher numbers.</summary>
internal sealed record HoldState(long Number, DateTimeOffset Ends, bool HasEnded);

/// <summary>
/// The tables <c>backup_hold</c> and <c>held_blob</c>. A quilt is held by the holds from its <c>first_hold</c> to its <c>last_hold</c>,
/// which is null while it has live files. A new hold therefore writes a row only for each new quilt.
/// </summary>
/// <remarks>
/// When the last file of a held quilt is deleted, a trigger leaves the blob unreleased and sets <c>touched</c> to the hold's end time. The
/// blob then appears to belong to an upload in progress, so every release renews it and none deletes it, even when the network is full.
/// </remarks>
internal static class HoldTable
{
    public const string Holds = "backup_hold", Quilts = "held_blob";

    /// <summary>The quilts that are kept only by holds. Each is attributed to the hold that keeps it longest.</summary>
    public const string Retained = "held_usage WHERE touched IN (SELECT ends FROM backup_hold WHERE ended = 0)";

    private const long UnitBytes = 1 << 20;
    private const int MergesPerRoundTrip = 1000;
    private const string LastHold = "(SELECT max(number) FROM backup_hold)";

    private const string EndOfNew = """
        (SELECT max(h.ends) FROM held_blob q JOIN backup_hold h ON h.ended = 0 AND h.number >= q.first_hold
        WHERE q.object_id = NEW.object_id AND h.number <= coalesce(q.last_hold, h.number))
        """;

    // A stray blob has size 0, which would exclude it from renewal.
    private const string Retain = $"""
        UPDATE blob SET touched = {EndOfNew}, released = 0, size = CASE WHEN size = 0 THEN 1 ELSE size END
        WHERE id = NEW.id AND live = 0 AND state = 0 AND touched < {EndOfNew};
        """;

    private const string NoteLastHold = $"""
        UPDATE held_blob SET last_hold = CASE WHEN NEW.live = 0 THEN {LastHold} END
        WHERE object_id = NEW.object_id AND (OLD.live = 0) <> (NEW.live = 0);
        """;

    private const string ReleaseEmptyQuilts = $"""
        UPDATE blob SET touched = $1, released = 1
        WHERE {BlobTable.IsDead} AND EXISTS (SELECT 1 FROM held_blob q WHERE q.object_id = blob.object_id)
        """;

    /// <summary>The tables that snapshots and backups include once a hold has been created.</summary>
    public static readonly IReadOnlyList<(string Table, string Filter)> SavedTables = [(Holds, "id"), (Quilts, "id")];

    public static string Create(ISqlEngine engine) => $"""
        CREATE TABLE backup_hold (
            id {engine.Id}, number bigint NOT NULL UNIQUE, name text NOT NULL, ends bigint NOT NULL, ended bigint NOT NULL,
            quilts bigint NOT NULL, units bigint NOT NULL);
        CREATE INDEX backup_hold_active ON backup_hold (number) WHERE ended = 0;
        CREATE TABLE held_blob (id {engine.Id}, object_id {engine.Bytes} NOT NULL UNIQUE, first_hold bigint NOT NULL, last_hold bigint);
        {engine.TrackChanges(Holds, "id")};
        {engine.TrackChanges(Quilts, "id")};
        {engine.CreateTrigger("hold_inserted", "INSERT ON blob", "NEW.live = 0", Retain)};
        {engine.CreateTrigger("hold_updated", "UPDATE ON blob", "NEW.live = 0 OR OLD.live = 0", NoteLastHold + Retain)};
        {engine.CreateTrigger("hold_deleted", "DELETE ON blob", "OLD.live = 0", "DELETE FROM held_blob WHERE object_id = OLD.object_id;")}
        """;

    /// <summary>
    /// Returns the number of the last hold, or 0 if there is none. An ended hold keeps its row, so that a restore knows that it has ended.
    /// </summary>
    public static Task<long> FindLastHoldAsync(this SqlSession db) => db.NumberAsync($"SELECT {LastHold}");

    /// <summary>
    /// Returns an SQL condition that is true if a blob is currently protected from deletion by a backup hold, or for a replaced
    /// catalog. The argument is the blob table's alias.
    /// </summary>
    public static string IsHeld(string blob) => $"""
        (EXISTS (SELECT 1 FROM held_blob q JOIN backup_hold h ON h.ended = 0 AND h.number >= q.first_hold
            WHERE q.object_id = {blob}.object_id AND h.number <= coalesce(q.last_hold, h.number))
        OR EXISTS (SELECT 1 FROM {ReplacedBlobs.Table} r WHERE r.object_id = {blob}.object_id))
        """;

    /// <summary>Returns the number of the oldest active hold that is newer than the restored backup, or 0 if there is none.</summary>
    public static Task<long> FindHoldUnknownToBackupAsync(this SqlSession db) =>
        db.NumberAsync("SELECT min(number) FROM backup_hold WHERE ended = 0 AND id > (SELECT snapshot_last_id FROM state)");

    /// <summary>
    /// After an old backup is restored, protects the blobs that later backups may need and S3 might delete. Skips blobs that may contain
    /// public files, because backups store those files themselves. Call <see cref="ApplyHolds"/> afterwards.
    /// </summary>
    public static async Task HoldUnlessKeptAsync(this SqlSession db, IEnumerable<Placement> blobs, long firstHold)
    {
        string insert = $"""
            INSERT INTO held_blob (id, object_id, first_hold) SELECT $1, l.object_id, $3 FROM blob l, state s WHERE l.object_id = $2
                AND (l.bucket = 0 OR l.id <= s.snapshot_last_id)
                AND ((l.live = 0 AND l.bucket NOT IN (SELECT id FROM bucket WHERE is_public <> 0))
                    OR ({CanBeHeld(await db.ReadVersionAsync())}))
            ON CONFLICT (object_id) DO NOTHING
            """;
        foreach (Placement blob in blobs)
        {
            await db.RecordStrayBlobAsync(blob);
            db.Execute(insert, await db.NewIdAsync(), blob.Location.Object, firstHold);
        }
    }

    public static Task<long> FindLastBlobAsync(this SqlSession db) => db.NumberAsync("SELECT max(id) FROM blob");

    public static Task<List<HoldState>> ListHoldStatesAsync(this SqlSession db) => db.QueryAsync(
        "SELECT number, ends, ended FROM backup_hold", static row => new HoldState(row.GetInt64(0), row.GetTime(1), row.GetFlag(2)));

    public static Task<List<S3HoldBody>> ListActiveHoldsAsync(this SqlSession db) => db.QueryAsync(
        """
        SELECT number, name, ends, quilts, units, (SELECT total FROM held_usage WHERE touched = ends) AS retained
        FROM backup_hold WHERE ended = 0 ORDER BY number
        """,
        static row => new S3HoldBody(
            row.GetInt64("number"), row.GetString("name"), row.GetTime("ends"), row.GetInt64("quilts"),
            row.GetInt64("units") * UnitBytes, row.GetNumber("retained") * UnitBytes));

    /// <summary>
    /// Adds a hold and returns its number. The number is based on the clock, so that a restored database does not reuse it.
    /// </summary>
    public static async Task<long> AddHoldAsync(this SqlSession db, string name, DateTimeOffset end)
    {
        long number = Math.Max(db.Now.ToUnixTimeSeconds(), await db.FindLastHoldAsync() + 1);

        // End times must be unique, because they identify the hold that a retained quilt belongs to.
        long ends = end.ToUnixTimeMilliseconds();
        while (await db.NumberAsync("SELECT count(*) FROM backup_hold WHERE ended = 0 AND ends = $1", ends) > 0)
            ends++;
        db.Execute("INSERT INTO backup_hold VALUES ($1, $2, $3, $4, 0, 0, 0)", await db.NewIdAsync(), number, name, ends);
        return number;
    }

    /// <summary>Holds the encrypted blobs in a page whose files may move. Returns the page's last id, or 0 if there are no more.</summary>
    public static async Task<long> HoldPageAsync(this SqlSession db, long hold, long after, int limit)
    {
        long last = await db.NumberAsync("SELECT max(id) FROM (SELECT id FROM blob WHERE id > $1 ORDER BY id LIMIT $2) page", after, limit);
        string canBeHeld = CanBeHeld(await db.ReadVersionAsync());
        List<(ObjectId Object, long Units, long? FirstHold)> quilts = await db.QueryAsync(
            $"""
            SELECT l.object_id, l.units, (SELECT first_hold FROM held_blob q WHERE q.object_id = l.object_id)
            FROM blob l WHERE l.id > $1 AND l.id <= $2 AND {canBeHeld}
            """,
            static row => (row.GetObjectId(0), row.GetInt64(1), row[2] as long?), after, last);
        foreach ((ObjectId quilt, _, _) in quilts.Where(quilt => quilt.FirstHold is null || quilt.FirstHold > hold))
            await db.MergeQuiltAsync(quilt, hold, lastHold: null);

        long units = quilts.Sum(static quilt => quilt.Units);
        db.Execute("UPDATE backup_hold SET quilts = quilts + $2, units = units + $3 WHERE number = $1", hold, quilts.Count, units);
        return last;
    }

    /// <summary>
    /// Ends a hold and releases its quilts. The trigger retains quilts that another hold needs. Returns false if the hold was not active.
    /// </summary>
    public static async Task<bool> EndHoldAsync(this SqlSession db, long hold)
    {
        long ends = await db.NumberAsync("UPDATE backup_hold SET ended = 1 WHERE number = $1 AND ended = 0 RETURNING ends", hold);
        if (ends == 0)
            return false;

        db.AllowLongStatements();
        db.Execute($"{ReleaseEmptyQuilts} AND touched = $2", db.Now, ends);
        return true;
    }

    /// <summary>
    /// Merges the holds from another snapshot of this catalog. A hold counts as ended if it has ended in either the catalog or the
    /// snapshot. Call <see cref="ApplyHolds"/> before the server may delete anything.
    /// </summary>
    public static async Task MergeHoldsAsync(this SqlSession db, Stream snapshot)
    {
        foreach (SavedRow[] rows in SnapshotFormat.ReadTables(snapshot, Holds, Quilts).Chunk(MergesPerRoundTrip))
        {
            foreach (SavedRow row in rows)
            {
                if (row.Table == Holds)
                    await db.MergeHoldAsync(row);
                else
                    await db.MergeQuiltAsync(row["object_id"], row["first_hold"], row["last_hold"]);
            }

            await db.FlushAsync();
        }
    }

    /// <summary>Applies the hold updates that were skipped while a restore had the triggers suspended.</summary>
    public static void ApplyHolds(this SqlSession db)
    {
        const string IsAlive = "EXISTS (SELECT 1 FROM blob l WHERE l.object_id = held_blob.object_id AND l.live > 0)";
        db.Execute($"UPDATE held_blob SET last_hold = NULL WHERE last_hold IS NOT NULL AND {IsAlive}");
        db.Execute($"UPDATE held_blob SET last_hold = {LastHold} WHERE last_hold IS NULL AND NOT {IsAlive}");
        db.Execute(ReleaseEmptyQuilts, db.Now);
    }

    // A quilt that contains deleted files can be held only if its bucket is fully encrypted, because no row records whether a deleted file
    // was encrypted. "state + 0" keeps the planner from blob_encoded, which it would read in full for each page.
    private static string CanBeHeld(long version) => $"""
        l.live > 0 AND l.state + 0 = 0 AND l.locked_epoch IS NULL
        AND (l.live = l.size OR (SELECT is_public FROM bucket WHERE id = l.bucket) = 0)
        AND (SELECT min(CASE WHEN e.sealed_key IS NOT NULL AND {MovableBlobs.MayMove(version)} THEN 1 ELSE 0 END)
            FROM extent e WHERE e.blob IS NOT NULL AND e.blob = l.id) = 1
        """;

    private static async Task MergeHoldAsync(this SqlSession db, SavedRow hold) => db.Execute(
        "INSERT INTO backup_hold VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (number) DO UPDATE SET ended = 1 WHERE excluded.ended = 1",
        await db.NewIdAsync(), hold["number"], hold["name"], hold["ends"], hold["ended"], hold["quilts"], hold["units"]);

    /// <summary>Extends the range of holds that cover the quilt.</summary>
    private static async Task MergeQuiltAsync(this SqlSession db, object? quilt, object? firstHold, object? lastHold) => db.Execute(
        """
        INSERT INTO held_blob AS q VALUES ($1, $2, $3, $4) ON CONFLICT (object_id) DO UPDATE SET
            first_hold = CASE WHEN q.first_hold < excluded.first_hold THEN q.first_hold ELSE excluded.first_hold END,
            last_hold = CASE WHEN q.last_hold IS NULL OR q.last_hold > excluded.last_hold THEN q.last_hold ELSE excluded.last_hold END
        """,
        await db.NewIdAsync(), quilt, firstHold, lastHold);
}
