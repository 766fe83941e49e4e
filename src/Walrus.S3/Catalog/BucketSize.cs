using System.Data;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The number and total size of a bucket's objects, including old versions.</summary>
/// <param name="Used">The bytes that count against the quota. They include unfinished uploads.</param>
internal sealed record BucketSize(string Name, long Objects, long Bytes, long? Quota, long Used)
{
    /// <summary>The fraction of the quota that is used, or 0 if the bucket has no quota.</summary>
    public double Fullness => Quota is { } quota ? (double)Used / quota : 0;

    /// <summary>Reads the sizes of the largest buckets and of all buckets that have a quota.</summary>
    public static async Task<List<BucketSize>> ListAsync(SqlSession db, int largest)
    {
        const string Bytes = "coalesce(o.total, 0) + coalesce(v.total, 0)";
        const string From = """
            FROM bucket b LEFT JOIN object_usage o ON o.bucket = b.id LEFT JOIN version_usage v ON v.bucket = b.id
            """;
        return await db.QueryAsync(
            $"""
            SELECT {BucketTable.Columns}, coalesce(o.items, 0) + coalesce(v.items, 0) AS objects, {Bytes} AS bytes
            {From} {BucketTable.JoinSettings}
            WHERE s.used IS NOT NULL OR b.id IN (SELECT b.id {From} ORDER BY {Bytes} DESC, b.id LIMIT $1)
            """,
            static row =>
            {
                Bucket bucket = BucketTable.Read(row);
                return new BucketSize(bucket.Name, row.GetInt64("objects"), row.GetInt64("bytes"), bucket.Settings.Quota, bucket.Used);
            },
            largest);
    }
}
