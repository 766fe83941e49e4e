using System.Text;
using Microsoft.Extensions.Primitives;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Handles the headers that are stored with an object, and rejects headers that request unsupported features.</summary>
internal static class ObjectHeaders
{
    public const string Redirect = "x-amz-website-redirect-location";

    private const string MetadataPrefix = "x-amz-meta-";

    // Amazon's limit is 2 KiB.
    private const int MaxBytes = 8 << 10;

    private static readonly string[] Standard =
        ["cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires"];

    // These headers are rejected, because ignoring them would imply a protection or result that the object does not get.
    private static readonly (string Prefix, string Feature)[] MissingFeatures =
    [
        ("x-amz-server-side-encryption-aws-kms", "KMS"), ("x-amz-server-side-encryption-context", "KMS"), ("x-amz-mfa", "MFA delete"),
        ("x-amz-write-offset-bytes", "appending to objects"), ("x-amz-if-match-", "conditions on size or time"),
    ];

    /// <summary>Reads the request headers that are stored with a new object, with lower-case names.</summary>
    public static Dictionary<string, string> Read(S3Request request)
    {
        RefuseMissingFeatures(request);
        Dictionary<string, string> headers = request.Http.Request.Headers.Keys.Select(static name => name.ToLowerInvariant())
            .Where(static name => name.StartsWith(MetadataPrefix, StringComparison.Ordinal) || Standard.Contains(name))
            .ToDictionary(static name => name, name => RequireSendable(name, request.Header(name)!));
        if (headers.Remove("content-encoding", out string? encodings) && WithoutChunking(encodings) is { Length: > 0 } rest)
            headers["content-encoding"] = rest;
        if (request.Header(Redirect) is { Length: > 0 } target)
            headers[Redirect] = RequireTarget(target);

        return Encoding.UTF8.GetByteCount(StoredHeaders.Encode(headers)) <= MaxBytes
            ? headers
            : throw new S3Exception(400, "MetadataTooLarge", $"The metadata of an object may have {MaxBytes} bytes at most.");
    }

    /// <summary>
    /// Returns the headers of a copy that keeps its source's metadata. As on Amazon S3, the source's redirect is not copied.
    /// </summary>
    public static Dictionary<string, string> Inherit(Dictionary<string, string> source, Dictionary<string, string> sent) =>
        source.Where(static header => header.Key != Redirect).Concat(sent.Where(static header => header.Key == Redirect)).ToDictionary();

    /// <summary>Sets the stored headers, and the request's <c>response-*</c> overrides.</summary>
    public static void Write(S3Request request, Dictionary<string, string> headers)
    {
        request.Response.ContentType = "binary/octet-stream";
        foreach ((string name, string value) in headers)
            request.Response.Headers[name] = value;

        foreach (string name in Standard)
        {
            if (request.Parameter($"response-{name}") is not { } value)
                continue;
            request.Response.Headers[name] = request.Caller.Key is not null
                ? RequireSendable(name, value)
                : throw S3Exception.InvalidRequest($"Only a signed request may use response-{name}.");
        }
    }

    public static bool IsStandard(string name) => Standard.Contains(name, StringComparer.OrdinalIgnoreCase);

    public static bool IsName(string name) => name.Length > 0
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || "!#$%&'*+-.^_`|~".Contains(letter, StringComparison.Ordinal));

    public static void RefuseMissingFeatures(S3Request request)
    {
        foreach ((string name, StringValues value) in request.Http.Request.Headers)
        {
            (_, string? feature) = Array.Find(MissingFeatures, known => name.StartsWith(known.Prefix, StringComparison.OrdinalIgnoreCase));
            if (feature is not null && value.ToString().ToUpperInvariant() is not ("" or "FALSE" or "OFF"))
                throw S3Exception.NotImplemented($"{feature} ({name})");
        }
    }

    private static string RequireTarget(string target) => target[0] == '/' || target.Split("://", 2) is ["http" or "https", _]
        ? RequireSendable(Redirect, target)
        : throw new S3Exception(400, "InvalidRedirectLocation", $"{Redirect} must start with '/', 'http://' or 'https://'.");

    private static string WithoutChunking(string encodings) =>
        string.Join(',', encodings.Split(',').Where(static encoding => encoding.Trim() != "aws-chunked")).Trim();

    /// <summary>Rejects a header that is not valid in a response, because it would make the object unreadable.</summary>
    private static string RequireSendable(string name, string value) =>
        IsName(name) && !value.Any(static letter => letter is (< ' ' and not '\t') or '\x7f')
            ? value
            : throw S3Exception.InvalidArgument($"The header '{name}' has a character that HTTP does not allow.");
}
