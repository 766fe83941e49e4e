using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Deletes keys and versions, one at a time or in bulk.</summary>
internal sealed class DeleteEndpoints(CatalogDatabase catalog)
{
    public async Task DeleteAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        ObjectSummary? marker = await catalog.WriteAsync(
            db => DeleteAsync(db, request, request.Key, request.Version, request.Header("If-Match")), request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
        request.Response.Headers[S3Request.VersionHeader] = request.Version
            ?? (marker is null ? null : marker.Version ?? ObjectTable.NullVersion);
        request.Response.Headers[S3Request.MarkerHeader] = marker is null ? null : "true";
    }

    public async Task DeleteManyAsync(S3Request request)
    {
        XElement document = Parse(request.Document, "Delete");
        XElement[] entries = [.. document.Children("Object")];
        if (entries.Length is 0 or > S3Request.MaxPageSize || !entries.All(static entry => IsKey(entry.Text("Key"))))
            throw S3Exception.MalformedXml(
                $"A request deletes 1 to {S3Request.MaxPageSize} objects, and each needs a Key of valid Unicode.");

        List<XElement> results = [];
        await catalog.WriteAsync(
            async db =>
            {
                foreach (XElement entry in entries)
                    results.Add(await DeleteEntryAsync(db, request, entry));
            },
            request.Aborted);
        bool isQuiet = bool.TryParse(document.Text("Quiet"), out bool quiet) && quiet;
        await request.AnswerAsync("DeleteResult", results.Where(result => !isQuiet || result.Name.LocalName == "Error"));

        // Half of a surrogate pair would be encoded as the replacement character, which is another key.
        static bool IsKey(string? key) => key is { Length: > 0 } && Encoding.UTF8.GetString(key.ToUtf8()) == key;
    }

    /// <summary>An entry is refused before it changes anything, so the others stand.</summary>
    private static async Task<XElement> DeleteEntryAsync(SqlSession db, S3Request request, XElement entry)
    {
        (string key, string? version) = (entry.Text("Key")!, entry.Text("VersionId"));
        try
        {
            S3Request.RequireKeyLength(key);
            if ((entry.Text("Size") ?? entry.Text("LastModifiedTime")) is not null)
                throw S3Exception.NotImplemented("conditions on size or time");
            ObjectSummary? marker = await DeleteAsync(db, request, key, S3Request.ParseVersion(version), entry.Text("ETag"));
            return Element(
                "Deleted",
                Field("Key", key), Field("VersionId", version),
                marker is null
                    ? null
                    : new[] { Field("DeleteMarker", true), Field("DeleteMarkerVersionId", marker.Version ?? ObjectTable.NullVersion) });
        }
        catch (S3Exception refusal)
        {
            return Element(
                "Error", Field("Key", key), Field("VersionId", version), Field("Code", refusal.Code), Field("Message", refusal.Message));
        }
    }

    /// <summary>Returns the delete marker that it made or removed, if any.</summary>
    private static async Task<ObjectSummary?> DeleteAsync(SqlSession db, S3Request request, string key, string? versionId, string? etag)
    {
        KeyState state = await db.FindKeyAsync(request.Bucket, key);
        StoredObject? target = versionId is null ? state.Current : await db.FindVersionAsync(state.Bucket, key, versionId);
        RequestAccess.AuthorizeOn(request.Ask(S3Action.DeleteObject) with { Bucket = state.Bucket, Key = key }, versionId, target);
        if (etag is not null && !Conditions.Matches(etag, (target ?? throw S3Exception.NoSuchKey(key)).Summary.ETag))
            throw S3Exception.PreconditionFailed("If-Match");
        if (versionId is null)
            return await db.DeleteKeyAsync(state, request.Now);
        if (target is not null)
            await db.DeleteVersionAsync(state.Bucket, target, request.Now, request.BypassesGovernance(key, target));
        return target is { Summary.IsMarker: true } ? target.Summary : null;
    }
}
