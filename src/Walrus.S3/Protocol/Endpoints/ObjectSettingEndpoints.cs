using Microsoft.AspNetCore.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// The endpoints for a version's ACL, tags, retention and legal hold. Changing these settings does not create a new version.
/// </summary>
internal sealed class ObjectSettingEndpoints(
    CatalogDatabase catalog, ContentStore store, StoreBudget budget, LockingWrites locks, NetworkClock clock)
{
    public static Task GetAclAsync(S3Request request)
    {
        ObjectAttributes stored = Find(request);
        return AclDocument.AnswerAsync(request, stored.Acl, stored.Owner ?? request.Bucket.Owner);
    }

    public static Task GetTagsAsync(S3Request request) => request.AnswerAsync(TagDocument.Describe(Find(request).Tags));

    public static Task GetRetentionAsync(S3Request request)
    {
        LockDocument.RequireLock(request.Bucket);
        return request.AnswerAsync(LockDocument.Describe(Find(request).Retention ?? throw NoLock("retention")));
    }

    public static Task GetHoldAsync(S3Request request)
    {
        LockDocument.RequireLock(request.Bucket);
        return request.AnswerAsync(LockDocument.Describe(Find(request).LegalHold ?? throw NoLock("legal hold")));
    }

    public Task PutAclAsync(S3Request request)
    {
        string owner = Find(request).Owner ?? request.Bucket.Owner;
        Grant[] acl = AclDocument.Read(request, owner, request.Bucket.Owner);
        return GrowAsync(request, (bucket, stored) =>
        {
            if ((stored.Owner ?? bucket.Owner) != owner)
                throw S3Exception.ObjectChanged();
            AclDocument.RequireAllowed(acl, bucket);
            return stored.Acl is null && AclDocument.RepeatsDefault(request, acl, bucket, owner) ? stored : stored with { Acl = acl };
        });
    }

    public Task PutTagsAsync(S3Request request) => GrowAsync(request, (_, stored) => stored with { Tags = request.Permit.Context.Tags });

    public async Task DeleteTagsAsync(S3Request request)
    {
        await GrowAsync(request, static (_, stored) => stored with { Tags = null });
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task PutRetentionAsync(S3Request request)
    {
        Retention? retention = request.Permit.Context.Retention;
        StoredObject found = request.RequireObject(request.Found.Object);
        ObjectAttributes wanted = Retain(request.Bucket, found.Summary.Attributes);
        bool addsLock = wanted.CompliantUntil is not null && wanted.Retention != found.Summary.Attributes.Retention;
        if (addsLock)
            await locks.RequirePossibleAsync(request, wanted, found.Segments);
        await locks.SecureAsync(request, await LockAsync(request, Retain, addsLock));

        ObjectAttributes Retain(Bucket bucket, ObjectAttributes stored)
        {
            LockDocument.RequireLock(bucket);
            if (retention != stored.Retention)
                LockDocument.RequireBounded(retention, request.Now);
            return stored.WithRetention(retention, clock.Calendar.Earliest, request.Permit.BypassesGovernance);
        }
    }

    public Task PutHoldAsync(S3Request request) => LockAsync(request, (bucket, stored) =>
    {
        LockDocument.RequireLock(bucket);
        return stored with { LegalHold = request.Permit.Context.LegalHold };
    });

    private static ObjectAttributes Find(S3Request request)
    {
        ObjectSummary version = request.RequireObject(request.Found.Object).Summary;
        request.WriteVersion(version);
        return version.Attributes;
    }

    private static S3Exception NoLock(string kind) => new(404, "NoSuchObjectLockConfiguration", $"The version has no {kind}.");

    /// <summary>Makes a change that needs room like an upload if the row grows, or if it is long and must be written again.</summary>
    private async Task GrowAsync(S3Request request, Func<Bucket, ObjectAttributes, ObjectAttributes> change)
    {
        StoredObject before = request.RequireObject(request.Found.Object);
        ObjectSummary summary = before.Summary;
        StoredObject after = before with { Summary = summary with { Attributes = change(request.Bucket, summary.Attributes) } };
        await store.AdmitSettingAsync(request, Math.Max(RowSize.Of(after) - RowSize.Of(before), LongRows.SizeOfChange(after)));
        await ChangeAsync(request, change);
        if (request.Bucket.Settings.Versioning != Versioning.Off && summary.Superseded is null)
            budget.SetAsideForHiding(LongRows.SizeOfHiding(after) - LongRows.SizeOfHiding(before));
    }

    /// <summary>Changes a lock, which must also be possible on a full server.</summary>
    private Task<ObjectSummary> LockAsync(S3Request request, Func<Bucket, ObjectAttributes, ObjectAttributes> change, bool addsLock = false)
    {
        long bytes = LongRows.SizeOfChange(request.RequireObject(request.Found.Object));
        budget.AdmitLongRow(bytes, isRoot: request.Caller.Key is { IsRoot: true });
        return ChangeAsync(request, change, addsLock);
    }

    private async Task<ObjectSummary> ChangeAsync(
        S3Request request, Func<Bucket, ObjectAttributes, ObjectAttributes> change, bool addsLock = false)
    {
        ObjectSummary changed = await (addsLock ? locks.CommitAsync(request, WriteAsync) : catalog.WriteAsync(WriteAsync, request.Aborted));
        request.WriteVersion(changed);
        return changed;

        async Task<ObjectSummary> WriteAsync(SqlSession db)
        {
            (Bucket bucket, _, StoredObject? current) = await db.FindKeyAsync(request.Bucket, request.Key);
            StoredObject? found = request.Version is null ? current : await db.FindVersionAsync(bucket, request.Key, request.Version);
            request.Permit.RequireUnchanged(found?.LiveAttributes);
            StoredObject version = request.RequireObject(found);
            ObjectSummary summary = version.Summary with { Attributes = change(bucket, version.Summary.Attributes) };
            if (summary.Attributes.Acl != version.Summary.Attributes.Acl)
                await BucketSettingEndpoints.RequireUsersAsync(db, summary.Attributes.Acl, bucket.Owner, summary.Attributes.Owner);
            await db.UpdateVersionAsync(bucket, version with { Summary = summary });
            return summary;
        }
    }
}
