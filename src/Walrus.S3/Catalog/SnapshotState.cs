using System.Data;
using Walrus.Core.Identifiers;

namespace Walrus.S3.Catalog;

/// <summary>The catalog's record of its snapshots.</summary>
/// <param name="Number">The last number that was assigned to a snapshot attempt.</param>
/// <param name="Head">The last blob of the last snapshot that succeeded.</param>
/// <param name="Taken">The time of that snapshot.</param>
/// <param name="Token">
/// A random id for the snapshot attempts since the last success, which distinguishes them from attempts by a copy of this database.
/// </param>
/// <param name="FirstChange">The first change since that snapshot.</param>
/// <param name="LastChange">The last change since that snapshot.</param>
internal sealed record SnapshotState(long Number, ObjectId? Head, DateTimeOffset? Taken, string? Token, long FirstChange, long LastChange)
{
    private const int ChangesPerStatement = 50_000;
    private const string RestoredToken = "restored";

    /// <summary>The number of the last hold; 0 if there has been none.</summary>
    public long LastHold { get; init; }

    /// <summary>The last row id that was assigned.</summary>
    public long LastId { get; init; }

    public long Changes => LastChange - FirstChange + 1;

    public bool HasChanges => Changes > 0;

    /// <summary>Whether an operator restored this catalog deliberately, in which case it supersedes any snapshot on the network.</summary>
    public bool IsRestored => Token == RestoredToken;

    public static async Task<SnapshotState> ReadAsync(SqlSession db) => (await db.FindAsync(
        """
        SELECT snapshot_number, snapshot_head, snapshot_time, snapshot_token, last_id, (SELECT max(number) FROM backup_hold) AS last_hold,
            coalesce((SELECT min(id) FROM change), 1) AS first_change, coalesce((SELECT max(id) FROM change), 0) AS last_change
        FROM state
        """,
        static row => new SnapshotState(
            row.GetInt64("snapshot_number"),
            row.IsDBNull("snapshot_head") ? null : row.GetObjectId("snapshot_head"),
            row.IsDBNull("snapshot_time") ? null : row.GetTime("snapshot_time"),
            row["snapshot_token"] as string, row.GetInt64("first_change"), row.GetInt64("last_change"))
        {
            LastHold = row.GetNumber("last_hold"),
            LastId = row.GetInt64("last_id"),
        }))!;

    /// <summary>
    /// Starts a snapshot attempt with a number that is higher than both the last attempt's number and <paramref name="newest"/>.
    /// </summary>
    public static Task<(long Number, string Token)> StartAttemptAsync(SqlSession db, long newest, string token) => db.FindAsync(
        """
        UPDATE state SET snapshot_number = CASE WHEN snapshot_number > $1 THEN snapshot_number ELSE $1 END + 1,
            snapshot_token = coalesce(snapshot_token, $2)
        RETURNING snapshot_number, snapshot_token
        """,
        static row => (row.GetInt64("snapshot_number"), row.GetString("snapshot_token")), newest, token);

    /// <summary>
    /// Cancels a snapshot attempt that has stored nothing. Has no effect if another attempt uses the same token, because that attempt may
    /// have succeeded.
    /// </summary>
    public static void CancelAttempt(SqlSession db, long number, string token) =>
        db.Execute("UPDATE state SET snapshot_token = NULL WHERE snapshot_number = $1 AND snapshot_token = $2", number, token);

    /// <summary>
    /// Records the last row id of a restored catalog. This id separates the restored rows from rows that are added later.
    /// </summary>
    public static void RecordKnownIds(SqlSession db) =>
        db.Execute("UPDATE state SET snapshot_last_id = last_id WHERE snapshot_token = $1", RestoredToken);

    /// <summary>Records a snapshot, unless a later attempt has superseded it.</summary>
    public static void Record(SqlSession db, long number, ObjectId head, DateTimeOffset taken, long lastId) => db.Execute(
        """
        UPDATE state SET snapshot_head = $2, snapshot_time = $3, snapshot_token = NULL, snapshot_last_id = $4
        WHERE snapshot_number = $1
        """,
        number, head, taken, lastId);

    /// <summary>Records that the catalog's rows exactly match the given snapshot.</summary>
    public static void RecordLoaded(SqlSession db, long number, ObjectId head, DateTimeOffset taken)
    {
        db.Execute("UPDATE state SET snapshot_number = $1, last_id = $2", number, db.LastId);
        Record(db, number, head, taken, db.LastId!.Value);
    }

    /// <summary>Records that the rows come from a backup or an older snapshot. A full snapshot is then due immediately.</summary>
    public static void RecordRestored(SqlSession db, DateTimeOffset? taken = null) =>
        db.Execute("UPDATE state SET snapshot_head = NULL, snapshot_time = $2, snapshot_token = $1", RestoredToken, taken);

    /// <summary>
    /// Deletes saved changes. Only the attempt with the highest number may do so, so a crashed or superseded attempt loses no changes.
    /// </summary>
    public static void ForgetChanges(SqlSession db, (long First, long Last) range, long number) => db.Execute(
        "DELETE FROM change WHERE id BETWEEN $1 AND $2 AND $3 = (SELECT snapshot_number FROM state)", range.First, range.Last, number);

    /// <summary>Splits the changes into ranges that are small enough not to block uploads for long.</summary>
    public IEnumerable<(long First, long Last)> ChangeRanges()
    {
        for (long first = FirstChange; first <= LastChange; first += ChangesPerStatement)
            yield return (first, Math.Min(first + ChangesPerStatement - 1, LastChange));
    }
}
