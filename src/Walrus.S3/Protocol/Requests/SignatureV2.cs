using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.S3.Protocol.Requests;

/// <summary>AWS Signature Version 2, which boto3 and aws-cli 1 still use for presigned links and forms by default.</summary>
internal static class SignatureV2
{
    // Parameters that change the meaning of a request, besides its subresource.
    private static readonly string[] SignedParameters = ["partNumber", "versionId"];

    [SuppressMessage("Security", "CA5350", Justification = "The protocol prescribes it, and HMAC-SHA1 is not broken.")]
    public static string Sign(string secret, string text) =>
        Convert.ToBase64String(HMACSHA1.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(text)));

    /// <summary>Returns the strings that a client may have signed for this URL. They differ in the slash after the bucket name.</summary>
    public static IEnumerable<string> TextsOf(S3Request request, string expires)
    {
        IEnumerable<string> headers =
            request.Http.Request.Headers.Keys.Where(S3Request.IsAmazonHeader).Select(static name => name.ToLowerInvariant())
                .Order(StringComparer.Ordinal).Select(name => $"{name}:{HeaderBytes.AsText(request.Header(name)!).Trim()}\n");
        string start = $"{request.Http.Request.Method}\n{request.Header("Content-MD5")}\n{request.Header("Content-Type")}\n{expires}\n";
        string query = string.Join('&', request.Query.Where(static pair => IsSigned(pair.Key))
            .OrderBy(static pair => pair.Key, StringComparer.Ordinal)
            .Select(static pair => pair.Value.Length == 0 ? pair.Key : $"{pair.Key}={pair.Value}"));
        string[] paths = request.Key.Length > 0 ? [request.RawResource] : [$"/{request.BucketName}/", $"/{request.BucketName}"];
        return paths.Select(path => $"{start}{string.Concat(headers)}{path}{(query.Length > 0 ? "?" : "")}{query}");
    }

    /// <summary>
    /// Returns whether a parameter is signed. Every subresource must be signed, or a URL could be turned into another operation.
    /// </summary>
    private static bool IsSigned(string parameter) => S3Request.Subresources.Contains(parameter) || SignedParameters.Contains(parameter)
        || parameter.StartsWith("response-", StringComparison.Ordinal);
}
