using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Reading;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// Stores, copies and deletes objects. The bytes are durable first; then one transaction checks the conditions and changes the name.
/// </summary>
internal sealed class WriteEndpoints(CatalogDatabase catalog, PartReceiver parts, NetworkClock clock)
{
    // The machine's clock, because clients compare it with the times of their files.
    private DateTimeOffset Now => clock.Underlying.GetUtcNow();

    public async Task PutAsync(S3Request request)
    {
        if (request.Parameter("partNumber") is not null)
            throw S3Exception.InvalidArgument("A partNumber needs an uploadId.");

        Dictionary<string, string> headers = ObjectHeaders.Read(request);
        ChecksumAlgorithm algorithm = request.Body.Algorithm ?? ChecksumAlgorithm.Default;
        ObjectSummary stored = await CommitAsync(request, await parts.ReceiveAsync(request, algorithm), algorithm, headers);

        request.Response.Headers.ETag = stored.ETag;
        request.Response.Headers[algorithm.Header] = stored.Checksum;
        request.Response.Headers["x-amz-checksum-type"] = stored.ChecksumType;
    }

    public async Task CopyAsync(S3Request request)
    {
        const string Directive = "x-amz-metadata-directive";
        Dictionary<string, string> sent = ObjectHeaders.Read(request);
        ChecksumAlgorithm? wanted = ChecksumAlgorithm.Parse(request.Header("x-amz-checksum-algorithm"));
        CopySource source = await parts.FindSourceAsync(request);
        ObjectSummary original = source.Object.Summary;
        bool isSelf = source.Bucket.Id == request.Bucket.Id && original.Key == request.Key;
        Dictionary<string, string> headers = request.Header(Directive)?.ToUpperInvariant() switch
        {
            "REPLACE" => sent,
            not (null or "COPY") => throw S3Exception.InvalidValue(Directive, request.Header(Directive), "COPY or REPLACE"),
            _ when isSelf && wanted is null && request.Header("x-amz-storage-class") is null => throw S3Exception.InvalidRequest(
                $"Copying an object onto itself changes nothing. To change its metadata, send {Directive}: REPLACE."),
            _ => source.Object.Headers,
        };

        ChecksumAlgorithm algorithm = wanted ?? original.Algorithm;
        ByteRange all = new(0, original.Size);
        ObjectSummary stored = source.Bucket.IsPublic == request.Bucket.IsPublic && algorithm == original.Algorithm
            ? await ShareAsync(request, source.Object, headers)
            : await CommitAsync(request, await parts.CopyAsync(request, source, all, algorithm), algorithm, headers);
        await request.AnswerAsync(
            "CopyObjectResult",
            Field("LastModified", stored.Modified), Field("ETag", stored.ETag), Field(algorithm.Element, stored.Checksum),
            Field("ChecksumType", stored.ChecksumType));
    }

    public async Task DeleteAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        string? etag = request.Header("If-Match");
        await catalog.WriteAsync(db => DeleteAsync(db, request.Bucket, request.Key, etag), request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task DeleteManyAsync(S3Request request)
    {
        XElement document = Parse(request.Document, "Delete");
        XElement[] entries = [.. document.Children("Object")];
        if (entries.Length is 0 or > S3Request.MaxPageSize || !entries.All(static entry => IsKey(entry.Text("Key"))))
            throw S3Exception.MalformedXml($"A request deletes 1 to {S3Request.MaxPageSize} objects, and each needs a Key of valid Unicode.");

        List<XElement> results = [];
        await catalog.WriteAsync(
            async db =>
            {
                foreach (XElement entry in entries)
                    results.Add(await DeleteEntryAsync(db, request.Bucket, entry));
            },
            request.Aborted);
        bool isQuiet = bool.TryParse(document.Text("Quiet"), out bool quiet) && quiet;
        await request.AnswerAsync("DeleteResult", results.Where(result => !isQuiet || result.Name.LocalName == "Error"));

        // Half of a surrogate pair would be encoded as the replacement character, which is another key.
        static bool IsKey(string? key) => key is { Length: > 0 } && Encoding.UTF8.GetString(key.ToUtf8()) == key;
    }

    /// <summary>The key's present object, if the request's conditions allow it to be replaced.</summary>
    public static async Task<StoredObject?> FindReplacedAsync(SqlSession db, S3Request request)
    {
        StoredObject? current = await db.FindObjectAsync(request.Bucket, request.Key);
        Conditions.RequireForWrite(request, current?.Summary);
        return current;
    }

    private Task<ObjectSummary> CommitAsync(S3Request request, NewPart part, ChecksumAlgorithm algorithm, Dictionary<string, string> headers) =>
        catalog.WriteAsync(
            async db =>
            {
                StoredObject? current = await FindReplacedAsync(db, request);
                var stored = StoredObject.Of(request.Key, Now, await part.AddAsync(db, request.Bucket), algorithm, headers);
                return await db.PutObjectAsync(request.Bucket, stored, current);
            },
            request.Aborted);

    /// <summary>Gives the parts of an object a second name.</summary>
    private Task<ObjectSummary> ShareAsync(S3Request request, StoredObject source, Dictionary<string, string> headers) => catalog.WriteAsync(
        async db =>
        {
            StoredObject? current = await FindReplacedAsync(db, request);
            await db.RetainAsync(source.Segments);
            StoredObject copy = new(source.Summary with { Key = request.Key, Modified = Now }, headers, source.Parts);
            return await db.PutObjectAsync(request.Bucket, copy, current);
        },
        request.Aborted);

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
        db.DeleteObject(bucket, current);
    }
}
