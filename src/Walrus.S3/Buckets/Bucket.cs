using System.Data.Common;
using Walrus.S3.Names;
using Walrus.S3.Signing;
using Walrus.S3.Uploads;

namespace Walrus.S3.Buckets;

/// <summary>A bucket. It is public or private for life, because that decides whether its bytes are encrypted.</summary>
internal sealed record Bucket(long Id, string Name, string Owner, bool IsPublic, DateTimeOffset Created)
{
    public static string RequireValidName(string name)
    {
        string[] labels = name.Split('.');
        bool isAddress = labels.Length == 4 && labels.All(static label => label.All(char.IsAsciiDigit));
        return name.Length is >= 3 and <= 63 && !isAddress && labels.All(IsLabel) ? name : throw new S3Exception(
            400, "InvalidBucketName",
            $"Invalid bucket name '{name}'. Use 3 to 63 lower-case letters, digits, hyphens and dots, with a letter or digit at both ends and "
            + "around each dot. It must not look like an IP address.");

        static bool IsLabel(string label) =>
            label is [not '-', ..] and [.., not '-'] && label.All(static letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');
    }
}

/// <summary>The table <c>bucket</c>.</summary>
internal static class BucketTable
{
    private const string Select = "SELECT id, name, owner, is_public, created FROM bucket";

    public static Task<Bucket?> FindBucketAsync(this SqlSession db, string name) => db.FindAsync($"{Select} WHERE name = $1", Read, name);

    public static async Task<Bucket> GetBucketAsync(this SqlSession db, string name) => await db.FindBucketAsync(name) ?? throw S3Exception.NoSuchBucket(name);

    /// <summary>A bucket may be deleted while a body for it arrives.</summary>
    public static async Task RequireBucketAsync(this SqlSession db, Bucket bucket)
    {
        if (await db.FindBucketAsync(bucket.Name) != bucket)
            throw S3Exception.NoSuchBucket(bucket.Name);
    }

    public static async Task<List<Bucket>> ListBucketsAsync(this SqlSession db, Caller caller) =>
        [.. (await db.QueryAsync(Select, Read)).Where(caller.Reaches).OrderBy(static bucket => bucket.Name, StringComparer.Ordinal)];

    public static Task InsertBucketAsync(this SqlSession db, Bucket bucket) => db.ExecuteAsync(
        "INSERT INTO bucket (id, name, owner, is_public, created) VALUES ($1, $2, $3, $4, $5)", db.NewId(), bucket.Name, bucket.Owner, bucket.IsPublic, bucket.Created);

    /// <summary>Deletes an empty bucket, and aborts its multipart uploads.</summary>
    public static async Task DeleteBucketAsync(this SqlSession db, Bucket bucket)
    {
        if (await db.NumberAsync("SELECT id FROM object WHERE bucket = $1 LIMIT 1", bucket.Id) != 0)
            throw new S3Exception(409, "BucketNotEmpty", $"The bucket '{bucket.Name}' is not empty. Delete its objects first.");

        foreach (long upload in await db.QueryAsync("SELECT id FROM upload WHERE bucket = $1", static row => row.GetInt64(0), bucket.Id))
            await db.DeleteUploadAsync(upload);
        await db.ExecuteAsync("DELETE FROM bucket WHERE id = $1", bucket.Id);
    }

    private static Bucket Read(DbDataReader row) => new(row.GetInt64(0), row.GetString(1), row.GetString(2), row.GetFlag(3), row.GetTime(4));
}
