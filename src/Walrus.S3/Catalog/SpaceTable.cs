using System.Data;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The groups in which blobs are counted. A released blob has no live bytes, and is about to be deleted.</summary>
internal enum BlobKind { Ordinary = 0, Mergeable = 1, Permanent = 2, Released = 3 }

/// <summary>The totals of a bucket's blobs of one encoding and kind. <c>Live</c> is in unencoded bytes.</summary>
internal sealed record SpaceRow(long Bucket, BucketEncoding Encoding, BlobKind Kind, long Blobs, long Live, long Units)
{
    public bool NeedsConversionTo(BucketEncoding wanted) => Encoding != wanted && Kind is BlobKind.Ordinary or BlobKind.Mergeable;
}

/// <summary>
/// The table <c>space_usage</c>, from which the status and maintenance learn what is stored and what is left to convert or merge. Triggers
/// maintain it, and it is recounted together with <see cref="UsageTable"/>.
/// </summary>
internal static class SpaceTable
{
    private const string Key = "bucket, compact, kind";

    public static string Recount => $"""
        DELETE FROM space_usage;
        INSERT INTO space_usage SELECT {KeyOf("blob")}, count(*), sum(live), sum(units) FROM blob WHERE {Counts("blob")} GROUP BY 1, 2, 3
        """;

    public static string Create(ISqlEngine engine) => $"""
        CREATE TABLE space_usage (
            bucket bigint NOT NULL, compact bigint NOT NULL, kind bigint NOT NULL, blobs bigint NOT NULL, live bigint NOT NULL,
            units bigint NOT NULL, PRIMARY KEY ({Key}));
        {engine.CreateTrigger("space_inserted", "INSERT ON blob", Counts("NEW"), Add("NEW", sign: 1))};
        {engine.CreateTrigger("space_updated", "UPDATE ON blob", $"{Inputs("OLD")} <> {Inputs("NEW")}", Add("NEW", 1) + Add("OLD", -1))};
        {engine.CreateTrigger("space_deleted", "DELETE ON blob", Counts("OLD"), Add("OLD", sign: -1))}
        """;

    public static Task<List<SpaceRow>> ListSpaceAsync(this SqlSession db) => db.QueryAsync(
        $"SELECT {Key}, blobs, live, units FROM space_usage",
        static row => new SpaceRow(
            row.GetInt64("bucket"), (BucketEncoding)row.GetInt64("compact"), (BlobKind)row.GetInt64("kind"), row.GetInt64("blobs"),
            row.GetInt64("live"), row.GetInt64("units")));

    /// <summary>Returns whether an encoding has blobs, all of which are released.</summary>
    public static async Task<bool> HasOnlyReleasedBlobsAsync(this SqlSession db, BucketEncoding encoding) =>
        (BlobKind)await db.NumberAsync("SELECT min(kind) FROM space_usage WHERE compact = $1 AND blobs > 0", (int)encoding)
            is BlobKind.Released;

    private static string Counts(string row) => $"{row}.state = 0 AND ({row}.live > 0 OR {row}.released = 1)";

    private static string KeyOf(string row) => $"""
        {row}.bucket, {row}.compact, CASE WHEN {row}.live = 0 THEN 3 WHEN {row}.locked_epoch IS NOT NULL THEN 2 ELSE {row}.mergeable END
        """;

    private static string Inputs(string row) => $"({KeyOf(row)}, {row}.state, {row}.released, {row}.live, {row}.units)";

    // The triggers of holds update a blob while it is being updated, so a count may be briefly negative.
    private static string Add(string row, int sign) => $"""
        INSERT INTO space_usage SELECT {KeyOf(row)}, {sign}, {sign} * {row}.live, {sign} * {row}.units WHERE {Counts(row)}
        ON CONFLICT ({Key}) DO UPDATE SET
            blobs = space_usage.blobs + excluded.blobs, live = space_usage.live + excluded.live, units = space_usage.units + excluded.units;
        DELETE FROM space_usage WHERE bucket = {row}.bucket AND blobs = 0 AND live = 0 AND units = 0;
        """;
}
