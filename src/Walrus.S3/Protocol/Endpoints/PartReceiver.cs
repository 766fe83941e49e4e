using Walrus.Client.Reading;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Bytes that have been stored and verified, but are not referenced by the catalog yet.</summary>
internal sealed record NewPart(Dictionary<ChecksumAlgorithm, byte[]> Checksums, NewContent Content)
{
    /// <summary>Adds the bytes to the catalog, in the transaction that references them.</summary>
    public async Task<Part> AddAsync(SqlSession db, Bucket bucket, int number = 1) =>
        new(number, Checksums, await db.AddContentAsync(bucket.Id, Content));
}

/// <summary>Gets the bytes of a new object or part, from the request's body or from the source of a copy.</summary>
internal sealed class PartReceiver(
    BlobAccount account, CatalogDatabase catalog, CatalogSnapshots snapshots, ContentStore store, ContentReader reader)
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

    /// <summary>Returns the source of a copy, after checking its conditions and the request's encryption key.</summary>
    public static StoredObject RequireSource(S3Request request)
    {
        StoredObject source = request.Source!.Object;
        if (!Conditions.IsModified(request, source.Summary, $"{SourceHeader}-"))
        {
            bool hasTag = request.Header($"{SourceHeader}-If-None-Match") is not null;
            throw S3Exception.PreconditionFailed($"{SourceHeader}-{(hasTag ? "If-None-Match" : "If-Modified-Since")}");
        }

        FindSourceKey(request);
        request.Response.Headers[$"{SourceHeader}-version-id"] = source.Summary.Version;
        return source;
    }

    /// <summary>Returns whether a copy can share segments of its source, which requires the same encryption and encoding.</summary>
    public async ValueTask<bool> CanShareAsync(S3Request request, ObjectAttributes target, IEnumerable<Segment> segments)
    {
        (Bucket from, Bucket to) = (request.Source!.Bucket, request.Bucket);
        if (!HasSameEncryption(request, target) || from.Encoding != to.Encoding)
            return false;
        if (from.Id == to.Id || from.Settings.Encoding is null)
            return true;

        // A lock moves compact bytes, and backups expect that only in buckets that have locks.
        if (to.Encoding == BucketEncoding.Compact)
            return from.Settings.HasLock || !to.Settings.HasLock;

        // The source's bucket may still be converting from a weaker encoding.
        IEnumerable<long> ids = segments.Select(static segment => segment.Extent);
        List<Extent> extents = await catalog.QueryAsync(db => db.FindExtentsAsync(ids));
        return !extents.Exists(extent => extent.Location is { } place && account.EncodingOf(place.Blob).IsWeakerThan(to.Encoding));
    }

    private static bool HasSameEncryption(S3Request request, ObjectAttributes target) =>
        request.Source!.Bucket.Encrypts(request.Source.Object.Summary.Attributes) == request.Bucket.Encrypts(target)
        && (FindSourceKey(request), target.CustomerKeyCheck) switch
        {
            ({ } key, { } check) => key.Passes(check),
            var pair => pair is (null, null),
        };

    /// <summary>
    /// Copies a range. If the copy can share the source's extents, their bytes are read only if their checksums are unknown.
    /// </summary>
    public async Task<NewPart> CopyAsync(S3Request request, ByteRange range, ObjectAttributes target, ChecksumAlgorithm algorithm)
    {
        (CopySource source, CustomerKey? sourceKey) = (request.Source!, FindSourceKey(request));
        List<Segment> segments = [.. source.Object.Slice(range)];
        CustomerKey? key = EncryptionHeaders.RequireCustomerKey(request, target);
        using Digests digests = new(algorithm);
        if (!await CanShareAsync(request, target, segments))
        {
            await using ContentStore.Upload upload = await StartAsync(request, target, range.Length);
            await ReadAsync(upload.WriteAsync);
            return new NewPart(digests.GetAll(), Wrap(await upload.FinishAsync(), key));
        }

        await store.AdmitRowsAsync(RowSize.Fixed + segments.Count * RowSize.OfSegment, request.Aborted);
        Part? known = source.Object.FindPart(range) is { } part && part.Checksums.ContainsKey(algorithm) ? part : null;
        if (known is null)
            await ReadAsync(static _ => ValueTask.CompletedTask);
        NewContent shared = new(Stored: [], Shared: segments) { SourceBucket = source.Bucket.Id };
        return new NewPart(known?.Checksums ?? digests.GetAll(), shared);

        async Task ReadAsync(ByteSink sink) => await reader.CopyToAsync(
            Unwrap(await catalog.QueryAsync(db => db.LocateAsync(segments)), sourceKey),
            bytes =>
            {
                digests.Append(bytes.Span);
                return sink(bytes);
            },
            request.Aborted);
    }

    public static IEnumerable<(Segment, Extent)> Unwrap(IEnumerable<(Segment Segment, Extent Extent)> content, CustomerKey? key) =>
        key is null ? content : content.Select(piece => (piece.Segment, key.Unwrap(piece.Extent)));

    private static CustomerKey? FindSourceKey(S3Request request) =>
        EncryptionHeaders.RequireCustomerKey(request, request.Source!.Object.Summary.Attributes, EncryptionHeaders.OfSource);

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
