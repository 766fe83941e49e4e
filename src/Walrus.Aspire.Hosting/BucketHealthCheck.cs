using System.Net;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.Client.S3;

namespace Aspire.Hosting;

/// <summary>
/// Reports healthy once the bucket exists. The server creates the bucket at startup, and this check recreates it if it was deleted.
/// </summary>
internal sealed class BucketHealthCheck(WalrusBucketResource bucket) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        (ParameterResource id, ParameterResource secret) = bucket.Key;
        if ((await id.GetValueAsync(cancellationToken) + await secret.GetValueAsync(cancellationToken)).Contains(';'))
            return HealthCheckResult.Unhealthy(
                $"The parameters '{id.Name}' and '{secret.Name}' go into a connection string, and cannot contain ';'.");

        // Use the root key, because a bucket's own key is not allowed to create buckets.
        string accessKey = await bucket.RootKey.AccessKey.GetValueAsync(cancellationToken) ?? "",
            secretKey = await bucket.RootKey.SecretKey.GetValueAsync(cancellationToken) ?? "";
        S3Signer signer = new(new Uri(bucket.Parent.S3Endpoint.Url), accessKey, secretKey, TimeProvider.System);
        if (await SendAsync(HttpMethod.Head) is (HttpStatusCode.OK, _))
            return HealthCheckResult.Healthy();
        if (bucket.Parent.Buckets.Any(other => other.BucketName == bucket.BucketName && other.Settings.Count > 0))
        {
            return HealthCheckResult.Unhealthy(
                $"The bucket '{bucket.BucketName}' is not available. '{bucket.Parent.Name}' creates it with its settings when it starts.");
        }

        (HttpStatusCode status, string error) = await SendAsync(HttpMethod.Put);
        return status == HttpStatusCode.OK
            ? HealthCheckResult.Healthy()
            : HealthCheckResult.Unhealthy($"The bucket '{bucket.BucketName}' cannot be created: {error}");

        async Task<(HttpStatusCode, string)> SendAsync(HttpMethod method)
        {
            using HttpRequestMessage request = signer.CreateRequest(method, $"/{bucket.BucketName}");
            using HttpResponseMessage response = await LocalHttp.Client.SendAsync(request, cancellationToken);
            return (response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
        }
    }
}
