using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The rows that a request names, as far as they exist. <c>FirstExtent</c> is all that a small object has.</summary>
internal sealed record Lookup(StoredKey? Key, Bucket? Bucket, StoredObject? Object, Extent? FirstExtent)
{
    public static readonly Lookup Nothing = new(null, null, null, null);
}

/// <summary>The table <c>object</c>, which has the current version of every key.</summary>
internal static class ObjectTable
{
    public const string SummaryColumns = "key, modified, size, etag, algorithm, checksum";

    private const string Columns = "o.key, o.modified, o.size, o.etag, o.algorithm, o.checksum, o.headers, o.parts, o.upload";

    /// <summary>Finds an access key, a bucket and an object in one round trip. An empty name finds nothing.</summary>
    public static async Task<Lookup> LookUpAsync(this SqlSession db, string accessKey, string bucket, string key) => (await db.FindAsync(
        $"""
        SELECT {AccessKeyTable.Columns}, {BucketTable.Columns}, {Columns}, {ExtentTable.Columns} FROM (SELECT 1) one
        LEFT JOIN access_key k ON k.name = $1
        LEFT JOIN bucket b ON b.name = $2
        LEFT JOIN object o ON o.bucket = b.id AND o.key = $3
        LEFT JOIN extent e ON e.id = o.first_extent
        {ExtentTable.JoinBlob}
        """,
        static row => new Lookup(
            row.IsDBNull(0) ? null : AccessKeyTable.Read(row, 0),
            row.IsDBNull(6) ? null : BucketTable.Read(row, 6),
            row.IsDBNull(11) ? null : Read(row, 11),
            row.IsDBNull(20) ? null : ExtentTable.Read(row, 20)),
        accessKey, bucket, key.ToUtf8()))!;

    /// <exception cref="S3Exception">The bucket has been deleted.</exception>
    public static async Task<StoredObject?> FindObjectAsync(this SqlSession db, Bucket bucket, string key)
    {
        List<StoredObject?> found = await db.QueryAsync(
            $"SELECT {Columns} FROM bucket b LEFT JOIN object o ON o.bucket = b.id AND o.key = $2 WHERE b.id = $1",
            static row => row.IsDBNull(0) ? null : Read(row, 0), bucket.Id, key.ToUtf8());
        return found is [var current] ? current : throw S3Exception.NoSuchBucket(bucket.Name);
    }

    public static async Task<StoredObject> GetObjectAsync(this SqlSession db, Bucket bucket, string key) =>
        await db.FindObjectAsync(bucket, key) ?? throw S3Exception.NoSuchKey(key);

    /// <summary>The objects of a bucket behind a key, with their parts.</summary>
    public static Task<List<StoredObject>> ScanObjectsAsync(this SqlSession db, Bucket bucket, string after, int limit) => db.QueryAsync(
        $"SELECT {Columns} FROM object o WHERE bucket = $1 AND key > $2 ORDER BY key LIMIT $3",
        static row => Read(row, 0), bucket.Id, after.ToUtf8(), limit);

    public static Task<long> CountObjectsAsync(this SqlSession db) => db.NumberAsync("SELECT count(*) FROM object");

    /// <summary>Makes an object visible instead of the key's <paramref name="current"/> one. The caller has counted its references.</summary>
    public static async Task<ObjectSummary> PutObjectAsync(this SqlSession db, Bucket bucket, StoredObject stored, StoredObject? current)
    {
        if (current is not null)
            db.DeleteObject(bucket, current);

        ObjectSummary summary = stored.Summary;
        long? firstExtent = stored.Segments.Select(static segment => (long?)segment.Extent).FirstOrDefault();
        db.Execute(
            $"""
            INSERT INTO object (id, bucket, {SummaryColumns}, headers, parts, upload, first_extent)
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
            """,
            await db.NewIdAsync(), bucket.Id, summary.Key.ToUtf8(), summary.Modified, summary.Size, summary.ETag, summary.Algorithm.Name,
            summary.Checksum, StoredHeaders.Encode(stored.Headers), Part.Encode(stored.Parts), stored.Upload, firstExtent);
        return summary;
    }

    public static void DeleteObject(this SqlSession db, Bucket bucket, StoredObject stored)
    {
        db.Execute("DELETE FROM object WHERE bucket = $1 AND key = $2", bucket.Id, stored.Summary.Key.ToUtf8());
        db.Release(stored.Segments);
    }

    public static ObjectSummary ReadSummary(DbDataReader row, int at) => new(
        row.GetKey(at), row.GetTime(at + 1), row.GetInt64(at + 2), row.GetString(at + 3), ChecksumAlgorithm.Parse(row.GetString(at + 4)),
        row.GetString(at + 5));

    private static StoredObject Read(DbDataReader row, int at) =>
        new(ReadSummary(row, at), StoredHeaders.Decode(row.GetString(at + 6)), Part.Decode((byte[])row[at + 7]), row[at + 8] as string);
}
