using System.Data;
using System.Data.Common;

namespace Walrus.S3.Catalog;

/// <summary>A bucket's live blobs, the storage units that they cost, and its files that are waiting to be packed.</summary>
internal sealed record BucketUsage(long Blobs = 0, long Units = 0, long LostBlobs = 0, long PendingFiles = 0, long PendingBytes = 0)
{
    public static BucketUsage Sum(IEnumerable<BucketUsage> all) => all.Aggregate(new BucketUsage(), static (sum, next) => new BucketUsage(
        sum.Blobs + next.Blobs, sum.Units + next.Units, sum.LostBlobs + next.LostBlobs, sum.PendingFiles + next.PendingFiles,
        sum.PendingBytes + next.PendingBytes));
}

/// <summary>
/// The table <c>blob_usage</c>, which counts the blobs with live bytes by bucket and state. Triggers maintain it, so it also reflects
/// writes by older releases. A restore suspends the triggers, so the blobs are recounted when <see cref="ISqlEngine.LoadStamp"/> changes.
/// </summary>
internal static class UsageTable
{
    /// <summary>An older release would renew the first stamp without recounting the waiting files, so they get their own.</summary>
    public const string MarkStale = "UPDATE usage_stamp SET stamp = NULL";

    public const string AddWaitingStamp = "ALTER TABLE usage_stamp ADD COLUMN waiting_stamp bigint";

    private const string AddNew = """
        INSERT INTO blob_usage (bucket, state, blobs, units) SELECT NEW.bucket, NEW.state, 1, NEW.units WHERE NEW.live > 0
        ON CONFLICT (bucket, state) DO UPDATE SET blobs = blob_usage.blobs + 1, units = blob_usage.units + NEW.units;
        """;

    private const string RemoveOld = """
        UPDATE blob_usage SET blobs = blobs - 1, units = units - OLD.units WHERE bucket = OLD.bucket AND state = OLD.state AND OLD.live > 0;
        DELETE FROM blob_usage WHERE bucket = OLD.bucket AND state = OLD.state AND blobs = 0;
        """;

    private const string CountsDifferently =
        "(OLD.live > 0) <> (NEW.live > 0) OR OLD.state <> NEW.state OR OLD.bucket <> NEW.bucket OR OLD.units <> NEW.units";

    public static string Create(ISqlEngine engine) => $"""
        CREATE TABLE blob_usage (
            bucket bigint NOT NULL, state bigint NOT NULL, blobs bigint NOT NULL, units bigint NOT NULL, PRIMARY KEY (bucket, state));
        CREATE TABLE usage_stamp (stamp bigint);
        INSERT INTO usage_stamp VALUES (NULL);
        {engine.CreateTrigger("count_inserted", "INSERT ON blob", "NEW.live > 0", AddNew)};
        {engine.CreateTrigger("count_updated", "UPDATE ON blob", CountsDifferently, RemoveOld + AddNew)};
        {engine.CreateTrigger("count_deleted", "DELETE ON blob", "OLD.live > 0", RemoveOld)}
        """;

    public static async Task<bool> IsUsageStaleAsync(this SqlSession db, ISqlEngine engine) =>
        await db.NumberAsync($"SELECT count(*) FROM usage_stamp WHERE stamp = {engine.LoadStamp} AND waiting_stamp = stamp") == 0;

    /// <summary>Recounts all blobs and objects if rows were loaded since the last count. The session must hold the write lock.</summary>
    public static async Task RecountIfStaleAsync(this SqlSession db, ISqlEngine engine)
    {
        if (!await db.IsUsageStaleAsync(engine))
            return;

        db.AllowLongStatements();
        foreach (CounterTable counter in CounterTable.All)
            await db.RunScriptAsync(counter.Recount);
        await db.RunScriptAsync(SpaceTable.Recount);
        await db.RunScriptAsync(
            $"""
            DELETE FROM blob_usage;
            INSERT INTO blob_usage SELECT bucket, state, count(*), sum(units) FROM blob WHERE live > 0 GROUP BY bucket, state;
            UPDATE usage_stamp SET stamp = {engine.LoadStamp}, waiting_stamp = {engine.LoadStamp}
            """);
    }

    /// <summary>Counts the storage units that the account pays for.</summary>
    public static Task<long> CountUnitsAsync(this SqlSession db) => db.NumberAsync(
        $"SELECT sum(units) FROM (SELECT units FROM blob_usage WHERE state = $1 UNION ALL SELECT total FROM {HoldTable.Retained}) paid",
        (int)BlobState.Kept);

    public static Task<long> CountVersionsAsync(this SqlSession db) =>
        db.NumberAsync("SELECT sum(items) FROM (SELECT items FROM object_usage UNION ALL SELECT items FROM version_usage) versions");

    public static Task<long> CountLiveBlobsAsync(this SqlSession db) => db.NumberAsync("SELECT sum(blobs) FROM blob_usage");

    public static Task<List<long>> FindBucketsWithWaitingAsync(this SqlSession db, long minBytes) =>
        db.QueryAsync("SELECT bucket FROM waiting_usage WHERE total >= $1", static row => row.GetInt64(0), minBytes);

    /// <summary>Returns the usage of each bucket by its id. It reads only counters.</summary>
    public static async Task<Dictionary<long, BucketUsage>> MeasureUsageAsync(this SqlSession db)
    {
        List<(long Bucket, BucketUsage Usage)> rows = await db.QueryAsync(
            $"""
            SELECT bucket, blobs, units, 0 AS lost, 0 AS pending_files, 0 AS pending_bytes FROM blob_usage WHERE state = $1
            UNION ALL SELECT bucket, 0, 0, blobs, 0, 0 FROM blob_usage WHERE state = $2 AND bucket <> $3
            UNION ALL SELECT $3, items, total, 0, 0, 0 FROM {HoldTable.Retained}
            UNION ALL SELECT bucket, 0, 0, 0, items, total FROM waiting_usage
            """,
            static row => (row.GetInt64("bucket"), ReadUsage(row)), (int)BlobState.Kept, (int)BlobState.Gone, BlobTable.NoBucket);
        return rows.GroupBy(static row => row.Bucket, static row => row.Usage).ToDictionary(static bucket => bucket.Key, BucketUsage.Sum);
    }

    private static BucketUsage ReadUsage(DbDataReader row) => new(
        row.GetInt64("blobs"), row.GetInt64("units"), row.GetInt64("lost"), row.GetInt64("pending_files"), row.GetInt64("pending_bytes"));
}
