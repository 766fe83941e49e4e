using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Reading;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// The endpoints for multipart uploads. Each part is stored when it arrives at any gateway, so completion only updates the catalog.
/// </summary>
internal sealed class MultipartEndpoints(
    S3Setup setup, CatalogDatabase catalog, PartReceiver receiver, ContentStore store, LockingWrites locks, RequestBudget budget,
    StoreBudget room, NetworkClock clock)
{
    private DateTimeOffset Now => clock.Calendar.GetUtcNow();

    public async Task CreateAsync(S3Request request)
    {
        ChecksumAlgorithm? algorithm = ChecksumAlgorithm.Parse(request.Header("x-amz-checksum-algorithm"));
        bool canBeComposite = algorithm is not null && algorithm != ChecksumAlgorithm.Default;
        bool isComposite = request.Header("x-amz-checksum-type")?.ToUpperInvariant() switch
        {
            null => canBeComposite,
            "COMPOSITE" when canBeComposite => true,
            "FULL_OBJECT" when algorithm?.IsCrc != false => false,
            string type => throw S3Exception.InvalidRequest(
                $"The checksum type {type} does not work with {(algorithm ?? ChecksumAlgorithm.Default).Name}."),
        };

        string token = Guid.CreateVersion7(Now).ToString("N");
        MultipartUpload upload = new(Id: 0, request.Key, token, Now, algorithm, isComposite, NewObject.Read(request));
        ObjectAttributes attributes = upload.Metadata.Attributes;
        await store.AdmitRowsAsync(RowSize.Of(upload.Key, upload.Metadata), request.Aborted);
        await catalog.WriteAsync(
            async db =>
            {
                await BucketSettingEndpoints.RequireUsersAsync(db, attributes.Acl, request.Bucket.Owner, attributes.Owner);
                await db.InsertUploadAsync(request.Bucket, upload);
            },
            request.Aborted);
        EncryptionHeaders.Write(request, attributes);
        request.Response.Headers["x-amz-checksum-algorithm"] = algorithm?.Name;
        request.Response.Headers["x-amz-checksum-type"] = upload.ChecksumType;
        await request.AnswerAsync(
            "InitiateMultipartUploadResult", Field("Bucket", request.BucketName), Field("Key", request.Key), Field("UploadId", token));
    }

    public async Task PutPartAsync(S3Request request)
    {
        (MultipartUpload upload, int number) = await StartPartAsync(request);
        request.Bucket.RequireRoomFor(request.Body.Length ?? 0);
        ChecksumAlgorithm wanted = upload.Algorithm ?? ChecksumAlgorithm.Default;
        NewPart received = await receiver.ReceiveAsync(request, upload.Metadata.Attributes, wanted, lengths: (0, long.MaxValue));
        Part part = await CommitPartAsync(request, number, received);
        request.Response.Headers.ETag = part.ETagIn(upload.Metadata.Attributes);
        foreach (ChecksumAlgorithm algorithm in new[] { upload.Algorithm, request.Body.Algorithm }.OfType<ChecksumAlgorithm>())
            request.Response.Headers[algorithm.Header] = Convert.ToBase64String(part.Checksums[algorithm]);
    }

    public async Task CopyPartAsync(S3Request request)
    {
        (MultipartUpload upload, int number) = await StartPartAsync(request);
        ObjectAttributes attributes = upload.Metadata.Attributes;
        ByteRange range = ReadSourceRange(request, PartReceiver.RequireSource(request).Summary.Size);
        Task<NewPart> copying = receiver.CopyAsync(request, range, attributes, upload.Algorithm ?? ChecksumAlgorithm.Default);
        Part part = await CommitPartAsync(request, number, await request.KeepAliveAsync(copying, clock.Underlying));
        await request.AnswerAsync(
            "CopyPartResult", Second("LastModified", Now), Field("ETag", part.ETagIn(attributes)), ChecksumOf(upload, part));
    }

    public async Task ListPartsAsync(S3Request request)
    {
        (long marker, int limit) = (request.Number("part-number-marker") ?? 0, request.PageSize("max-parts"));
        (MultipartUpload upload, List<UploadedPart> parts) = await catalog.ReadAsync(async db =>
        {
            MultipartUpload found = await GetUploadAsync(db, request);
            return (found, await db.ListPartsAsync(found.Id, marker, limit + 1));
        });
        await request.AnswerAsync(
            "ListPartsResult",
            Field("Bucket", request.BucketName), Field("Key", request.Key), Describe(upload, request.Bucket),
            Field("PartNumberMarker", marker), Field("NextPartNumberMarker", parts.Take(limit).LastOrDefault()?.Part.Number ?? 0),
            Field("MaxParts", limit), Field("IsTruncated", limit > 0 && parts.Count > limit),
            parts.Take(limit).Select(entry => Element(
                "Part",
                Field("PartNumber", entry.Part.Number), Second("LastModified", entry.Modified),
                Field("ETag", entry.Part.ETagIn(upload.Metadata.Attributes)), Field("Size", entry.Part.Size),
                ChecksumOf(upload, entry.Part))));
    }

    public async Task CompleteAsync(S3Request request)
    {
        await budget.ReadDocumentAsync(request, RequestBudget.MaxListBytes, checksumCoversBody: false);
        if (request.Document is [])
            await catalog.QueryAsync(db => GetUploadAsync(db, request));
        PartList list = new(request.Document);
        if (request.Bucket.Settings.HasLock && request.Found.Object?.Upload != request.Query["uploadId"])
            await RequireLockableAsync(request, list);
        ObjectSummary stored = await locks.CommitAsync(request, db => CompleteAsync(db, request, list));
        NewObject.Describe(request, stored, setup.Settings.Day);
        await request.KeepAliveAsync(locks.SecureAsync(request, stored), clock.Underlying);
        await request.AnswerAsync(
            "CompleteMultipartUploadResult",
            Field("Location", request.Origin + SignatureV4.EncodePath(request.Path)),
            Field("Bucket", request.BucketName), Field("Key", request.Key), Field("ETag", stored.ETag),
            Field(stored.Algorithm.Element, stored.Checksum), Field("ChecksumType", stored.ChecksumType));
    }

    public async Task AbortAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);

        // Clients abort an upload if they missed the response to its completion, and that must succeed.
        if (request.Found.Object?.Upload != request.Query["uploadId"])
            await catalog.WriteAsync(async db => await db.DeleteUploadAsync((await GetUploadAsync(db, request)).Id), request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>Builds the XML fields that ListParts and ListMultipartUploads share.</summary>
    public static XElement?[] Describe(MultipartUpload upload, Bucket bucket)
    {
        ObjectAttributes attributes = upload.Metadata.Attributes;
        return
        [
            Field("UploadId", upload.Token), User("Initiator", attributes.Owner ?? bucket.Owner),
            User("Owner", attributes.Owner ?? bucket.Owner),
            Field("StorageClass", attributes.StorageClass ?? NewObject.Standard), Field("ChecksumAlgorithm", upload.Algorithm?.Name),
            Field("ChecksumType", upload.ChecksumType),
        ];
    }

    private static Task<MultipartUpload> GetUploadAsync(SqlSession db, S3Request request) =>
        db.GetUploadAsync(request.Bucket, request.Key, request.Query["uploadId"]);

    private async Task RequireLockableAsync(S3Request request, PartList list)
    {
        (ObjectAttributes attributes, List<UploadedPart> uploaded) = await catalog.ReadAsync(async db =>
        {
            MultipartUpload upload = await GetUploadAsync(db, request);
            return (upload.Metadata.Attributes, await db.ListPartsAsync(upload.Id));
        });
        List<Part> parts = list.Select(uploaded.Select(static entry => entry.Part), attributes);
        await locks.RequirePossibleAsync(request, attributes, parts.SelectMany(static part => part.Segments));
    }

    private async Task<ObjectSummary> CompleteAsync(SqlSession db, S3Request request, PartList list)
    {
        // This may be a retry, because clients repeat the request if the response was lost.
        KeyState state = await db.FindKeyAsync(request.Bucket, request.Key);
        StoredObject? current = state.Current;
        if (current?.Upload == request.Query["uploadId"]
            && list.Select(current.Parts, current.Summary.Attributes).Count == current.Parts.Count)
            return current.Summary;

        MultipartUpload upload = await GetUploadAsync(db, request);
        List<UploadedPart> uploaded = await db.ListPartsAsync(upload.Id);
        StoredObject assembled = list.Assemble(request, upload, uploaded.Select(static entry => entry.Part), Now);
        Conditions.RequireForWrite(request, current?.Summary);
        await db.DeleteUploadAsync(upload.Id, kept: assembled.Parts);
        ObjectSummary created = await db.PutObjectAsync(state, assembled);
        room.CountVersion(LongRows.SizeOfAdding(state, assembled));
        db.Events.AddCreation(state.Bucket, EventNames.CompleteUpload, created, assembled.Headers, request.EventOrigin);
        return created;
    }

    private async Task<(MultipartUpload, int)> StartPartAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        long number = request.Number("partNumber", 1, Part.MaxNumber) ?? throw S3Exception.InvalidArgument("The query has no partNumber.");
        MultipartUpload upload = await catalog.QueryAsync(db => GetUploadAsync(db, request));
        EncryptionHeaders.Write(request, upload.Metadata.Attributes);
        return (upload, (int)number);
    }

    private Task<Part> CommitPartAsync(S3Request request, int number, NewPart received) => catalog.WriteAsync(
        async db =>
        {
            MultipartUpload upload = await GetUploadAsync(db, request);
            Part part = await received.AddAsync(db, request.Bucket, number);
            if (request.Bucket.Settings.Quota is not null)
                (await db.RequireBucketAsync(request.Bucket)).RequireRoomFor(part.Size);
            await db.PutPartAsync(upload.Id, part, Now);
            return part;
        },
        request.Aborted);

    private static XElement? ChecksumOf(MultipartUpload upload, Part part) =>
        upload.Algorithm is { } algorithm ? Field(algorithm.Element, part.Checksums[algorithm]) : null;

    private static ByteRange ReadSourceRange(S3Request request, long size)
    {
        const string Header = $"{S3Request.CopySourceHeader}-range";
        if (request.Header(Header) is not { } text)
            return new ByteRange(0, size);

        RangeItemHeaderValue[] ranges = RangeHeaderValue.TryParse(text, out RangeHeaderValue? all) && all.Unit == "bytes"
            ? [.. all.Ranges]
            : [];
        if (ranges is [{ From: { } start, To: not null }] && start >= size)
            throw S3Exception.InvalidRequest($"The range {text} lies outside the source's {size} bytes.");
        return ranges is [{ From: { } first, To: { } last }] && last < size
            ? new ByteRange(first, last - first + 1)
            : throw S3Exception.InvalidValue(Header, text, $"bytes=first-last within the source's {size} bytes");
    }
}
