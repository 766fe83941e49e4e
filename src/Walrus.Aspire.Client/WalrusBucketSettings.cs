using System.Data.Common;
using Microsoft.Extensions.Configuration;

namespace Walrus;

/// <summary>All that an S3 SDK needs to use a bucket. Turn on the SDK's path-style addressing; any region works.</summary>
/// <example><code>
/// new AmazonS3Client(bucket.AccessKey, bucket.SecretKey, new AmazonS3Config { ServiceURL = bucket.ServiceUrl, ForcePathStyle = true })
/// </code></example>
public sealed class WalrusBucketSettings
{
    /// <summary>The address of S3, such as <c>http://localhost:31417</c>.</summary>
    public required string ServiceUrl { get; init; }

    /// <summary>The bucket's name in S3.</summary>
    public required string Name { get; init; }

    /// <summary>The id of the key.</summary>
    public required string AccessKey { get; init; }

    /// <summary>The secret of the key.</summary>
    public required string SecretKey { get; init; }

    /// <summary>The address of an object. It needs no signature if the bucket has public reads.</summary>
    public Uri GetObjectUrl(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);

        // A browser would resolve "." and "..", unless the slashes around them are escaped.
        string[] segments = key.Split('/');
        string slash = segments.Any(static segment => segment is "." or "..") ? "%2F" : "/";
        return new Uri($"{ServiceUrl.TrimEnd('/')}/{Name}/{string.Join(slash, segments.Select(Uri.EscapeDataString))}");
    }

    /// <summary>No error quotes the connection string, because it holds a secret.</summary>
    internal static WalrusBucketSettings Read(IConfiguration configuration, string name)
    {
        string text = configuration.GetConnectionString(name) ?? throw new InvalidOperationException(
            $"No bucket is configured. Call WithReference in the AppHost, or set ConnectionStrings:{name}.");
        DbConnectionStringBuilder fields = [];
        try
        {
            fields.ConnectionString = text;
        }
        catch (ArgumentException)
        {
            throw Invalid("is malformed");
        }

        string endpoint = Field("Endpoint").TrimEnd('/');
        return Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https"
            ? new() { ServiceUrl = endpoint, Name = Field("Bucket"), AccessKey = Field("AccessKey"), SecretKey = Field("SecretKey") }
            : throw Invalid("has an invalid Endpoint");

        string Field(string field) => fields.TryGetValue(field, out object? value) ? $"{value}" : throw Invalid($"has no {field}");

        InvalidOperationException Invalid(string problem) =>
            new($"ConnectionStrings:{name} {problem}: expected Endpoint=http://host:port;AccessKey=...;SecretKey=...;Bucket=name.");
    }
}
