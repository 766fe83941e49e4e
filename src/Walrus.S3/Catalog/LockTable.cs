using System.Data;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The state of one version's lock on the network.</summary>
/// <param name="Id">The version's id.</param>
/// <param name="Pending">The network time at which the lock started waiting for a record, or null if it has one.</param>
/// <param name="Until">The retain-until date in the lock's latest record.</param>
/// <param name="Records">The extents that contain the lock's first and latest records. Empty if it has no record.</param>
internal sealed record LockRow(long Id, long Bucket, DateTimeOffset? Pending, DateTimeOffset Until, long[] Records);

/// <summary>
/// The table <c>version_lock</c>, which has one row for each version in compliance mode, under that version's id. The transaction that
/// locks a version marks the row as pending, so a record that is missing after a crash is always detected. The row is deleted when the lock
/// expires.
/// </summary>
internal static class LockTable
{
    /// <summary>Adds the rows that a database or snapshot of an earlier release lacks.</summary>
    public const string AddMissingRows = """
        INSERT INTO version_lock (id, bucket, pending, locked_until)
        SELECT id, bucket, 0, 0 FROM (
            SELECT id, bucket, attributes FROM object UNION ALL SELECT id, bucket, attributes FROM object_version) o
        WHERE attributes LIKE '%"Mode":"Compliance"%' AND NOT EXISTS (SELECT 1 FROM version_lock v WHERE v.id = o.id)
        """;

    private const string Due = """
        SELECT id, bucket FROM version_lock WHERE pending IS NOT NULL AND pending <= $1
        UNION ALL SELECT id, bucket FROM version_lock WHERE pending IS NULL AND locked_until <= $2
        """;

    /// <summary>How long the request that locked a version is assumed to still be writing the lock's record.</summary>
    public static readonly TimeSpan RequestTime = TimeSpan.FromMinutes(1);

    /// <summary>Marks a version's lock as pending if it is in compliance mode and its retain-until date has not been recorded.</summary>
    public static void RecordLock(this SqlSession db, Bucket bucket, ObjectSummary version)
    {
        if (version.Attributes.CompliantUntil is not { } until)
            return;
        db.Execute(
            """
            INSERT INTO version_lock (id, bucket, pending, locked_until) VALUES ($1, $2, $3, 0)
            ON CONFLICT (id) DO UPDATE SET pending = $3 WHERE version_lock.pending IS NULL AND version_lock.locked_until < $4
            """,
            version.Id, bucket.Id, db.Now, until);
    }

    public static void MarkPending(this SqlSession db, long id) =>
        db.Execute("UPDATE version_lock SET pending = $2 WHERE id = $1", id, db.Now);

    /// <summary>
    /// Marks locks as pending if their record is gone, because the ledger was restored or the blob object was burned or transferred.
    /// </summary>
    public static void MarkLostRecordsPending(this SqlSession db) => db.Execute(
        $"""
        UPDATE version_lock SET pending = 0 WHERE pending IS NULL AND last_record IN (
            SELECT e.id FROM blob l JOIN extent e ON e.blob IS NOT NULL AND e.blob = l.id
            WHERE l.locked_epoch IS NOT NULL AND l.state = {(int)BlobState.Gone} AND l.live > 0)
        """);

    /// <summary>Finds the buckets that have a lock whose record is overdue, or whose date has passed on the machine's clock.</summary>
    public static Task<List<long>> FindBucketsWithDueLocksAsync(this SqlSession db, DateTimeOffset now) =>
        db.QueryAsync($"SELECT DISTINCT bucket FROM ({Due}) due", static row => row.GetInt64(0), db.Now - RequestTime, now);

    /// <summary>Finds due locks. They are chosen at random, so that locks that keep failing do not block the rest.</summary>
    public static Task<List<long>> FindDueLocksAsync(this SqlSession db, long bucket, DateTimeOffset now, int limit) => db.QueryAsync(
        $"SELECT id FROM ({Due}) due WHERE bucket = $3 ORDER BY random() LIMIT $4",
        static row => row.GetInt64(0), db.Now - RequestTime, now, bucket, limit);

    public static Task<List<LockRow>> FindLocksAsync(this SqlSession db, params long[] ids) => db.QueryAsync(
        $"SELECT id, bucket, pending, locked_until, first_record, last_record FROM version_lock WHERE id {db.InList}",
        static row => new LockRow(
            row.GetInt64("id"), row.GetInt64("bucket"), row.IsDBNull("pending") ? null : row.GetTime("pending"),
            row.GetTime("locked_until"), row.IsDBNull("first_record") ? [] : [row.GetInt64("first_record"), row.GetInt64("last_record")]),
        ids);

    /// <summary>Saves a row that this transaction has read, and updates the reference counts of its records.</summary>
    public static async Task SaveLockAsync(this SqlSession db, LockRow before, LockRow after)
    {
        await db.RetainAsync(ReferencesOf(after));
        db.Release(ReferencesOf(before));
        db.Execute(
            "UPDATE version_lock SET pending = $2, locked_until = $3, first_record = $4, last_record = $5 WHERE id = $1",
            after.Id, after.Pending, after.Until, after.Records[0], after.Records[1]);
    }

    public static void DeleteLock(this SqlSession db, LockRow row)
    {
        db.Release(ReferencesOf(row));
        db.Execute("DELETE FROM version_lock WHERE id = $1", row.Id);
    }

    private static IEnumerable<Segment> ReferencesOf(LockRow row) => row.Records.Select(static id => new Segment(id, Offset: 0, Length: 0));
}
