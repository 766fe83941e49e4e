using System.Data.Common;
using Walrus.Client.Reading;
using Walrus.S3.Addressing;
using Walrus.S3.Bodies;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Names;

namespace Walrus.S3.Objects;

/// <summary>The columns of an object that a listing shows. The checksum is base64; a composite one ends in the number of parts.</summary>
internal sealed record ObjectSummary(string Key, DateTimeOffset Modified, long Size, string ETag, ChecksumAlgorithm Algorithm, string Checksum)
{
    /// <summary>The time as HTTP headers carry it.</summary>
    public DateTimeOffset ModifiedSecond => DateTimeOffset.FromUnixTimeSeconds(Modified.ToUnixTimeSeconds());

    public bool IsMultipart => ETag.Contains('-', StringComparison.Ordinal);

    public string ChecksumType => TypeName(Checksum.Contains('-', StringComparison.Ordinal));

    public static string TypeName(bool isComposite) => isComposite ? "COMPOSITE" : "FULL_OBJECT";
}

/// <summary>An object. One that was stored in a single request has one part; <c>Upload</c> is the id of the multipart upload that made it.</summary>
internal sealed record StoredObject(ObjectSummary Summary, Dictionary<string, string> Headers, IReadOnlyList<Part> Parts, string? Upload = null)
{
    public IEnumerable<Segment> Segments => Parts.SelectMany(static part => part.Segments);

    /// <summary>An object of a single part.</summary>
    public static StoredObject Of(string key, DateTimeOffset modified, Part part, ChecksumAlgorithm algorithm, Dictionary<string, string> headers) =>
        new(new ObjectSummary(key, modified, part.Size, part.ETag, algorithm, Convert.ToBase64String(part.Checksums[algorithm])), headers, [part]);

    /// <summary>Each part with its position in the object.</summary>
    public IEnumerable<(Part Part, ByteRange Range)> LocateParts()
    {
        long offset = 0;
        foreach (Part part in Parts)
        {
            yield return (part, new ByteRange(offset, part.Size));
            offset += part.Size;
        }
    }

    /// <summary>The segments that hold a range, cut to fit.</summary>
    public List<Segment> Slice(ByteRange range)
    {
        List<Segment> slice = [];
        long offset = 0;
        foreach (Segment segment in Segments)
        {
            long start = Math.Max(range.Offset, offset), end = Math.Min(range.End, offset + segment.Length);
            if (start < end)
                slice.Add(new Segment(segment.Extent, segment.Offset + start - offset, end - start));
            offset += segment.Length;
        }

        return slice;
    }
}

/// <summary>The bytes of one request: their checksums, which include the MD5, and where they are.</summary>
internal sealed record Part(int Number, Dictionary<ChecksumAlgorithm, byte[]> Checksums, IReadOnlyList<Segment> Segments)
{
    public const int MaxNumber = 10_000;

    public long Size => Segments.Sum(static segment => segment.Length);

    public string ETag => $"\"{Convert.ToHexStringLower(Checksums[ChecksumAlgorithm.Md5])}\"";

    public static byte[] Encode(IEnumerable<Part> parts)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        foreach (Part part in parts)
        {
            WriteNumbers(part.Number, part.Checksums.Count, part.Segments.Count);
            foreach ((ChecksumAlgorithm algorithm, byte[] value) in part.Checksums)
            {
                writer.Write(algorithm.Name);
                writer.Write([(byte)value.Length, .. value]);
            }

            foreach (Segment segment in part.Segments)
                WriteNumbers(segment.Extent, segment.Offset, segment.Length);
        }

        return bytes.ToArray();

        void WriteNumbers(params long[] numbers) => Array.ForEach(numbers, writer.Write7BitEncodedInt64);
    }

    public static List<Part> Decode(byte[] bytes)
    {
        using BinaryReader reader = new(new MemoryStream(bytes));
        List<Part> parts = [];
        while (reader.BaseStream.Position < bytes.Length)
        {
            (long number, long checksums, Segment[] segments) = (ReadNumber(), ReadNumber(), new Segment[ReadNumber()]);
            parts.Add(new Part((int)number, [], segments));
            for (int index = 0; index < checksums; index++)
                parts[^1].Checksums.Add(ChecksumAlgorithm.Parse(reader.ReadString()), reader.ReadBytes(reader.ReadByte()));
            for (int index = 0; index < segments.Length; index++)
                segments[index] = new Segment(ReadNumber(), ReadNumber(), ReadNumber());
        }

        return parts;

        long ReadNumber() => reader.Read7BitEncodedInt64();
    }
}

/// <summary>The table <c>object</c>, which has the current version of every key.</summary>
internal static class ObjectTable
{
    public const string SummaryColumns = "key, modified, size, etag, algorithm, checksum";

    public static ObjectSummary ReadSummary(DbDataReader row) =>
        new(row.GetKey(0), row.GetTime(1), row.GetInt64(2), row.GetString(3), ChecksumAlgorithm.Parse(row.GetString(4)), row.GetString(5));

    public static Task<StoredObject?> FindObjectAsync(this SqlSession db, Bucket bucket, string key) => db.FindAsync(
        $"SELECT {SummaryColumns}, headers, parts, upload FROM object WHERE bucket = $1 AND key = $2",
        static row => new StoredObject(ReadSummary(row), ObjectHeaders.Decode(row.GetString(6)), Part.Decode((byte[])row[7]), row[8] as string),
        bucket.Id, key.ToUtf8());

    public static async Task<StoredObject> GetObjectAsync(this SqlSession db, Bucket bucket, string key) =>
        await db.FindObjectAsync(bucket, key) ?? throw S3Exception.NoSuchKey(key);

    /// <summary>Makes an object visible if the request's conditions hold. The caller has counted its references to extents.</summary>
    public static async Task<ObjectSummary> PutObjectAsync(this SqlSession db, S3Request request, StoredObject stored)
    {
        await db.RequireBucketAsync(request.Bucket);
        StoredObject? current = await db.FindObjectAsync(request.Bucket, request.Key);
        Conditions.RequireForWrite(request, current?.Summary);
        if (current is not null)
            await db.DeleteObjectAsync(request.Bucket, current);

        ObjectSummary summary = stored.Summary;
        await db.ExecuteAsync(
            $"INSERT INTO object (id, bucket, {SummaryColumns}, headers, parts, upload) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)",
            db.NewId(), request.Bucket.Id, summary.Key.ToUtf8(), summary.Modified, summary.Size, summary.ETag, summary.Algorithm.Name, summary.Checksum,
            ObjectHeaders.Encode(stored.Headers), Part.Encode(stored.Parts), stored.Upload);
        return summary;
    }

    public static async Task DeleteObjectAsync(this SqlSession db, Bucket bucket, StoredObject stored)
    {
        await db.ExecuteAsync("DELETE FROM object WHERE bucket = $1 AND key = $2", bucket.Id, stored.Summary.Key.ToUtf8());
        await db.ReleaseAsync(stored.Segments);
    }
}
