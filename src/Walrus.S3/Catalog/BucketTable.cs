using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The table <c>bucket</c>.</summary>
internal static class BucketTable
{
    public const string Columns = "b.id, b.name, b.owner, b.is_public, b.created";

    public static Task<Bucket?> FindBucketAsync(this SqlSession db, string name) =>
        db.FindAsync($"SELECT {Columns} FROM bucket b WHERE name = $1", static row => Read(row, 0), name);

    public static async Task<Bucket> GetBucketAsync(this SqlSession db, string name) =>
        await db.FindBucketAsync(name) ?? throw S3Exception.NoSuchBucket(name);

    /// <summary>A bucket may be deleted, and its name used again, while a body for it arrives.</summary>
    public static async Task RequireBucketAsync(this SqlSession db, Bucket bucket)
    {
        if ((await db.FindBucketAsync(bucket.Name))?.Id != bucket.Id)
            throw S3Exception.NoSuchBucket(bucket.Name);
    }

    public static async Task<List<Bucket>> ListBucketsAsync(this SqlSession db)
    {
        List<Bucket> buckets = await db.QueryAsync($"SELECT {Columns} FROM bucket b", static row => Read(row, 0));
        return [.. buckets.OrderBy(static bucket => bucket.Name, StringComparer.Ordinal)];
    }

    public static async Task InsertBucketAsync(this SqlSession db, Bucket bucket) => db.Execute(
        "INSERT INTO bucket (id, name, owner, is_public, created) VALUES ($1, $2, $3, $4, $5)",
        await db.NewIdAsync(), bucket.Name, bucket.Owner, bucket.IsPublic, bucket.Created);

    /// <summary>Deletes an empty bucket, and aborts its multipart uploads.</summary>
    public static async Task DeleteBucketAsync(this SqlSession db, Bucket bucket)
    {
        if (await db.NumberAsync("SELECT id FROM object WHERE bucket = $1 LIMIT 1", bucket.Id) != 0)
            throw new S3Exception(409, "BucketNotEmpty", $"The bucket '{bucket.Name}' is not empty. Delete its objects first.");

        foreach (long upload in await db.QueryAsync("SELECT id FROM upload WHERE bucket = $1", static row => row.GetInt64(0), bucket.Id))
            await db.DeleteUploadAsync(upload);
        db.Execute("DELETE FROM bucket WHERE id = $1", bucket.Id);
    }

    public static Bucket Read(DbDataReader row, int at) =>
        new(row.GetInt64(at), row.GetString(at + 1), row.GetString(at + 2), row.GetFlag(at + 3), row.GetTime(at + 4));
}

/// <summary>The table <c>access_key</c>.</summary>
internal static class AccessKeyTable
{
    public const string Columns = "k.name, k.owner, k.bucket, k.read_only, k.created, k.secret";

    public static Task<List<StoredKey>> ListKeysAsync(this SqlSession db) =>
        db.QueryAsync($"SELECT {Columns} FROM access_key k ORDER BY id", static row => Read(row, 0));

    public static async Task InsertKeyAsync(this SqlSession db, StoredKey key) => db.Execute(
        "INSERT INTO access_key (id, name, secret, owner, bucket, read_only, created) VALUES ($1, $2, $3, $4, $5, $6, $7)",
        await db.NewIdAsync(), key.Id, key.SealedSecret, key.User, key.Bucket, key.ReadOnly, key.Created);

    public static async Task DeleteKeyAsync(this SqlSession db, string id)
    {
        if (await db.NumberAsync("DELETE FROM access_key WHERE name = $1 RETURNING id", id) == 0)
            throw new S3Exception(404, "NoSuchEntity", $"The access key '{id}' does not exist.");
    }

    public static StoredKey Read(DbDataReader row, int at) =>
        new(row.GetString(at), row.GetString(at + 1), row[at + 2] as string, row.GetFlag(at + 3), row.GetTime(at + 4), (byte[])row[at + 5]);
}
