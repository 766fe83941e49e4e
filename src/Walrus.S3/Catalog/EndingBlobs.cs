using System.Data;
using Walrus.Core.Identifiers;

namespace Walrus.S3.Catalog;

/// <summary>
/// The end epochs at or below which each kind of blob is extended. <c>Locked</c> applies to blobs that would expire before their locks.
/// </summary>
internal sealed record Renewal(Epoch Deletable, Epoch Permanent, Epoch Locked);

/// <summary>A blob that is due to be extended. For a permanent blob, <c>LockedEpoch</c> is the epoch in which its locks end.</summary>
internal sealed record EndingBlob(long Id, ObjectId Object, long EndEpoch, long? LockedEpoch);

/// <summary>
/// Finds the blobs that are due to be extended. Each kind of blob is read with an index range scan, so no other rows are read.
/// </summary>
internal static class EndingBlobs
{
    public const string CreateIndex = $"CREATE INDEX blob_due ON blob ({Kind}, end_epoch, id) WHERE {BlobTable.IsNeeded}";

    // An expression for the position of the blob's kind in Renewal, which is also the number of the SQL parameter that holds that kind's
    // epoch.
    private const string Kind = "(CASE WHEN locked_epoch IS NULL THEN 1 WHEN locked_epoch <= end_epoch THEN 2 ELSE 3 END)";

    private static readonly string FirstOfEachKind = ForEachKind(static due => $"""
        SELECT * FROM (
            SELECT id, object_id, end_epoch, locked_epoch FROM {due} AND (end_epoch, id) > ($4, $5) ORDER BY end_epoch, id LIMIT $6) kind
        """);

    private static readonly string CountOfEachKind =
        ForEachKind(static due => $"SELECT count(*) AS blobs, min(end_epoch) AS earliest FROM {due}");

    /// <summary>Returns one page of the due blobs of all buckets, sorted by end epoch.</summary>
    public static Task<List<EndingBlob>> FindEndingBlobsAsync(this SqlSession db, Renewal renewal, EndingBlob? after, int limit) =>
        db.QueryAsync(
            $"{FirstOfEachKind} ORDER BY end_epoch, id LIMIT $6",
            static row => new EndingBlob(
                row.GetInt64("id"), row.GetObjectId("object_id"), row.GetInt64("end_epoch"), row["locked_epoch"] as long?),
            renewal.Deletable, renewal.Permanent, renewal.Locked, after?.EndEpoch ?? 0, after?.Id ?? 0, limit);

    public static Task<(long Due, Epoch? EarliestEnd)> CountEndingBlobsAsync(this SqlSession db, Renewal renewal) =>
        db.FindAsync<(long, Epoch?)>(
            $"SELECT sum(blobs), min(earliest) FROM ({CountOfEachKind}) kinds",
            static row => (row.GetNumber(0), row.IsDBNull(1) ? null : new Epoch((uint)row.GetInt64(1))),
            renewal.Deletable, renewal.Permanent, renewal.Locked);

    private static string ForEachKind(Func<string, string> query) => string.Join(
        " UNION ALL ",
        Enumerable.Range(1, 3).Select(kind => query($"blob WHERE {BlobTable.IsNeeded} AND {Kind} = {kind} AND end_epoch <= ${kind}")));
}
