using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Reading;
using Walrus.Grains.Time;
using Walrus.S3.Addressing;
using Walrus.S3.Bodies;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Names;
using static Walrus.S3.Bodies.S3Xml;

namespace Walrus.S3.Objects;

/// <summary>Stores, copies and deletes objects. The bytes are durable first; then one transaction checks the conditions and changes the name.</summary>
internal sealed class WriteEndpoints(NameDatabase names, ContentStore store, Copier copier, NetworkClock clock)
{
    // The machine's clock, because clients compare it with the times of their files.
    private DateTimeOffset Now => clock.Underlying.GetUtcNow();

    public async Task PutAsync(S3Request request)
    {
        if (request.Parameter("partNumber") is not null)
            throw S3Exception.InvalidArgument("A partNumber needs an uploadId.");

        Dictionary<string, string> headers = ObjectHeaders.Read(request);
        ChecksumAlgorithm algorithm = request.Body.Algorithm ?? ChecksumAlgorithm.Default;
        PendingPart content = await store.ReceiveAsync(request, algorithm);
        ObjectSummary stored = await names.WriteAsync(
            request, async db => await db.PutObjectAsync(request, StoredObject.Of(request.Key, Now, await content(db), algorithm, headers)));

        request.Response.Headers.ETag = stored.ETag;
        request.Response.Headers[algorithm.Header] = stored.Checksum;
        request.Response.Headers["x-amz-checksum-type"] = stored.ChecksumType;
    }

    public async Task CopyAsync(S3Request request)
    {
        const string Directive = "x-amz-metadata-directive";
        Dictionary<string, string> sent = ObjectHeaders.Read(request);
        ChecksumAlgorithm? wanted = ChecksumAlgorithm.Parse(request.Header("x-amz-checksum-algorithm"));
        (Bucket bucket, StoredObject source) = await copier.FindSourceAsync(request);
        Dictionary<string, string> headers = request.Header(Directive)?.ToUpperInvariant() switch
        {
            "REPLACE" => sent,
            not (null or "COPY") => throw S3Exception.InvalidValue(Directive, request.Header(Directive), "COPY or REPLACE"),
            _ when bucket == request.Bucket && source.Summary.Key == request.Key && wanted is null && request.Header("x-amz-storage-class") is null =>
                throw S3Exception.InvalidRequest($"Copying an object onto itself changes nothing. To change its metadata, send {Directive}: REPLACE."),
            _ => source.Headers,
        };

        ChecksumAlgorithm algorithm = wanted ?? source.Summary.Algorithm;
        PendingPart? content = bucket.IsPublic == request.Bucket.IsPublic && algorithm == source.Summary.Algorithm
            ? null
            : await copier.CopyAsync(request, bucket, source, new ByteRange(0, source.Summary.Size), algorithm);
        ObjectSummary stored = await names.WriteAsync(request, async db =>
        {
            if (content is not null)
                return await db.PutObjectAsync(request, StoredObject.Of(request.Key, Now, await content(db), algorithm, headers));
            await db.RetainAsync(source.Segments);
            return await db.PutObjectAsync(request, new StoredObject(source.Summary with { Key = request.Key, Modified = Now }, headers, source.Parts));
        });
        await request.AnswerAsync(
            "CopyObjectResult",
            Field("LastModified", stored.Modified), Field("ETag", stored.ETag), Field(algorithm.Element, stored.Checksum), Field("ChecksumType", stored.ChecksumType));
    }

    public async Task DeleteAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        await names.WriteAsync(request, db => DeleteAsync(db, request.Bucket, request.Key, request.Header("If-Match")));
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task DeleteManyAsync(S3Request request)
    {
        XElement document = Parse(request.Document, "Delete");
        XElement[] entries = [.. document.Children("Object")];
        if (entries.Length is 0 or > S3Request.MaxPageSize || !entries.All(static entry => IsKey(entry.Text("Key"))))
            throw S3Exception.MalformedXml($"A request deletes 1 to {S3Request.MaxPageSize} objects, and each needs a Key of valid Unicode.");

        List<XElement> results = [];
        await names.WriteAsync(request, async db =>
        {
            foreach (XElement entry in entries)
                results.Add(await DeleteEntryAsync(db, request.Bucket, entry));
        });
        bool isQuiet = bool.TryParse(document.Text("Quiet"), out bool quiet) && quiet;
        await request.AnswerAsync("DeleteResult", results.Where(result => !isQuiet || result.Name.LocalName == "Error"));

        // Half of a surrogate pair would be encoded as the replacement character, which is another key.
        static bool IsKey(string? key) => key is { Length: > 0 } && Encoding.UTF8.GetString(key.ToUtf8()) == key;
    }

    private static async Task<XElement> DeleteEntryAsync(SqlSession db, Bucket bucket, XElement entry)
    {
        (string key, string? version) = (entry.Text("Key")!, entry.Text("VersionId"));
        try
        {
            S3Request.RequireKeyLength(key);
            S3Request.RequireCurrentVersion(version);
            if ((entry.Text("Size") ?? entry.Text("LastModifiedTime")) is not null)
                throw S3Exception.NotImplemented("conditions on size or time");
            await DeleteAsync(db, bucket, key, entry.Text("ETag"));
            return Element("Deleted", Field("Key", key), Field("VersionId", version));
        }
        catch (S3Exception refusal)
        {
            return Element("Error", Field("Key", key), Field("Code", refusal.Code), Field("Message", refusal.Message));
        }
    }

    private static async Task DeleteAsync(SqlSession db, Bucket bucket, string key, string? etag)
    {
        if (await db.FindObjectAsync(bucket, key) is not { } current)
            return;
        if (etag is not null && !Conditions.Matches(etag, current.Summary.ETag))
            throw S3Exception.PreconditionFailed("If-Match");
        await db.DeleteObjectAsync(bucket, current);
    }
}
