using Walrus.Client.Reading;
using Walrus.S3.Addressing;
using Walrus.S3.Bodies;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Names;
using Walrus.S3.Signing;

namespace Walrus.S3.Objects;

/// <summary>Finds and copies the source of CopyObject and UploadPartCopy.</summary>
internal sealed class Copier(NameDatabase names, ContentStore store, ContentReader reader)
{
    public const string SourceHeader = "x-amz-copy-source";

    /// <summary>The source, if the caller may read it and its conditions hold.</summary>
    public Task<(Bucket, StoredObject)> FindSourceAsync(S3Request request) => names.ReadAsync(async db =>
    {
        string[] source = request.Header(SourceHeader)!.Split("?versionId=", 2);
        S3Request.RequireCurrentVersion(source.ElementAtOrDefault(1));
        if (S3Request.Split(S3Request.Decode(source[0]).TrimStart('/')) is not (string name, { Length: > 0 } key))
            throw S3Exception.InvalidValue(SourceHeader, source[0], "bucket/key");

        Bucket bucket = await db.GetBucketAsync(name);
        request.Caller.Require(Access.Read, bucket);
        StoredObject found = await db.GetObjectAsync(bucket, key);
        return Conditions.IsModified(request, found.Summary, $"{SourceHeader}-")
            ? (bucket, found)
            : throw S3Exception.PreconditionFailed($"{SourceHeader}-If-None-Match or -If-Modified-Since");
    });

    /// <summary>
    /// Copies a range. The copy shares the source's extents, unless only one of the two buckets encrypts. Shared bytes are read only if their
    /// checksums are unknown.
    /// </summary>
    public async Task<PendingPart> CopyAsync(S3Request request, Bucket bucket, StoredObject source, ByteRange range, ChecksumAlgorithm algorithm)
    {
        List<Segment> segments = source.Slice(range);
        using Digests digests = new(algorithm);
        if (bucket.IsPublic != request.Bucket.IsPublic)
            return await store.StoreAsync(request, range.Length, ReadAsync, digests);

        Part? known = source.LocateParts().FirstOrDefault(part => part.Range == range && part.Part.Checksums.ContainsKey(algorithm)).Part;
        if (known is null)
            await ReadAsync(static _ => ValueTask.CompletedTask);

        Part copy = new(Number: 1, known?.Checksums ?? digests.GetAll(), segments);
        return async db =>
        {
            await db.RetainAsync(segments);
            return copy;
        };

        async Task ReadAsync(ByteSink sink) => await reader.CopyToAsync(
            await names.ReadAsync(db => db.LocateAsync(segments)),
            bytes =>
            {
                digests.Append(bytes.Span);
                return sink(bytes);
            },
            request.Aborted);
    }
}
