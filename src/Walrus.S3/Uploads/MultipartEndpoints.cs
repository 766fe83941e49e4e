using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Reading;
using Walrus.Client.S3;
using Walrus.Grains.Time;
using Walrus.S3.Addressing;
using Walrus.S3.Bodies;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using static Walrus.S3.Bodies.S3Xml;

namespace Walrus.S3.Uploads;

/// <summary>Multipart uploads. Each part is stored when it arrives, in any order and at any gateway; completing only moves rows.</summary>
internal sealed class MultipartEndpoints(NameDatabase names, ContentStore store, Copier copier, NetworkClock clock)
{
    private DateTimeOffset Now => clock.Underlying.GetUtcNow();

    public async Task CreateAsync(S3Request request)
    {
        ChecksumAlgorithm? algorithm = ChecksumAlgorithm.Parse(request.Header("x-amz-checksum-algorithm"));
        bool canBeComposite = algorithm is not null && algorithm != ChecksumAlgorithm.Default;
        bool isComposite = request.Header("x-amz-checksum-type")?.ToUpperInvariant() switch
        {
            null => canBeComposite,
            "COMPOSITE" when canBeComposite => true,
            "FULL_OBJECT" when algorithm?.IsCrc != false => false,
            string type => throw S3Exception.InvalidRequest($"The checksum type {type} does not work with {(algorithm ?? ChecksumAlgorithm.Default).Name}."),
        };

        MultipartUpload upload = new(Id: 0, request.Key, Guid.CreateVersion7(Now).ToString("N"), Now, algorithm, isComposite, ObjectHeaders.Read(request));
        await names.WriteAsync(request, async db =>
        {
            await db.RequireBucketAsync(request.Bucket);
            await db.InsertUploadAsync(request.Bucket, upload);
        });
        (request.Response.Headers["x-amz-checksum-algorithm"], request.Response.Headers["x-amz-checksum-type"]) = (algorithm?.Name, upload.ChecksumType);
        await request.AnswerAsync("InitiateMultipartUploadResult", Field("Bucket", request.BucketName), Field("Key", request.Key), Field("UploadId", upload.Token));
    }

    public async Task PutPartAsync(S3Request request)
    {
        (MultipartUpload upload, int number) = await StartPartAsync(request);
        Part part = await CommitPartAsync(request, number, await store.ReceiveAsync(request, upload.Algorithm ?? ChecksumAlgorithm.Default));
        request.Response.Headers.ETag = part.ETag;
        foreach (ChecksumAlgorithm algorithm in new[] { upload.Algorithm, request.Body.Algorithm }.OfType<ChecksumAlgorithm>())
            request.Response.Headers[algorithm.Header] = Convert.ToBase64String(part.Checksums[algorithm]);
    }

    public async Task CopyPartAsync(S3Request request)
    {
        (MultipartUpload upload, int number) = await StartPartAsync(request);
        (Bucket bucket, StoredObject source) = await copier.FindSourceAsync(request);
        PendingPart content = await copier.CopyAsync(request, bucket, source, ReadSourceRange(request, source.Summary.Size), upload.Algorithm ?? ChecksumAlgorithm.Default);
        Part part = await CommitPartAsync(request, number, content);
        await request.AnswerAsync("CopyPartResult", Field("LastModified", Now), Field("ETag", part.ETag), ChecksumOf(upload, part));
    }

    public async Task ListPartsAsync(S3Request request)
    {
        (long marker, int limit) = (request.Number("part-number-marker") ?? 0, request.PageSize("max-parts"));
        (MultipartUpload upload, List<(Part Part, DateTimeOffset Modified)> parts) = await names.ReadAsync(async db =>
        {
            MultipartUpload found = await db.GetUploadAsync(request);
            return (found, await db.ListPartsAsync(found.Id, marker, limit + 1));
        });
        await request.AnswerAsync(
            "ListPartsResult",
            Field("Bucket", request.BucketName), Field("Key", request.Key), Describe(upload, request.Bucket),
            Field("PartNumberMarker", marker), Field("NextPartNumberMarker", parts.Take(limit).LastOrDefault().Part?.Number ?? marker),
            Field("MaxParts", limit), Field("IsTruncated", limit > 0 && parts.Count > limit),
            parts.Take(limit).Select(entry => Element(
                "Part",
                Field("PartNumber", entry.Part.Number), Field("LastModified", entry.Modified), Field("ETag", entry.Part.ETag), Field("Size", entry.Part.Size),
                ChecksumOf(upload, entry.Part))));
    }

    public async Task CompleteAsync(S3Request request)
    {
        XElement list = Parse(await request.Body.ReadDocumentAsync(checksumCoversBody: false), "CompleteMultipartUpload");
        ObjectSummary stored = await names.WriteAsync(request, async db =>
        {
            // A client whose answer was lost repeats the request.
            if (await db.FindObjectAsync(request.Bucket, request.Key) is { } current && current.Upload == request.Query["uploadId"]
                && MultipartUpload.Select(list, ByNumber(current.Parts)).Count == current.Parts.Count)
            {
                return current.Summary;
            }

            MultipartUpload upload = await db.GetUploadAsync(request);
            StoredObject assembled = upload.Assemble(request, list, ByNumber((await db.ListPartsAsync(upload.Id)).Select(static entry => entry.Part)), Now);
            await db.DeleteUploadAsync(upload.Id, kept: assembled.Parts);
            return await db.PutObjectAsync(request, assembled);
        });
        await request.AnswerAsync(
            "CompleteMultipartUploadResult",
            Field("Location", $"{(request.Header("X-Forwarded-Proto") == "https" ? "https" : "http")}://{request.Header("Host")}{SignatureV4.EncodePath(request.Path)}"),
            Field("Bucket", request.BucketName), Field("Key", request.Key), Field("ETag", stored.ETag),
            Field(stored.Algorithm.Element, stored.Checksum), Field("ChecksumType", stored.ChecksumType));

        static Dictionary<long, Part> ByNumber(IEnumerable<Part> parts) => parts.ToDictionary(static part => (long)part.Number);
    }

    public async Task AbortAsync(S3Request request)
    {
        await names.WriteAsync(request, async db => await db.DeleteUploadAsync((await db.GetUploadAsync(request)).Id));
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>The fields that ListParts and ListMultipartUploads share.</summary>
    public static XElement?[] Describe(MultipartUpload upload, Bucket bucket) =>
    [
        Field("UploadId", upload.Token), User("Initiator", bucket.Owner), User("Owner", bucket.Owner), Field("StorageClass", "STANDARD"),
        Field("ChecksumAlgorithm", upload.Algorithm?.Name), Field("ChecksumType", upload.ChecksumType),
    ];

    private async Task<(MultipartUpload, int)> StartPartAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        long number = request.Number("partNumber", 1, Part.MaxNumber) ?? throw S3Exception.InvalidArgument("The query has no partNumber.");
        return (await names.ReadAsync(db => db.GetUploadAsync(request)), (int)number);
    }

    private Task<Part> CommitPartAsync(S3Request request, int number, PendingPart content) => names.WriteAsync(request, async db =>
    {
        MultipartUpload upload = await db.GetUploadAsync(request);
        Part part = await content(db) with { Number = number };
        await db.PutPartAsync(upload.Id, part, Now);
        return part;
    });

    private static XElement? ChecksumOf(MultipartUpload upload, Part part) => upload.Algorithm is { } algorithm ? Field(algorithm.Element, part.Checksums[algorithm]) : null;

    private static ByteRange ReadSourceRange(S3Request request, long size)
    {
        const string Header = $"{Copier.SourceHeader}-range";
        if (request.Header(Header) is not { } text)
            return new ByteRange(0, size);

        return RangeHeaderValue.TryParse(text, out RangeHeaderValue? range) && range.Unit == "bytes" && range.Ranges.ToArray() is [{ From: { } first, To: { } last }] && last < size
            ? new ByteRange(first, last - first + 1)
            : throw S3Exception.InvalidValue(Header, text, $"bytes=first-last within the source's {size} bytes");
    }
}
