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

    /// <summary>
    /// Refuses a request that lists objects without naming a bucket. Also refuses one whose host name is that of an existing bucket,
    /// followed by a name of the endpoint.
    /// </summary>
    public async ValueTask CheckAsync(S3Request request)
    {
        if (!request.IsVirtualHosted && setup.EndpointNames.Count > 0
            && S3Request.FindBucket(request.HostName, setup.EndpointNames) is { } name && await IsBucketAsync(name))
            throw Refuse(request.HostName[(name.Length + 1)..]);
        if (request.BucketName is "" && ObjectListing.Any(request.Query.ContainsKey))
            throw Refuse("DOMAIN");
    }

    private static S3Exception Refuse(string domain) => S3Exception.InvalidRequest(
        $"The request seems to have its bucket in the host name. Use path-style addressing, or start the server with --s3-domain {domain}. "
        + "If the host name is that of the endpoint, give it in --s3-url.");

    private async Task<bool> IsBucketAsync(string name) =>
        Bucket.IsValidName(name) && await catalog.QueryAsync(db => db.FindBucketAsync(name)) is not null;
}
