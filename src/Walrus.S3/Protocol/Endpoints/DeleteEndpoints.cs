using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Space that the host has set aside, so that a deletion can be recorded on a full disk.</summary>
internal interface IEmergencySpace
{
    /// <summary>Releases the reserved space on full disks, without waiting for any other disk.</summary>
    void ReleaseForDeletion();
}

/// <summary>Deletes keys and versions, one at a time or in bulk.</summary>
internal sealed class DeleteEndpoints(
    S3Setup setup, CatalogDatabase catalog, StoreBudget budget, NetworkClock clock, IEmergencySpace? emergencySpace = null)
{
    public async Task DeleteAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        Deletion entry = new(request.Key, request.Version, request.Header("If-Match")) { Permit = request.Permit };
        emergencySpace?.ReleaseForDeletion();
        using MarkerRoom room = ClaimRoom(request, [entry]);
        ObjectSummary? marker = await catalog.WriteAsync(db => DeleteAsync(db, request, entry, room), request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
        request.Response.Headers[S3Request.VersionHeader] = request.Version ?? marker?.VersionName;
        request.Response.Headers[S3Request.MarkerHeader] = marker is null ? null : "true";
    }

    public async Task DeleteManyAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        (Deletion[] entries, bool isQuiet) = request.Deletions;
        (Deletion Entry, ObjectSummary? Marker)[] results = Array.ConvertAll(entries, static entry => (entry, (ObjectSummary?)null));
        if (entries.Any(static entry => entry.Refusal is null))
        {
            emergencySpace?.ReleaseForDeletion();
            using MarkerRoom room = ClaimRoom(request, entries);
            await catalog.WriteManyAsync(db => DeleteAllAsync(db, room), request.Aborted);

            // The request log takes each key's outcome from here.
            request.Deletions = new Deletions([.. results.Select(static result => result.Entry with { IsCommitted = true })], isQuiet);
        }

        await request.AnswerAsync(
            "DeleteResult",
            from result in results where !isQuiet || result.Entry.Refusal is not null select Describe(result.Entry, result.Marker));

        async Task DeleteAllAsync(SqlSession db, MarkerRoom room)
        {
            foreach ((int index, Deletion entry) in entries.Index().Where(static entry => entry.Item.Refusal is null))
                results[index] = await DeleteEntryAsync(db, request, entry, room);
        }
    }

    /// <summary>Serves <c>walrus s3 delete-version</c>, which undo does not refuse. A lock still does.</summary>
    public async Task DeleteVersionAsync(S3Request request, string name)
    {
        if (request.Parameter("key") is not { Length: > 0 } key || request.Version is not { } version)
            throw S3Exception.InvalidArgument("The query needs a key and a versionId.");
        emergencySpace?.ReleaseForDeletion();
        await catalog.WriteAsync(
            async db =>
            {
                Bucket bucket = await db.GetBucketAsync(name);
                StoredObject target = await db.FindVersionAsync(bucket, key, version) ?? throw S3Exception.NoSuchVersion(key, version);
                await RemoveAsync(db, request, bucket, target, clock.Calendar.GetUtcNow(), bypassesGovernance: false);
            },
            request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private MarkerRoom ClaimRoom(S3Request request, Deletion[] entries) => new(
        budget, request.Bucket, from entry in entries where entry is { Version: null, Refusal: null } select entry.Key,
        isRoot: request.Caller.Key is { IsRoot: true });

    /// <summary>Deletes one entry. A rejected entry changes nothing, so it does not affect the others.</summary>
    private async Task<(Deletion, ObjectSummary?)> DeleteEntryAsync(SqlSession db, S3Request request, Deletion entry, MarkerRoom room)
    {
        try
        {
            return (entry, await DeleteAsync(db, request, entry, room));
        }
        catch (S3Exception exception)
        {
            return (entry with { Refusal = exception }, null);
        }
    }

    private static XElement Describe(Deletion entry, ObjectSummary? marker) => entry.Refusal is { } refusal
        ? Element(
            "Error", Field("Key", entry.Key), Field("VersionId", entry.Version),
            Field("Code", refusal.Code), Field("Message", refusal.Message))
        : Element(
            "Deleted", Field("Key", entry.Key), Field("VersionId", entry.Version),
            Field("DeleteMarker", marker is null ? null : true), Field("DeleteMarkerVersionId", marker?.VersionName));

    /// <summary>Returns the delete marker that was created or removed, if any.</summary>
    private async Task<ObjectSummary?> DeleteAsync(SqlSession db, S3Request request, Deletion entry, MarkerRoom room)
    {
        // A marker gets the time of its commit. With the request's time, a slow body would shorten the life of the version that it hides.
        DateTimeOffset now = clock.Calendar.GetUtcNow();
        KeyState state = await db.FindKeyAsync(request.Bucket, entry.Key);
        StoredObject? target = entry.Version is null ? state.Current : await db.FindVersionAsync(state.Bucket, entry.Key, entry.Version);
        entry.Permit!.RequireUnchanged(target?.LiveAttributes);
        if (entry.ETag is { } etag && !Conditions.Matches(etag, (target ?? throw S3Exception.NoSuchKey(entry.Key)).Summary.ETag))
            throw S3Exception.PreconditionFailed("If-Match");
        if (entry.Version is null)
            return await room.TryTakeAsync(db, state) ? await db.DeleteKeyAsync(state, now, request.EventOrigin) : null;
        if (target is null)
            return null;

        if (setup.Settings.Restrains(request.Caller, state.Bucket) && state.Bucket.KeepsForUndo(target.Summary, db.Earliest))
            throw UndoGuard.RefuseDeletion(state.Bucket, target.Summary);
        await RemoveAsync(db, request, state.Bucket, target, now, entry.Permit.BypassesGovernance);
        return target.Summary.IsMarker ? target.Summary : null;
    }

    private static async Task RemoveAsync(
        SqlSession db, S3Request request, Bucket bucket, StoredObject target, DateTimeOffset now, bool bypassesGovernance)
    {
        await db.DeleteVersionAsync(bucket, target, bypassesGovernance);
        bool mayReveal = target.Summary.Superseded is null && bucket.Settings.Versioning != Versioning.Off;
        StoredObject? revealed = mayReveal ? (await db.FindKeyAsync(bucket, target.Summary.Key)).Current : null;
        db.Events.AddDeletion(bucket, target.Summary, request.EventOrigin, revealed);
        if (bucket.KeepsForUndo(target.Summary, db.Earliest))
            await RecordEarlyDeletionAsync(db, bucket, now);
    }

    /// <summary>Lets later rewinds warn of the gap. The time has whole seconds, so that a purge seldom rewrites the settings.</summary>
    private static async Task RecordEarlyDeletionAsync(SqlSession db, Bucket bucket, DateTimeOffset now)
    {
        DateTimeOffset second = DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds());
        if (bucket.Settings.LastEarlyDeletion is not { } last || last < second)
            await db.SaveSettingsAsync(bucket, bucket.Settings with { LastEarlyDeletion = second });
    }
}
