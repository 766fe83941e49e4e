using System.Data.Common;
using System.Xml.Linq;
using Walrus.S3.Addressing;
using Walrus.S3.Bodies;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using static Walrus.S3.Bodies.S3Xml;

namespace Walrus.S3.Uploads;

/// <summary>A multipart upload in progress. <c>Token</c> is its id for clients; tokens sort by the time of their creation.</summary>
internal sealed record MultipartUpload(
    long Id, string Key, string Token, DateTimeOffset Created, ChecksumAlgorithm? Algorithm, bool IsComposite, Dictionary<string, string> Headers)
{
    private const long MinPartBytes = 5 << 20;

    public string? ChecksumType => Algorithm is null ? null : ObjectSummary.TypeName(IsComposite);

    /// <summary>Joins the parts that the client lists into an object. No byte is read: its checksums follow from theirs.</summary>
    public StoredObject Assemble(S3Request request, XElement list, Dictionary<long, Part> uploaded, DateTimeOffset now)
    {
        List<Part> parts = Select(list, uploaded);
        long size = parts.Sum(static part => part.Size);
        if (request.HeaderNumber("x-amz-mp-object-size") is { } announced && announced != size)
            throw S3Exception.InvalidRequest($"The parts have {size} bytes, but x-amz-mp-object-size says {announced}.");
        if (request.Header("x-amz-checksum-type") is { } type && !type.Equals(ChecksumType ?? type, StringComparison.OrdinalIgnoreCase))
            throw S3Exception.InvalidRequest($"The upload was created with the checksum type {ChecksumType}, not {type}.");

        ChecksumAlgorithm? sent = ChecksumAlgorithm.FindInHeaders(request);
        ChecksumAlgorithm algorithm = Algorithm ?? (sent is { IsCrc: true } ? sent : ChecksumAlgorithm.Default);
        if ((sent ?? algorithm) != algorithm || !parts.All(part => part.Checksums.ContainsKey(algorithm)))
            throw S3Exception.InvalidRequest($"The upload was not created with the checksum algorithm {sent?.Name}.");

        byte[] checksum = IsComposite ? HashOfHashes(algorithm) : algorithm.Combine(parts.Select(part => (part.Checksums[algorithm], part.Size)));
        sent?.Require(sent.Decode(request.Header(sent.Header)!.Split('-')[0], sent.Header, "InvalidRequest"), checksum);

        string etag = $"\"{Convert.ToHexStringLower(HashOfHashes(ChecksumAlgorithm.Md5))}-{parts.Count}\"";
        ObjectSummary summary = new(Key, now, size, etag, algorithm, Convert.ToBase64String(checksum) + (IsComposite ? $"-{parts.Count}" : ""));
        return new StoredObject(summary, Headers, parts, Token);

        byte[] HashOfHashes(ChecksumAlgorithm hash) => hash.Hash(parts.Select(part => part.Checksums[hash]));
    }

    /// <summary>The parts that a CompleteMultipartUpload document names.</summary>
    public static List<Part> Select(XElement list, Dictionary<long, Part> uploaded)
    {
        List<Part> parts = [];
        foreach (XElement entry in list.Children("Part"))
        {
            if (S3Request.ParseNumber("PartNumber", entry.Text("PartNumber"), 1, Part.MaxNumber) is not { } number || entry.Text("ETag") is not { } etag)
                throw S3Exception.MalformedXml("Every Part needs a PartNumber and an ETag.");
            if (number <= parts.LastOrDefault()?.Number)
                throw new S3Exception(400, "InvalidPartOrder", $"Part {number} follows part {parts[^1].Number}. List the parts in ascending order.");
            if (!uploaded.TryGetValue(number, out Part? part) || etag.Trim().Trim('"') != part.ETag.Trim('"') || !HasChecksums(part, entry))
                throw new S3Exception(400, "InvalidPart", $"Part {number} was not uploaded, or has another ETag or checksum.");
            parts.Add(part);
        }

        if (parts.SkipLast(1).FirstOrDefault(static part => part.Size < MinPartBytes) is { } small)
            throw new S3Exception(400, "EntityTooSmall", $"Part {small.Number} has {small.Size} bytes. Only the last part may have less than 5 MiB.");
        return parts.Count > 0 ? parts : throw S3Exception.MalformedXml("The list of parts is empty.");
    }

    private static bool HasChecksums(Part part, XElement entry) => ChecksumAlgorithm.All.All(algorithm =>
        entry.Text(algorithm.Element) is not { Length: > 0 } sent || sent == Convert.ToBase64String(part.Checksums.GetValueOrDefault(algorithm, [])));
}

/// <summary>The tables <c>upload</c> and <c>part</c>.</summary>
internal static class UploadTable
{
    public const string Columns = "id, key, token, created, algorithm, is_composite, headers";

    public static MultipartUpload Read(DbDataReader row) => new(
        row.GetInt64(0), row.GetKey(1), row.GetKey(2), row.GetTime(3), ChecksumAlgorithm.Parse(row[4] as string), row.GetFlag(5), ObjectHeaders.Decode(row.GetString(6)));

    public static Task InsertUploadAsync(this SqlSession db, Bucket bucket, MultipartUpload upload) => db.ExecuteAsync(
        $"INSERT INTO upload (bucket, {Columns}) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
        bucket.Id, db.NewId(), upload.Key.ToUtf8(), upload.Token.ToUtf8(), upload.Created, upload.Algorithm?.Name, upload.IsComposite, ObjectHeaders.Encode(upload.Headers));

    public static async Task<MultipartUpload> GetUploadAsync(this SqlSession db, S3Request request) => await db.FindAsync(
        $"SELECT {Columns} FROM upload WHERE bucket = $1 AND key = $2 AND token = $3", Read, request.Bucket.Id, request.Key.ToUtf8(), request.Query["uploadId"].ToUtf8())
        ?? throw new S3Exception(404, "NoSuchUpload", "This key has no such upload. It may have been completed or aborted.");

    public static Task<List<(Part Part, DateTimeOffset Modified)>> ListPartsAsync(this SqlSession db, long upload, long after = 0, int limit = Part.MaxNumber) => db.QueryAsync(
        "SELECT content, modified FROM part WHERE upload = $1 AND number > $2 ORDER BY number LIMIT $3", static row => (ReadPart(row), row.GetTime(1)), upload, after, limit);

    /// <summary>Adds or replaces a part. The caller has counted its references to extents.</summary>
    public static async Task PutPartAsync(this SqlSession db, long upload, Part part, DateTimeOffset modified)
    {
        if (await db.FindAsync("DELETE FROM part WHERE upload = $1 AND number = $2 RETURNING content", ReadPart, upload, part.Number) is { } replaced)
            await db.ReleaseAsync(replaced.Segments);
        await db.ExecuteAsync(
            "INSERT INTO part (id, upload, number, modified, content) VALUES ($1, $2, $3, $4, $5)", db.NewId(), upload, part.Number, modified, Part.Encode([part]));
    }

    /// <summary>Deletes an upload, and releases its parts except those that an object has taken over.</summary>
    public static async Task DeleteUploadAsync(this SqlSession db, long upload, params IEnumerable<Part> kept)
    {
        List<Part> parts = await db.QueryAsync("DELETE FROM part WHERE upload = $1 RETURNING content", ReadPart, upload);
        await db.ReleaseAsync(parts.ExceptBy(kept.Select(static part => part.Number), static part => part.Number).SelectMany(static part => part.Segments));
        await db.ExecuteAsync("DELETE FROM upload WHERE id = $1", upload);
    }

    private static Part ReadPart(DbDataReader row) => Part.Decode((byte[])row[0])[0];
}
