using Walrus.S3.Access;
using Walrus.S3.Maintenance.Rewinding;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Endpoints;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol;

/// <summary>
/// An operation and the action that it requires. Without an action, anyone may call it. Most operations need an up-to-date catalog.
/// </summary>
internal sealed record S3Operation(string Name, S3Action? Action, Func<S3Request, Task> RunAsync, bool NeedsCatalog = true)
{
    public RequestKind Kind { get; init; }
}

/// <summary>Chooses the operation by method, target and subresource.</summary>
internal sealed class S3Routes(
    BucketEndpoints buckets, BucketSettingEndpoints settings, ListEndpoints lists, ReadEndpoints reads, WriteEndpoints writes,
    DeleteEndpoints deletes, ObjectSettingEndpoints versions, MultipartEndpoints multipart, FormEndpoint forms, CrossOrigin cors,
    ManagementEndpoints management, StatusEndpoint status, LockEndpoints locks, WebsiteEndpoint website,
    NotificationEndpoints notifications, KeyEndpoints keys, UndoEndpoints undo, BackupEndpoints backups, SessionEndpoint sessions,
    RequestBudget budget)
{
    public const string DeleteVersion = "DeleteVersion";

    public S3Operation Find(S3Request request)
    {
        string method = request.Http.Request.Method, subresource = FindSubresource(request);
        return request switch
        {
            _ when method == "OPTIONS" => new("Preflight", Action: null, cors.AnswerPreflightAsync, NeedsCatalog: false),
            { IsWebsite: true } => method is "GET" or "HEAD" ? new S3Operation("GetWebsite", Action: null, website.ServeAsync) : null,
            { BucketName: ManagementEndpoints.Prefix } => ForManagement(method, request.Key),
            { BucketName: "" } => ForService(method, subresource),
            { Key: "" } => ForBucket(method, subresource) ?? ForSetting(method, settings.Find(subresource)),
            _ => ForObject(method, subresource, isCopy: request.Header(S3Request.CopySourceHeader) is not null)
                ?? ForVersion(method, subresource),
        } ?? throw Unknown(method, subresource);
    }

    private S3Operation? ForService(string method, string subresource) => (method, subresource) switch
    {
        ("GET", "") => Route("ListBuckets", S3Action.ListAllMyBuckets, buckets.ListAsync),
        ("GET", "events") => Route("ListenNotification", S3Action.ListAllMyBuckets, notifications.ListenAsync),
        ("POST", "") => new(AssumeRoleDocument.Action, Action: null, sessions.AssumeRoleAsync),
        _ => null,
    };

    private S3Operation? ForBucket(string method, string subresource) => (method, subresource) switch
    {
        ("PUT", "") => Route("CreateBucket", S3Action.CreateBucket, buckets.CreateAsync),
        ("HEAD", "") => Route("HeadBucket", S3Action.ListBucket, buckets.HeadAsync),
        ("DELETE", "") => Route("DeleteBucket", S3Action.DeleteBucket, buckets.DeleteAsync),
        ("GET", "") => Route("ListObjects", S3Action.ListBucket, lists.ListObjectsAsync),
        ("GET", "versions") => Route("ListObjectVersions", S3Action.ListBucketVersions, lists.ListVersionsAsync),
        ("GET", "walrus") => Route("GetBucketSize", S3Action.ListBucketVersions, buckets.GetSizeAsync),
        ("GET", "uploads") => Route("ListMultipartUploads", S3Action.ListBucketMultipartUploads, lists.ListUploadsAsync),
        ("GET", "events") => Route("ListenNotification", S3Action.ListBucket, notifications.ListenAsync),
        ("PUT", "notification") => Route("PutBucketSetting", S3Action.PutBucketNotification, notifications.PutRulesAsync),
        ("POST", "delete") => new("DeleteObjects", S3Action.DeleteObject, deletes.DeleteManyAsync) { Kind = RequestKind.Deletes },

        // The key and the signature are in the body, so the form endpoint checks PutObject itself.
        ("POST", "") => new("PostObject", Action: null, forms.PostAsync),
        _ => null,
    };

    private S3Operation? ForSetting(string method, BucketSetting? setting) => (method, setting) switch
    {
        ("GET", not null) => Route("GetBucketSetting", setting.Get, setting.AnswerAsync),
        ("PUT", { Put: S3Action.PutBucketPolicy }) => Route("PutBucketSetting", S3Action.PutBucketPolicy, settings.PutPolicyAsync),
        ("PUT", { Read: not null, Put: { } action }) => Route("PutBucketSetting", action, request => settings.PutAsync(request, setting)),
        ("DELETE", { Remove: not null, Delete: { } action }) =>
            Route("DeleteBucketSetting", action, request => settings.DeleteAsync(request, setting)),
        _ => null,
    };

    private S3Operation? ForObject(string method, string subresource, bool isCopy) => (method, subresource) switch
    {
        ("PUT", "") when isCopy => Route("CopyObject", S3Action.PutObject, writes.CopyAsync) with { Kind = RequestKind.Copy },
        ("PUT", "") => new("PutObject", S3Action.PutObject, writes.PutAsync) { Kind = RequestKind.Store },
        ("DELETE", "") => Route("DeleteObject", S3Action.DeleteObject, deletes.DeleteAsync),
        ("GET", "") => Route("GetObject", S3Action.GetObject, reads.GetAsync),
        ("HEAD", "") => Route("HeadObject", S3Action.GetObject, reads.GetAsync),
        ("GET", "attributes") =>
            Route("GetObjectAttributes", S3Action.GetObject, ReadEndpoints.GetAttributesAsync) with { Kind = RequestKind.Attributes },
        ("GET", "walrus") => Route("GetObjectPlacement", S3Action.GetObject, reads.GetPlacementAsync),
        ("POST", "uploads") => Route("CreateMultipartUpload", S3Action.PutObject, multipart.CreateAsync) with { Kind = RequestKind.Store },
        ("PUT", "uploadId") when isCopy =>
            Route("UploadPartCopy", S3Action.PutObject, multipart.CopyPartAsync) with { Kind = RequestKind.PartCopy },
        ("PUT", "uploadId") => new("UploadPart", S3Action.PutObject, multipart.PutPartAsync) { Kind = RequestKind.Part },
        ("GET", "uploadId") => Route("ListParts", S3Action.ListMultipartUploadParts, multipart.ListPartsAsync),
        ("POST", "uploadId") => new("CompleteMultipartUpload", S3Action.PutObject, multipart.CompleteAsync) { Kind = RequestKind.Part },
        ("DELETE", "uploadId") => Route("AbortMultipartUpload", S3Action.AbortMultipartUpload, multipart.AbortAsync),
        _ => null,
    };

    private S3Operation? ForVersion(string method, string subresource) => (method, subresource) switch
    {
        ("GET", "acl") => Route("GetObjectAcl", S3Action.GetObjectAcl, ObjectSettingEndpoints.GetAclAsync),
        ("PUT", "acl") => Route("PutObjectAcl", S3Action.PutObjectAcl, versions.PutAclAsync),
        ("GET", "tagging") => Route("GetObjectTagging", S3Action.GetObjectTagging, ObjectSettingEndpoints.GetTagsAsync),
        ("PUT", "tagging") => new("PutObjectTagging", S3Action.PutObjectTagging, versions.PutTagsAsync) { Kind = RequestKind.Tags },
        ("DELETE", "tagging") => Route("DeleteObjectTagging", S3Action.DeleteObjectTagging, versions.DeleteTagsAsync),
        ("GET", "retention") => Route("GetObjectRetention", S3Action.GetObjectRetention, ObjectSettingEndpoints.GetRetentionAsync),
        ("PUT", "retention") =>
            new("PutObjectRetention", S3Action.PutObjectRetention, versions.PutRetentionAsync) { Kind = RequestKind.Retention },
        ("GET", "walrus-receipt") => Route("GetLockReceipt", S3Action.GetObject, locks.GetReceiptAsync),
        ("GET", "legal-hold") => Route("GetObjectLegalHold", S3Action.GetObjectLegalHold, ObjectSettingEndpoints.GetHoldAsync),
        ("PUT", "legal-hold") =>
            new("PutObjectLegalHold", S3Action.PutObjectLegalHold, versions.PutHoldAsync) { Kind = RequestKind.LegalHold },
        _ => null,
    };

    private S3Operation? ForManagement(string method, string path) => (method, path.Split('/')) switch
    {
        ("GET", ["health"]) => new("Health", Action: null, management.CheckHealthAsync),
        ("GET", ["status"]) => Route("Status", S3Action.ListAllMyBuckets, status.GetAsync),
        ("GET", ["verify"]) => Route("Verify", S3Action.Administer, management.VerifyAsync),
        ("GET", ["keys"]) => Route("ListKeys", S3Action.Administer, keys.ListAsync),
        ("POST", ["keys"]) => Route("CreateKey", S3Action.Administer, keys.PostAsync),
        ("PUT", ["keys"]) => Route("CreateKey", S3Action.Administer, keys.PutAsync),
        ("PATCH", ["keys", string id]) => Route("ChangeKey", S3Action.Administer, request => keys.PatchAsync(request, id)),
        ("DELETE", ["keys", string id]) => Route("DeleteKey", S3Action.Administer, request => keys.DeleteAsync(request, id)),
        ("PUT", ["quotas", string bucket]) => Route("SetQuota", S3Action.Administer, request => management.SetQuotaAsync(request, bucket)),
        ("PUT", ["encodings", string bucket]) =>
            Route("SetEncoding", S3Action.Administer, request => buckets.SetEncodingAsync(request, bucket)),
        ("DELETE", ["versions", string bucket]) =>
            Route(DeleteVersion, S3Action.Administer, request => deletes.DeleteVersionAsync(request, bucket)),
        ("GET", ["undo", string bucket]) => Route("CountOutlived", S3Action.Administer, request => undo.PreviewAsync(request, bucket)),
        ("PUT", ["undo", string bucket]) => Route("SetUndo", S3Action.Administer, request => undo.SetPeriodAsync(request, bucket)),
        ("POST", ["rewinds", string bucket]) => Route("Rewind", S3Action.Administer, request => undo.BeginRewindAsync(request, bucket)),
        ("POST", ["rewinds", string bucket, string step]) => ForRewind(bucket, step, RewindScope.Everything),
        ("POST", ["rewinds", string bucket, string step, "deleted"]) => ForRewind(bucket, step, RewindScope.OnlyDeleted),
        ("POST", ["snapshot"]) => Route("Snapshot", S3Action.Administer, management.TakeSnapshotAsync),
        (_, ["backups", .. var rest]) => backups.Find(method, rest) is { } found ? Route(found.Name, S3Action.Administer, found.Run) : null,
        ("POST", ["holds"]) => Route("CreateHold", S3Action.Administer, management.CreateHoldAsync),
        ("DELETE", ["holds", string id]) => Route("ReleaseHold", S3Action.Administer, request => management.ReleaseHoldAsync(request, id)),
        ("POST", ["webhooks", string name, "retry"]) =>
            Route("RetryEvents", S3Action.Administer, request => notifications.RetryAsync(request, name)),
        ("POST", ["webhooks", string name, "clear"]) =>
            Route("ClearEvents", S3Action.Administer, request => notifications.ClearAsync(request, name)),
        ("POST", ["accept-clock"]) => Route("AcceptClock", S3Action.Administer, management.AcceptClockAsync),
        ("GET", ["extents"]) => Route("ReadExtents", S3Action.Administer, management.ReadExtentsAsync),
        ("GET", ["extents", string id]) => Route("ReadExtent", S3Action.Administer, request => management.ReadExtentAsync(request, id)),
        ("GET", ["blobs", string id]) => Route("ReadBlob", S3Action.Administer, request => management.ReadBlobAsync(request, id)),
        ("GET", ["restore"]) => Route("RestoreProgress", S3Action.Administer, management.GetProgressAsync) with { NeedsCatalog = false },
        ("POST", ["restore"]) => Route("Restore", S3Action.Administer, management.RestoreAsync) with { NeedsCatalog = false },
        ("POST", ["restore-readable"]) =>
            Route("Restore", S3Action.Administer, management.RestoreReadableAsync) with { NeedsCatalog = false },
        ("POST", ["discard-snapshot"]) =>
            Route("DiscardSnapshot", S3Action.Administer, management.DiscardSnapshotAsync) with { NeedsCatalog = false },
        ("GET", ["restore-locked"]) => Route("RestoreProgress", S3Action.Administer, locks.GetProgressAsync) with { NeedsCatalog = false },
        ("POST", ["restore-locked"]) => Route("RestoreLocked", S3Action.Administer, locks.RestoreAsync) with { NeedsCatalog = false },
        _ => null,
    };

    private S3Operation? ForRewind(string bucket, string step, RewindScope scope) => step switch
    {
        "count" => Route("Rewind", S3Action.Administer, request => undo.CountAsync(request, bucket, scope)),
        "apply" => Route("Rewind", S3Action.Administer, request => undo.ApplyAsync(request, bucket, scope)),
        _ => null,
    };

    /// <summary>Creates an operation whose request body, which is usually empty, is read and verified before it runs.</summary>
    private S3Operation Route(string name, S3Action action, Func<S3Request, Task> run) => new(name, action, async request =>
    {
        await budget.ReadDocumentAsync(request, RequestBudget.MaxSettingBytes);
        await run(request);
    });

    /// <summary>
    /// Finds the subresource. In a write, an unknown parameter without a value counts as one, so that a future subresource cannot overwrite
    /// the object.
    /// </summary>
    private static string FindSubresource(S3Request request)
    {
        bool writes = request.Http.Request.Method is not ("GET" or "HEAD");
        return string.Join('&',
            from pair in request.Query
            let isBare = pair is { Value: "", Key: not "versionId" } && !S3Request.IsAmazonHeader(pair.Key)
            where S3Request.Subresources.Contains(pair.Key) || (writes && isBare)
            select pair.Key);
    }

    private static S3Exception Unknown(string method, string subresource) => subresource.Length > 0
        ? S3Exception.NotImplemented($"{method} ?{subresource}")
        : new S3Exception(405, "MethodNotAllowed", $"The method {method} is not allowed here.");
}
