using Microsoft.AspNetCore.Http;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The ACL, tags, retention and legal hold of one version. Changing them makes no new version.</summary>
internal sealed class ObjectSettingEndpoints(CatalogDatabase catalog, VersionLocker locker)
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

    public Task PutAclAsync(S3Request request) => ChangeAsync(request, S3Action.PutObjectAcl, (bucket, version) =>
    {
        ObjectAttributes stored = version.Summary.Attributes;
        Grant[] acl = AclDocument.Read(request, stored.Owner ?? bucket.Owner, bucket.Owner);
        AclDocument.RequireAllowed(acl, bucket);
        return stored with { Acl = acl };
    });

    public Task PutTagsAsync(S3Request request)
    {
        request.Tags = TagDocument.Read(request.Document, TagDocument.MaxOnObject);
        return ChangeAsync(request, S3Action.PutObjectTagging, (_, version) => version.Summary.Attributes with { Tags = request.Tags });
    }

    public async Task DeleteTagsAsync(S3Request request)
    {
        await ChangeAsync(request, S3Action.DeleteObjectTagging, static (_, version) => version.Summary.Attributes with { Tags = null });
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task PutRetentionAsync(S3Request request)
    {
        Retention? retention = LockDocument.ReadRetention(request.Document, request.Now);

        // A policy's conditions find the new values where a store would have them.
        LockDocument.WriteHeaders(request.Http.Request.Headers, retention, hold: null);
        ObjectSummary changed = await ChangeAsync(request, S3Action.PutObjectRetention, (bucket, version) =>
        {
            LockDocument.RequireLock(bucket);
            return version.Summary.Attributes.WithRetention(retention, request.Now, request.BypassesGovernance(request.Key, version));
        });
        await locker.SecureAsync(changed, request.Aborted);
    }

    public Task PutHoldAsync(S3Request request)
    {
        bool hold = LockDocument.ReadHold(request.Document);
        LockDocument.WriteHeaders(request.Http.Request.Headers, retention: null, hold);
        return ChangeAsync(request, S3Action.PutObjectLegalHold, (bucket, version) =>
        {
            LockDocument.RequireLock(bucket);
            return version.Summary.Attributes with { LegalHold = hold };
        });
    }

    private static ObjectAttributes Find(S3Request request)
    {
        ObjectSummary version = request.RequireObject(request.Found.Object).Summary;
        request.WriteVersion(version);
        return version.Attributes;
    }

    private static S3Exception NoLock(string kind) => new(404, "NoSuchObjectLockConfiguration", $"The version has no {kind}.");

    /// <summary>Authorizes against the version that the transaction finds, and with the values that the document has.</summary>
    private async Task<ObjectSummary> ChangeAsync(S3Request request, S3Action action, Func<Bucket, StoredObject, ObjectAttributes> change)
    {
        ObjectSummary changed = await catalog.WriteAsync(
            async db =>
            {
                (Bucket bucket, _, StoredObject? current) = await db.FindKeyAsync(request.Bucket, request.Key);
                StoredObject? found = request.Version is null ? current : await db.FindVersionAsync(bucket, request.Key, request.Version);
                RequestAccess.AuthorizeOn(request.Ask(action) with { Bucket = bucket }, request.Version, found);
                StoredObject version = request.RequireObject(found);
                ObjectSummary summary = version.Summary with { Attributes = change(bucket, version) };
                if (summary.Attributes.Acl != version.Summary.Attributes.Acl)
                    await BucketSettingEndpoints.RequireUsersAsync(db, summary.Attributes.Acl, bucket.Owner, summary.Attributes.Owner);
                await db.UpdateVersionAsync(bucket, version with { Summary = summary });
                return summary;
            },
            request.Aborted);
        request.WriteVersion(changed);
        return changed;
    }
}
