using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Serves health probes that were configured for MinIO, unless their paths belong to a bucket named <c>minio</c>.</summary>
internal sealed class MinioProbes(CatalogDatabase catalog, ManagementEndpoints management, NetworkClock clock)
{
    private const string BucketName = "minio", Liveness = "health/live";

    // Kubernetes waits one second for a probe by default.
    private static readonly TimeSpan LivenessTimeout = TimeSpan.FromMilliseconds(500);

    private volatile bool _hasBucket;

    /// <summary>Returns the operation for a probe, or null for any other request.</summary>
    public async ValueTask<S3Operation?> FindAsync(S3Request request)
    {
        if (!IsProbe(request))
            return null;

        if (request.Key != Liveness)
        {
            await LookUpBucketAsync();
            return _hasBucket ? null : new("Health", Action: null, management.CheckHealthAsync);
        }

        // A database outage must not get the process restarted, so the last known result applies. The catalog reports its own failures.
        await LookUpBucketAsync().WaitAsync(LivenessTimeout, clock.Underlying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _hasBucket ? null : new("Health", Action: null, static _ => Task.CompletedTask, NeedsCatalog: false);
    }

    private static bool IsProbe(S3Request request) =>
        request is { BucketName: BucketName, Key: Liveness or "health/ready" or "health/cluster" or "health/cluster/read" }
        && request is { Http.Request.Method: "GET" or "HEAD", IsPresigned: false }
        && request.Header("Authorization") is null
        // This parameter asks whether the process can be stopped safely, which its health does not tell.
        && request.Parameter("maintenance") != "true";

    private async Task LookUpBucketAsync() =>
        _hasBucket = await catalog.QueryAsync(static db => db.FindBucketAsync(BucketName)) is not null;
}
