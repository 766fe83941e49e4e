using System.Data;
using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>A blob that may be converted or merged. <c>Touched</c> is the time at which it last gained or lost a file.</summary>
internal sealed record MovableBlob(long Id, long Live, int Merges, DateTimeOffset Touched)
{
    public BucketEncoding Encoding { get; init; }
}

/// <summary>Finds the blobs that maintenance converts or merges, and tells backups which extents may move.</summary>
internal static class MovableBlobs
{
    public const string CreateIndexes = $"""
        CREATE INDEX blob_encoded ON blob (bucket, compact, touched) WHERE {IsLive};
        CREATE INDEX blob_mergeable ON blob (mergeable, bucket, compact, touched) WHERE mergeable > 0 AND {IsLive}
        """;

    private const string IsLive = "live > 0 AND state = 0 AND locked_epoch IS NULL";
    private const string Select =
        $"SELECT id, live, merges, touched, compact FROM blob WHERE {IsLive} AND bucket = $1 AND compact = $2";

    private static readonly string IsHeld = $"({HoldTable.IsHeld("blob")} OR {RunHolds.CoverBlob})";

    /// <summary>
    /// Returns the condition under which an encrypted extent <c>e</c> may leave its blob <c>l</c>: it shares the blob, or the blob is
    /// small, has another encoding than its bucket, or is compact and may be locked. Until a change of encoding has been checked, any blob
    /// may turn out to be affected.
    /// </summary>
    public static string MayMove(long version) => version < CatalogSchema.VersionOfEncodings ? "e.first_column IS NOT NULL" : $"""
        (e.first_column IS NOT NULL OR l.mergeable = 1
            OR (l.compact = 1) <> (l.bucket IN (SELECT bucket FROM bucket_setting WHERE {BucketEncodings.IsCompact}))
            OR (l.compact = 2) <> (l.bucket IN (SELECT bucket FROM bucket_setting WHERE {BucketEncodings.IsBalanced}))
            OR (l.compact = 1 AND l.bucket IN (SELECT bucket FROM bucket_setting WHERE {BucketEncodings.HasLock}))
            OR EXISTS (SELECT 1 FROM bucket_setting WHERE {BucketEncodings.IsChanging}))
        """;

    /// <summary>Lists the oldest blobs of a bucket that do not have the wanted encoding.</summary>
    public static async Task<List<MovableBlob>> ListUnconvertedAsync(this SqlSession db, long bucket, BucketEncoding wanted, int limit)
    {
        // Each encoding is one range of the index.
        List<MovableBlob> blobs = [];
        foreach (BucketEncoding other in Enum.GetValues<BucketEncoding>().Except([wanted]))
            blobs.AddRange(await db.QueryAsync($"{Select} ORDER BY touched LIMIT $3", Read, bucket, (int)other, limit));
        return [.. blobs.OrderBy(static blob => blob.Touched).Take(limit)];
    }

    /// <summary>Lists the oldest small blobs in a group.</summary>
    public static Task<List<MovableBlob>> ListMergeableAsync(this SqlSession db, SpaceRow group, bool skipsHeld, int limit) =>
        db.QueryAsync(
            $"{Select} AND mergeable > 0 AND mergeable = 1 {(skipsHeld ? $"AND NOT {IsHeld}" : "")} ORDER BY touched LIMIT $3",
            Read, group.Bucket, (int)group.Encoding, limit);

    public static async Task<int> FindMostMergesAsync(this SqlSession db, long[] blobs) =>
        (int)await db.NumberAsync($"SELECT max(merges) FROM blob WHERE id {db.InList}", blobs);

    /// <summary>Sends the blobs that still have files to the end of the queue, so that unreadable ones do not block the rest.</summary>
    public static void Postpone(this SqlSession db, long[] blobs) =>
        db.Execute($"UPDATE blob SET touched = $2 WHERE id {db.InList} AND live > 0", blobs, db.Now);

    /// <summary>
    /// Sets the <c>moved</c> flag on the blobs that these extents are about to leave. The last snapshot still points to those blobs, so S3
    /// must keep them even when space is short.
    /// </summary>
    public static void MarkMoved(this SqlSession db, long[] extents) =>
        db.Execute($"UPDATE blob SET moved = 1 WHERE moved = 0 AND id IN (SELECT blob FROM extent WHERE id {db.InList})", extents);

    /// <summary>
    /// Marks blobs with unencrypted files as not mergeable, because people may link to their ids. Release 1.3 marked them as mergeable.
    /// </summary>
    public static void KeepPublicBlobs(this SqlSession db, long[] blobs) => db.Execute(
        $"""
        UPDATE blob SET mergeable = 0
        WHERE id {db.InList} AND EXISTS (SELECT 1 FROM extent e WHERE e.blob IS NOT NULL AND e.blob = blob.id AND e.sealed_key IS NULL)
        """,
        blobs);

    public static async Task<bool> IsAnyHeldAsync(this SqlSession db, long[] blobs) =>
        await db.NumberAsync($"SELECT count(*) FROM blob WHERE id {db.InList} AND {IsHeld}", blobs) > 0;

    private static MovableBlob Read(DbDataReader row) =>
        new(row.GetInt64("id"), row.GetInt64("live"), (int)row.GetInt64("merges"), row.GetTime("touched"))
        {
            Encoding = (BucketEncoding)row.GetInt64("compact"),
        };
}
