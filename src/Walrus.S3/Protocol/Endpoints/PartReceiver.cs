using Walrus.Client.Reading;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Bytes that are stored and verified, but that nothing names yet.</summary>
internal sealed record NewPart(Dictionary<ChecksumAlgorithm, byte[]> Checksums, NewContent Content)
{
    /// <summary>Adds them to the catalog, inside the transaction that names them.</summary>
    public async Task<Part> AddAsync(SqlSession db, Bucket bucket, int number = 1) =>
        new(number, Checksums, await db.AddContentAsync(bucket.Id, Content));
}

internal sealed record CopySource(Bucket Bucket, StoredObject Object);

/// <summary>Gets the bytes of a new object or part, from the request's body or from the source of a copy.</summary>
internal sealed class PartReceiver(CatalogDatabase catalog, CatalogSnapshots snapshots, ContentStore store, ContentReader reader)
{
    private const string SourceHeader = S3Request.CopySourceHeader;

    /// <summary>Stores the request's body, and verifies it.</summary>
    public async Task<NewPart> ReceiveAsync(S3Request request, ChecksumAlgorithm algorithm)
    {
        long length = request.Body.Length ?? request.Http.Request.ContentLength ?? throw new S3Exception(
            411, "MissingContentLength",
            "The request needs a Content-Length or an x-amz-decoded-content-length. For an unknown length, use a multipart upload.");
        using Digests digests = new(algorithm, request.Body.Algorithm);
        await using ContentStore.Upload upload = await StartAsync(request, length);
        await request.Body.CopyToAsync(upload.WriteAsync, digests);
        return new NewPart(digests.GetAll(), await upload.FinishAsync());
    }

    /// <summary>The source of a copy, if the caller may read it and its conditions hold.</summary>
    public async Task<CopySource> FindSourceAsync(S3Request request)
    {
        string[] source = request.Header(SourceHeader)!.Split("?versionId=", 2);
        S3Request.RequireCurrentVersion(source.ElementAtOrDefault(1));
        if (S3Request.Split(S3Request.Decode(source[0]).TrimStart('/')) is not (string name, { Length: > 0 } key))
            throw S3Exception.InvalidValue(SourceHeader, source[0], "bucket/key");

        Lookup found = await catalog.QueryAsync(db => db.LookUpAsync(accessKey: "", name, key));
        Bucket bucket = found.Bucket ?? throw S3Exception.NoSuchBucket(name);
        AccessRules.Authorize(request.Caller, S3Action.GetObject, bucket);
        StoredObject stored = found.Object ?? throw S3Exception.NoSuchKey(key);
        return Conditions.IsModified(request, stored.Summary, $"{SourceHeader}-")
            ? new CopySource(bucket, stored)
            : throw S3Exception.PreconditionFailed($"{SourceHeader}-If-None-Match or -If-Modified-Since");
    }

    /// <summary>
    /// Copies a range. The copy shares the source's extents, unless only one of the two buckets encrypts. Shared bytes are read only
    /// if their checksums are unknown.
    /// </summary>
    public async Task<NewPart> CopyAsync(S3Request request, CopySource source, ByteRange range, ChecksumAlgorithm algorithm)
    {
        List<Segment> segments = source.Object.Slice(range);
        using Digests digests = new(algorithm);
        if (source.Bucket.IsPublic != request.Bucket.IsPublic)
        {
            await using ContentStore.Upload upload = await StartAsync(request, range.Length);
            await ReadAsync(upload.WriteAsync);
            return new NewPart(digests.GetAll(), await upload.FinishAsync());
        }

        Part? known = source.Object.LocateParts().FirstOrDefault(part => part.Range == range && part.Part.Checksums.ContainsKey(algorithm)).Part;
        if (known is null)
            await ReadAsync(static _ => ValueTask.CompletedTask);
        return new NewPart(known?.Checksums ?? digests.GetAll(), new NewContent(Stored: [], Shared: segments));

        async Task ReadAsync(ByteSink sink) => await reader.CopyToAsync(
            await catalog.QueryAsync(db => db.LocateAsync(segments)),
            bytes =>
            {
                digests.Append(bytes.Span);
                return sink(bytes);
            },
            request.Aborted);
    }

    private async Task<ContentStore.Upload> StartAsync(S3Request request, long length)
    {
        await snapshots.RequireClaimAsync(request.Aborted);
        return await store.StartAsync(request.Bucket, length, request.Aborted);
    }
}
