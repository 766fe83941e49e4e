using Walrus.S3.Access;
using Walrus.S3.Protocol.Endpoints;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol;

/// <summary>
/// An operation, and the action that its caller must be allowed; without one it is open to all. All but a few need a catalog that has
/// the newest names.
/// </summary>
internal sealed record S3Operation(string Name, S3Action? Action, Func<S3Request, Task> RunAsync, bool NeedsCatalog = true);

/// <summary>Chooses the operation by method, target and subresource.</summary>
internal sealed class S3Routes(
    BucketEndpoints buckets, ListEndpoints lists, ReadEndpoints reads, WriteEndpoints writes, MultipartEndpoints multipart,
    ManagementEndpoints management)
{
    private static readonly HashSet<string> Subresources =
    [
        "abac", "accelerate", "acl", "analytics", "attributes", "cors", "delete", "encryption", "events", "intelligent-tiering",
        "inventory", "legal-hold", "lifecycle", "location", "logging", "metadataConfiguration", "metadataTable", "metrics", "notification",
        "object-lock", "ownershipControls", "policy", "policyStatus", "publicAccessBlock", "replication", "requestPayment", "restore",
        "retention", "select", "session", "tagging", "torrent", "uploadId", "uploads", "versioning", "versions", "walrus", "website",
    ];

    public S3Operation Find(S3Request request)
    {
        string method = request.Http.Request.Method, subresource = FindSubresource(request);
        return request switch
        {
            _ when method == "OPTIONS" => new("Preflight", Action: null, AnswerPreflightAsync, NeedsCatalog: false),
            { BucketName: ManagementEndpoints.Prefix } => ForManagement(method, request.Key),
            { BucketName: "" } => ForService(method, subresource),
            { Key: "" } => ForBucket(method, subresource),
            _ => ForObject(method, subresource, isCopy: request.Header(S3Request.CopySourceHeader) is not null),
        } ?? throw Unknown(request, method, subresource);
    }

    private S3Operation? ForService(string method, string subresource) =>
        (method, subresource) is ("GET", "") ? Route("ListBuckets", S3Action.ListAllMyBuckets, buckets.ListAsync) : null;

    private S3Operation? ForBucket(string method, string subresource) => (method, subresource) switch
    {
        ("PUT", "") => Route("CreateBucket", S3Action.CreateBucket, buckets.CreateAsync),
        ("HEAD", "") => Route("HeadBucket", S3Action.ListBucket, buckets.HeadAsync),
        ("DELETE", "") => Route("DeleteBucket", S3Action.DeleteBucket, buckets.DeleteAsync),
        ("GET", "") => Route("ListObjects", S3Action.ListBucket, lists.ListObjectsAsync),
        ("GET", "uploads") => Route("ListMultipartUploads", S3Action.ListBucketMultipartUploads, lists.ListUploadsAsync),
        ("POST", "delete") => Route("DeleteObjects", S3Action.DeleteObject, writes.DeleteManyAsync),
        ("GET", _) => Route("GetBucketSetting", S3Action.GetBucketSetting, request => buckets.GetSettingAsync(request, subresource)),
        _ => null,
    };

    private S3Operation? ForObject(string method, string subresource, bool isCopy) => (method, subresource) switch
    {
        ("PUT", "") when isCopy => Route("CopyObject", S3Action.PutObject, writes.CopyAsync),
        ("PUT", "") => new("PutObject", S3Action.PutObject, writes.PutAsync),
        ("DELETE", "") => Route("DeleteObject", S3Action.DeleteObject, writes.DeleteAsync),
        ("GET", "") => Route("GetObject", S3Action.GetObject, reads.GetAsync),
        ("HEAD", "") => Route("HeadObject", S3Action.GetObject, reads.GetAsync),
        ("GET", "attributes") => Route("GetObjectAttributes", S3Action.GetObject, ReadEndpoints.GetAttributesAsync),
        ("GET", "acl") => Route("GetObjectAcl", S3Action.GetObject, ReadEndpoints.GetAclAsync),
        ("GET", "tagging") => Route("GetObjectTagging", S3Action.GetObject, ReadEndpoints.GetTagsAsync),
        ("GET", "walrus") => Route("GetObjectPlacement", S3Action.GetObject, reads.GetPlacementAsync),
        ("POST", "uploads") => Route("CreateMultipartUpload", S3Action.PutObject, multipart.CreateAsync),
        ("PUT", "uploadId") when isCopy => Route("UploadPartCopy", S3Action.PutObject, multipart.CopyPartAsync),
        ("PUT", "uploadId") => new("UploadPart", S3Action.PutObject, multipart.PutPartAsync),
        ("GET", "uploadId") => Route("ListParts", S3Action.ListMultipartUploadParts, multipart.ListPartsAsync),
        ("POST", "uploadId") => new("CompleteMultipartUpload", S3Action.PutObject, multipart.CompleteAsync),
        ("DELETE", "uploadId") => Route("AbortMultipartUpload", S3Action.AbortMultipartUpload, multipart.AbortAsync),
        _ => null,
    };

    private S3Operation? ForManagement(string method, string path) => (method, path.Split('/')) switch
    {
        ("GET", ["health"]) => new("Health", Action: null, management.CheckHealthAsync),
        ("GET", ["status"]) => Route("Status", S3Action.ListAllMyBuckets, management.GetStatusAsync),
        ("GET", ["verify"]) => Route("Verify", S3Action.Administer, management.VerifyAsync),
        ("GET", ["keys"]) => Route("ListKeys", S3Action.Administer, management.ListKeysAsync),
        ("POST", ["keys"]) => Route("CreateKey", S3Action.Administer, management.CreateKeyAsync),
        ("DELETE", ["keys", string id]) => Route("DeleteKey", S3Action.Administer, request => management.DeleteKeyAsync(request, id)),
        ("POST", ["snapshot"]) => Route("Snapshot", S3Action.Administer, management.TakeSnapshotAsync),
        ("GET", ["extents"]) => Route("ReadExtents", S3Action.Administer, management.ReadExtentsAsync),
        ("GET", ["restore"]) => Route("RestoreProgress", S3Action.Administer, management.GetProgressAsync) with { NeedsCatalog = false },
        ("POST", ["restore"]) => Route("Restore", S3Action.Administer, management.RestoreAsync) with { NeedsCatalog = false },
        _ => null,
    };

    /// <summary>An operation whose body, usually empty, is read and verified before it runs.</summary>
    private static S3Operation Route(string name, S3Action action, Func<S3Request, Task> run) => new(name, action, async request =>
    {
        request.Document = await request.Body.ReadDocumentAsync();
        await run(request);
    });

    /// <summary>In a write, an unknown parameter without a value counts too: a future subresource must not overwrite the object.</summary>
    private static string FindSubresource(S3Request request)
    {
        bool writes = request.Http.Request.Method is not ("GET" or "HEAD");
        return string.Join('&',
            from pair in request.Query
            let isBare = pair is { Value: "", Key: not "versionId" } && !S3Request.IsAmazonHeader(pair.Key)
            where Subresources.Contains(pair.Key) || (writes && isBare)
            select pair.Key);
    }

    private static S3Exception Unknown(S3Request request, string method, string subresource) => (method, request) switch
    {
        _ when subresource.Length > 0 => S3Exception.NotImplemented($"{method} ?{subresource}"),
        ("POST", { BucketName: "" }) => S3Exception.NotImplemented("IAM or STS"),
        ("POST", { Key: "" }) => S3Exception.NotImplemented("uploads by POST form; use a presigned PUT"),
        _ => new S3Exception(405, "MethodNotAllowed", $"The method {method} is not allowed here."),
    };

    private static Task AnswerPreflightAsync(S3Request request)
    {
        if (request.Parameter(Authenticator.SignatureParameter) is null)
            throw S3Exception.NotImplemented("CORS rules; pages of other origins can use presigned links");

        request.Response.Headers.AccessControlAllowMethods = "GET, HEAD, PUT, POST, DELETE";
        request.Response.Headers.AccessControlAllowHeaders = "*";
        return Task.CompletedTask;
    }
}
