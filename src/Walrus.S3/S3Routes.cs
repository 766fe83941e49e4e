using Walrus.S3.Addressing;
using Walrus.S3.Buckets;
using Walrus.S3.Listing;
using Walrus.S3.Objects;
using Walrus.S3.Signing;
using Walrus.S3.Uploads;

namespace Walrus.S3;

/// <summary>An operation with the right that it needs. All but a few need a database that has the newest names.</summary>
internal sealed record S3Operation(string Name, Access Access, Func<S3Request, Task> RunAsync, bool NeedsNames = true);

/// <summary>Chooses the operation by method, target and subresource.</summary>
internal sealed class S3Routes(
    BucketEndpoints buckets, ListEndpoints lists, ReadEndpoints reads, WriteEndpoints writes, MultipartEndpoints multipart, ManagementEndpoints management)
{
    private static readonly HashSet<string> Subresources =
    [
        "abac", "accelerate", "acl", "analytics", "attributes", "cors", "delete", "encryption", "events", "intelligent-tiering", "inventory", "legal-hold",
        "lifecycle", "location", "logging", "metadataConfiguration", "metadataTable", "metrics", "notification", "object-lock", "ownershipControls",
        "policy", "policyStatus", "publicAccessBlock", "replication", "requestPayment", "restore", "retention", "select", "session", "tagging",
        "torrent", "uploadId", "uploads", "versioning", "versions", "walrus", "website",
    ];

    public S3Operation Find(S3Request request)
    {
        string method = request.Http.Request.Method, subresource = FindSubresource(request);
        return request switch
        {
            _ when method == "OPTIONS" => new("Preflight", Access.None, AnswerPreflightAsync, NeedsNames: false),
            { BucketName: ManagementEndpoints.Prefix } => ForManagement(method, request.Key),
            { BucketName: "" } => (method, subresource) is ("GET", "") ? Route("ListBuckets", Access.Signed, buckets.ListAsync) : null,
            { Key: "" } => ForBucket(method, subresource),
            _ => ForObject(method, subresource, isCopy: request.Header(Copier.SourceHeader) is not null),
        } ?? throw Unknown(request, method, subresource);
    }

    private S3Operation? ForBucket(string method, string subresource) => (method, subresource) switch
    {
        ("PUT", "") => Route("CreateBucket", Access.Signed, buckets.CreateAsync),
        ("HEAD", "") => Route("HeadBucket", Access.Read, buckets.HeadAsync),
        ("DELETE", "") => Route("DeleteBucket", Access.Write, buckets.DeleteAsync),
        ("GET", "") => Route("ListObjects", Access.Read, lists.ListObjectsAsync),
        ("GET", "uploads") => Route("ListMultipartUploads", Access.Write, lists.ListUploadsAsync),
        ("POST", "delete") => Route("DeleteObjects", Access.Write, writes.DeleteManyAsync),
        ("GET", _) => Route("GetBucketSetting", Access.Read, request => buckets.GetSettingAsync(request, subresource)),
        _ => null,
    };

    private S3Operation? ForObject(string method, string subresource, bool isCopy) => (method, subresource) switch
    {
        ("PUT", "") when isCopy => Route("CopyObject", Access.Write, writes.CopyAsync),
        ("PUT", "") => new("PutObject", Access.Write, writes.PutAsync),
        ("DELETE", "") => Route("DeleteObject", Access.Write, writes.DeleteAsync),
        ("GET", "") => Route("GetObject", Access.Read, reads.GetAsync),
        ("HEAD", "") => Route("HeadObject", Access.Read, reads.GetAsync),
        ("GET", "attributes") => Route("GetObjectAttributes", Access.Read, reads.GetAttributesAsync),
        ("GET", "acl") => Route("GetObjectAcl", Access.Read, reads.GetAclAsync),
        ("GET", "tagging") => Route("GetObjectTagging", Access.Read, reads.GetTagsAsync),
        ("GET", "walrus") => Route("GetObjectPlacement", Access.Read, reads.GetPlacementAsync),
        ("POST", "uploads") => Route("CreateMultipartUpload", Access.Write, multipart.CreateAsync),
        ("PUT", "uploadId") when isCopy => Route("UploadPartCopy", Access.Write, multipart.CopyPartAsync),
        ("PUT", "uploadId") => new("UploadPart", Access.Write, multipart.PutPartAsync),
        ("GET", "uploadId") => Route("ListParts", Access.Write, multipart.ListPartsAsync),
        ("POST", "uploadId") => new("CompleteMultipartUpload", Access.Write, multipart.CompleteAsync),
        ("DELETE", "uploadId") => Route("AbortMultipartUpload", Access.Write, multipart.AbortAsync),
        _ => null,
    };

    private S3Operation? ForManagement(string method, string path) => (method, path.Split('/')) switch
    {
        ("GET", ["health"]) => new("Health", Access.None, management.CheckHealthAsync),
        ("GET", ["status"]) => Route("Status", Access.Signed, management.GetStatusAsync),
        ("GET", ["keys"]) => Route("ListKeys", Access.Root, management.ListKeysAsync),
        ("POST", ["keys"]) => Route("CreateKey", Access.Root, management.CreateKeyAsync),
        ("DELETE", ["keys", string id]) => Route("DeleteKey", Access.Root, request => management.DeleteKeyAsync(request, id)),
        ("POST", ["snapshot"]) => Route("Snapshot", Access.Root, management.TakeSnapshotAsync),
        ("POST", ["restore"]) => Route("Restore", Access.Root, management.RestoreAsync) with { NeedsNames = false },
        _ => null,
    };

    /// <summary>An operation whose body, usually empty, is read and verified before it runs.</summary>
    private static S3Operation Route(string name, Access access, Func<S3Request, Task> run) => new(name, access, async request =>
    {
        request.Document = await request.Body.ReadDocumentAsync();
        await run(request);
    });

    /// <summary>In a write, an unknown parameter without a value counts too: a subresource that S3 adds later must not overwrite or delete the object.</summary>
    private static string FindSubresource(S3Request request) => string.Join('&', request.Query
        .Where(pair => Subresources.Contains(pair.Key)
            || (pair is { Value: "", Key: not "versionId" } && request.Http.Request.Method is not ("GET" or "HEAD") && !S3Request.IsAmazonHeader(pair.Key)))
        .Select(static pair => pair.Key));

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
