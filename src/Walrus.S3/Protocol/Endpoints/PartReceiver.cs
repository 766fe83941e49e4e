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

/// <summary>
/// The source of a copy, with the version that the request named, the key that opens it, and the tags that the caller may read.
/// </summary>
internal sealed record CopySource(Bucket Bucket, StoredObject Object, string? Version, CustomerKey? Key, Tag[]? Tags)
{
    /// <summary>A copy can use the same extents only if it is encrypted in the same way.</summary>
    public bool CanShareWith(S3Request request, ObjectAttributes copy) =>
        Bucket.Encrypts(Object.Summary.Attributes) == request.Bucket.Encrypts(copy)
        && (Key is null ? copy.CustomerKeyCheck is null : copy.CustomerKeyCheck is { } check && Key.Passes(check));
}

/// <summary>Gets the bytes of a new object or part, from the request's body or from the source of a copy.</summary>
internal sealed class PartReceiver(CatalogDatabase catalog, CatalogSnapshots snapshots, ContentStore store, ContentReader reader)
{
    private const string SourceHeader = S3Request.CopySourceHeader;

    /// <summary>Stores the request's body for an object with these attributes, and verifies it.</summary>
    public async Task<NewPart> ReceiveAsync(
        S3Request request, ObjectAttributes target, ChecksumAlgorithm algorithm, (long Min, long Max) lengths)
    {
        long length = request.Body.Length ?? request.Http.Request.ContentLength ?? throw new S3Exception(
            411, "MissingContentLength",
            "The request needs a Content-Length or an x-amz-decoded-content-length. For an unknown length, use a multipart upload.");
        CustomerKey? key = EncryptionHeaders.RequireCustomerKey(request, target);
        using Digests digests = new(algorithm, request.Body.Algorithm);
        await using ContentStore.Upload upload = await StartAsync(request, target, Math.Min(length, lengths.Max));
        long received = 0;
        await request.Body.CopyToAsync(WriteAsync, digests);
        return received >= lengths.Min
            ? new NewPart(digests.GetAll(), Wrap(await upload.FinishAsync(), key))
            : throw new S3Exception(400, "EntityTooSmall", $"The file has {received} bytes, but the form's policy asks for {lengths.Min}.");

        ValueTask WriteAsync(ReadOnlyMemory<byte> bytes) => (received += bytes.Length) <= lengths.Max
            ? upload.WriteAsync(bytes)
            : throw new S3Exception(400, "EntityTooLarge", $"The form's policy allows {lengths.Max} bytes at most.");
    }

    /// <summary>The source of a copy, if the caller may read it and its conditions hold.</summary>
    public async Task<CopySource> FindSourceAsync(S3Request request)
    {
        string[] source = request.Header(SourceHeader)!.Split("?versionId=", 2);
        string? version = S3Request.ParseVersion(source.ElementAtOrDefault(1));
        if (S3Request.Split(S3Request.Decode(source[0]).TrimStart('/')) is not (string name, { Length: > 0 } key))
            throw S3Exception.InvalidValue(SourceHeader, source[0], "bucket/key");

        Bucket bucket = await catalog.QueryAsync(db => db.GetBucketAsync(name));
        StoredObject? found = await catalog.QueryAsync(db => db.FindVersionAsync(bucket, key, version));
        request.RequireExpectedOwner("x-amz-source-expected-bucket-owner", bucket);
        AccessRequest reading = request.Ask(S3Action.GetObject, found?.Summary) with { Bucket = bucket, Key = key };
        RequestAccess.AuthorizeOn(reading, version, found);
        ObjectSummary summary = found?.Summary ?? throw (version is null ? S3Exception.NoSuchKey(key) : S3Exception.NoSuchVersion(key));
        if (summary.IsMarker)
            throw S3Exception.InvalidRequest("The source of a copy cannot be a delete marker.");
        if (!Conditions.IsModified(request, summary, $"{SourceHeader}-"))
            throw S3Exception.PreconditionFailed($"{SourceHeader}-If-None-Match or -If-Modified-Since");

        request.Response.Headers[$"{SourceHeader}-version-id"] = summary.Version;
        Tag[]? tags = AccessRules.Allows(reading with { Action = S3Action.GetObjectTagging }) ? summary.Attributes.Tags : null;
        return new CopySource(
            bucket, found, version, EncryptionHeaders.RequireCustomerKey(request, summary.Attributes, EncryptionHeaders.OfSource), tags);
    }

    /// <summary>
    /// Copies a range. If the copy can share the source's extents, their bytes are read only if their checksums are unknown.
    /// </summary>
    public async Task<NewPart> CopyAsync(
        S3Request request, CopySource source, ByteRange range, ObjectAttributes target, ChecksumAlgorithm algorithm)
    {
        List<Segment> segments = source.Object.Slice(range);
        CustomerKey? key = EncryptionHeaders.RequireCustomerKey(request, target);
        using Digests digests = new(algorithm);
        if (!source.CanShareWith(request, target))
        {
            await using ContentStore.Upload upload = await StartAsync(request, target, range.Length);
            await ReadAsync(upload.WriteAsync);
            return new NewPart(digests.GetAll(), Wrap(await upload.FinishAsync(), key));
        }

        (Part? known, _) = source.Object.LocateParts().FirstOrDefault(
            part => part.Range == range && part.Part.Checksums.ContainsKey(algorithm));
        if (known is null)
            await ReadAsync(static _ => ValueTask.CompletedTask);
        return new NewPart(known?.Checksums ?? digests.GetAll(), new NewContent(Stored: [], Shared: segments));

        async Task ReadAsync(ByteSink sink) => await reader.CopyToAsync(
            Unwrap(await catalog.QueryAsync(db => db.LocateAsync(segments)), source.Key),
            bytes =>
            {
                digests.Append(bytes.Span);
                return sink(bytes);
            },
            request.Aborted);
    }

    public static IEnumerable<(Segment, Extent)> Unwrap(IEnumerable<(Segment Segment, Extent Extent)> content, CustomerKey? key) =>
        key is null ? content : content.Select(piece => (piece.Segment, key.Unwrap(piece.Extent)));

    private static NewContent Wrap(NewContent content, CustomerKey? key) =>
        key is null
            ? content
            : content with { Stored = [.. content.Stored.Select(stored => stored with { Extent = key.Wrap(stored.Extent) })] };

    private async Task<ContentStore.Upload> StartAsync(S3Request request, ObjectAttributes target, long length)
    {
        await snapshots.RequireClaimAsync(request.Aborted);
        return await store.StartAsync(request.Bucket, length, request.Bucket.WithDefaults(target, request.Now), request.Aborted);
    }
}
