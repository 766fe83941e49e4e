using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Admission;

/// <summary>
/// Refuses requests whose bucket is in a host name that <c>--s3-domain</c> does not cover. They would otherwise succeed with another
/// meaning: a listing would find no objects, and an upload would go to the bucket that its key begins with.
/// </summary>
internal sealed class MisplacedBuckets(S3Setup setup, CatalogDatabase catalog)
{
    private static readonly string[] ObjectListing =
        ["list-type", "delimiter", "marker", "max-keys", "start-after", "fetch-owner", "encoding-type"];

    /// <summary>Refuses a request that lists objects without naming a bucket, or whose host name may name another bucket.</summary>
    public async ValueTask CheckAsync(S3Request request, S3Operation operation)
    {
        if (!request.IsVirtualHosted && setup.EndpointNames.Count > 0
            && S3Request.FindBucket(request.HostName, setup.EndpointNames) is { } name && await IsAmbiguousAsync(name, request, operation))
            throw Refuse(request.HostName[(name.Length + 1)..]);
        if (request.BucketName is "" && ObjectListing.Any(request.Query.ContainsKey))
            throw Refuse("DOMAIN");
    }

    private static S3Exception Refuse(string domain) => S3Exception.InvalidRequest(
        "The request seems to have its bucket in the host name. If the host name is that of the endpoint, give it in --s3-url. "
        + $"Otherwise use path-style addressing, or start the server with --s3-domain {domain}.");

    /// <summary>
    /// An endpoint may be called like its bucket. But such a bucket is not created beside others, because their requests would be refused.
    /// </summary>
    private async Task<bool> IsAmbiguousAsync(string inHost, S3Request request, S3Operation operation) => inHost != request.BucketName
        ? await IsBucketAsync(inHost)
        : operation.Action == S3Action.CreateBucket && !await IsBucketAsync(inHost)
            && await catalog.QueryAsync(static db => db.ListBucketsAsync()) is not [];

    private async Task<bool> IsBucketAsync(string name) =>
        Bucket.IsValidName(name) && await catalog.QueryAsync(db => db.FindBucketAsync(name)) is not null;
}
