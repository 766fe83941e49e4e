using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Walrus.S3;

namespace Walrus.Network.Support.S3;

/// <summary>Gets temporary credentials with the AWS SDK.</summary>
internal static class Sessions
{
    public const string TokenHeader = "x-amz-security-token";

    public static AssumeRoleRequest Order(string? policy = null) =>
        new() { RoleArn = "arn:aws:iam::000000000000:role/player", RoleSessionName = "player-42", Policy = policy };

    public static async Task<Credentials> AssumeAsync(string url, AWSCredentials key, HttpMessageHandler handler, AssumeRoleRequest order)
    {
        AmazonSecurityTokenServiceConfig config = new()
        {
            ServiceURL = url,
            AuthenticationRegion = "us-east-1",
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            MaxErrorRetry = 0,
            HttpClientFactory = new Connections(handler),
        };
        using AmazonSecurityTokenServiceClient sts = new(key, config);
        return (await sts.AssumeRoleAsync(order)).Credentials;
    }

    public static Task<Credentials> AssumeAsync(this TestBucket parent, AssumeRoleRequest order) =>
        AssumeAsync(parent.Network.S3.Url, parent.ToSdkCredentials(), parent.Network.S3.CreateHandler(), order);

    /// <summary>Starts a session. "ARN" in its policy is replaced with the bucket's ARN.</summary>
    public static async Task<TestBucket> WithSessionAsync(this TestBucket parent, string? policy = null) =>
        parent.With(await parent.AssumeAsync(Order(policy?.Replace("ARN", $"arn:aws:s3:::{parent.Name}", StringComparison.Ordinal))));

    public static TestBucket With(this TestBucket bucket, Credentials session) =>
        bucket with { Key = new S3Credentials(session.AccessKeyId, session.SecretAccessKey), Token = session.SessionToken };

    private sealed class Connections(HttpMessageHandler handler) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(handler, disposeHandler: false);
    }
}
