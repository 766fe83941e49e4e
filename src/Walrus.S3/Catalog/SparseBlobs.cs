using System.Data;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>A blob that may be rewritten. <c>Live</c> is the size of its remaining files.</summary>
internal sealed record SparseBlob(long Id, long Bucket, long Live, BucketEncoding Encoding, bool IsHeld);

/// <summary>
/// Finds blobs for maintenance to rewrite. Some queries return blobs in random order. Otherwise, the same unreadable blobs could always
/// come first and block the others.
/// </summary>
internal static class SparseBlobs
{
    public const string CreateIndex = $"CREATE INDEX blob_wasteful ON blob (({LivePercent})) WHERE {IsWasteful}";

    private const string LivePercent = "live * 100 / size";

    // A blob is worth rewriting only if at least 1% of its bytes are deleted. Below that, a rewrite would copy more than 99 bytes for each
    // byte that it frees.
    private const string IsWasteful = "size * 99 - live * 100 >= 0 AND live > 0 AND state = 0 AND locked_epoch IS NULL";

    private static readonly string IsHeld = $"({HoldTable.IsHeld("blob")} OR {RunHolds.CoverBlob})";

    // Matches a blob whose deleted files may still be needed by a backup, because it changed after the oldest active hold began. Only these
    // blobs wait for their rewrite. If all held blobs waited, overlapping holds could block them forever.
    // A hold's number is its start time in seconds.
    private static readonly string HasHeldDeletions =
        $"({IsHeld} AND (SELECT min(number) FROM backup_hold WHERE ended = 0) * 1000 <= touched)";

    public static Task<List<SparseBlob>> ListBlobsToPurgeAsync(this SqlSession db, long bucket, int limit) =>
        db.ListAsync($"{BlobTable.IsPurging} AND bucket = $1 AND purge_at <= $2 ORDER BY random() LIMIT $3", bucket, db.Now, limit);

    public static Task<List<SparseBlob>> ListMostlyDeadBlobsAsync(
        this SqlSession db, long bucket, TimeSpan settling, bool skipsHeld, int limit) => db.ListAsync(
        $"""
            {BlobTable.IsMostlyDead} AND bucket + 0 = $1 AND touched <= $2 {(skipsHeld ? $"AND NOT {HasHeldDeletions}" : "")}
            ORDER BY random() LIMIT $3
            """,
        bucket, db.Now - settling, limit);

    /// <summary>Lists the blobs with the largest share of deleted files. Skips blobs that are protected by a backup hold.</summary>
    public static Task<List<SparseBlob>> ListEmptiestBlobsAsync(
        this SqlSession db, DateTimeOffset untouchedSince, List<BucketEncoding> skipped, long[] except, int limit) => db.ListAsync(
        $"""
            {IsWasteful} AND NOT (id {db.InList}) AND touched <= $2 AND NOT {IsHeld}
            {string.Concat(skipped.Select(static other => $" AND compact <> {(int)other}"))}
            ORDER BY {LivePercent} LIMIT $3
            """,
        except, untouchedSince, limit);

    private static Task<List<SparseBlob>> ListAsync(this SqlSession db, string condition, params object?[] values) => db.QueryAsync(
        $"SELECT id, bucket, live, compact, {IsHeld} AS is_held FROM blob WHERE {condition}",
        static row => new SparseBlob(
            row.GetInt64("id"), row.GetInt64("bucket"), row.GetInt64("live"), (BucketEncoding)row.GetInt64("compact"),
            row.GetBoolean("is_held")),
        values);
}
