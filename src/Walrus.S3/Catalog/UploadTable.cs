using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

internal sealed record UploadedPart(Part Part, DateTimeOffset Modified);

/// <summary>The tables <c>upload</c> and <c>part</c>.</summary>
internal static class UploadTable
{
    public const string Columns = "id, key, token, created, algorithm, is_composite, headers, attributes";

    private const string PartColumns = "content, modified";

    private static readonly UploadReader Uploads = new(new SqlColumns(Columns));
    private static readonly UploadedPartReader Parts = new(new SqlColumns(PartColumns));

    public static MultipartUpload Read(DbDataReader row) => Uploads.Read(row);

    public static async Task InsertUploadAsync(this SqlSession db, Bucket bucket, MultipartUpload upload)
    {
        await db.RequireBucketAsync(bucket);
        db.Execute(
            $"INSERT INTO upload (bucket, {Columns}) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)",
            bucket.Id, await db.NewIdAsync(), upload.Key.ToUtf8(), upload.Token.ToUtf8(), upload.Created, upload.Algorithm?.Name,
            upload.IsComposite, StoredHeaders.Encode(upload.Metadata.Headers), upload.Metadata.Attributes.Encode());
    }

    public static async Task<MultipartUpload> GetUploadAsync(this SqlSession db, Bucket bucket, string key, string token)
    {
        const string Query = $"SELECT {Columns} FROM upload WHERE bucket = $1 AND key = $2 AND token = $3";
        return await db.FindAsync(Query, Read, bucket.Id, key.ToUtf8(), token.ToUtf8())
            ?? throw S3Exception.NoSuchUpload(token);
    }

    public static Task<List<UploadedPart>> ListPartsAsync(this SqlSession db, long upload, long after = 0, int limit = Part.MaxNumber) =>
        db.QueryAsync(
            $"SELECT {PartColumns} FROM part WHERE upload = $1 AND number > $2 ORDER BY number LIMIT $3",
            Parts.Read, upload, after, limit);

    /// <summary>Counts a bucket's open uploads, and the bytes of their parts.</summary>
    public static async Task<(long Count, long Bytes)> MeasureUploadsAsync(this SqlSession db, Bucket bucket)
    {
        const string AllParts = "SELECT content FROM part WHERE upload IN (SELECT id FROM upload WHERE bucket = $1)";
        long count = await db.NumberAsync("SELECT count(*) FROM upload WHERE bucket = $1", bucket.Id);
        List<long> sizes = count == 0 ? [] : await db.QueryAsync(AllParts, static row => ReadPart(row).Size, bucket.Id);
        return (count, sizes.Sum());
    }

    /// <summary>Adds or replaces a part. The caller must already have added its extent references.</summary>
    public static async Task PutPartAsync(this SqlSession db, long upload, Part part, DateTimeOffset modified)
    {
        const string Delete = "DELETE FROM part WHERE upload = $1 AND number = $2 RETURNING content";
        Part? replaced = await db.FindAsync(Delete, ReadPart, upload, part.Number);
        db.Release(replaced?.Segments ?? []);
        db.CountBytes(upload, part.Size - (replaced?.Size ?? 0));
        db.Execute(
            "INSERT INTO part (id, upload, number, modified, content) VALUES ($1, $2, $3, $4, $5)",
            await db.NewIdAsync(), upload, part.Number, modified, Part.Encode([part]));
    }

    /// <summary>Deletes an upload, and releases its parts except those that an object has taken over.</summary>
    public static async Task DeleteUploadAsync(this SqlSession db, long upload, params IEnumerable<Part> kept)
    {
        List<Part> parts = await db.QueryAsync("DELETE FROM part WHERE upload = $1 RETURNING content", ReadPart, upload);
        IEnumerable<Part> dropped = parts.ExceptBy(kept.Select(static part => part.Number), static part => part.Number);
        db.Release(dropped.SelectMany(static part => part.Segments));
        db.CountBytes(upload, -parts.Sum(static part => part.Size));
        db.Execute("DELETE FROM upload WHERE id = $1", upload);
    }

    private static void CountBytes(this SqlSession db, long upload, long bytes) => db.Execute(
        "UPDATE bucket_setting SET used = used + $2 WHERE used IS NOT NULL AND bucket = (SELECT bucket FROM upload WHERE id = $1)",
        upload, bytes);

    private static Part ReadPart(DbDataReader row) => Part.Decode((byte[])row[0])[0];
}
