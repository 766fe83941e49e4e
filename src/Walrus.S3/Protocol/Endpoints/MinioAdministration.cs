using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// Rejects calls to MinIO's admin API, and tells the caller which command to use instead. The API's paths look like objects in a bucket
/// named <c>minio</c>. Without this check, <c>mc admin</c> would store objects in that bucket and report success.
/// </summary>
internal static class MinioAdministration
{
    /// <summary>
    /// Returns whether the request is a call to MinIO's admin API. Both the path and the user agent must match, so that ordinary S3 clients
    /// can still use object keys that look like admin paths.
    /// </summary>
    public static bool IsCalledBy(S3Request request) => request.BucketName == "minio"
        && request.Key.Split('/') is ["admin" or "kms", ['v', >= '0' and <= '9'], _, ..]
        && request.Header("User-Agent") is { } client
        && (client.Contains("madmin-go", StringComparison.Ordinal) || client.Contains("minio-py", StringComparison.Ordinal));

    public static S3Exception Refuse(S3Request request) =>
        S3Exception.InvalidRequest($"This server does not have MinIO's admin API. {Advise(request.Key.Split('/')[2])}");

    private static string Advise(string call)
    {
        if (Mentions("quota"))
            return "Use 'walrus s3 bucket set NAME --quota SIZE'.";
        if (Mentions("user", "group", "polic", "service-account", "access-key", "idp"))
            return "Give each application a key with 'walrus s3 key create --name NAME --policy FILE'.";
        return Mentions("config")
            ? "The server takes its settings as options, such as --s3-webhooks. 'walrus serve --help' lists them."
            : "Use 'walrus status' and 'walrus s3 status', or see 'walrus s3 --help'.";

        bool Mentions(params string[] words) => Array.Exists(words, word => call.Contains(word, StringComparison.Ordinal));
    }
}
