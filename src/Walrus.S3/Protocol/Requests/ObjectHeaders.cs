using System.Text;
using Microsoft.Extensions.Primitives;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>The headers that are stored with an object, and those that ask for a feature which this server lacks.</summary>
internal static class ObjectHeaders
{
    private const string MetadataPrefix = "x-amz-meta-";

    // Amazon takes 2 KiB.
    private const int MaxBytes = 8 << 10;

    private static readonly string[] Standard =
        ["cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires"];

    // Ignoring one of these would promise a protection or a result that the object does not get.
    private static readonly (string Prefix, string Feature)[] MissingFeatures =
    [
        ("x-amz-server-side-encryption", "encryption headers; private buckets are always encrypted"),
        ("x-amz-copy-source-server-side-encryption", "customers' encryption keys"),
        ("x-amz-object-lock-", "object locks"), ("x-amz-bucket-object-lock-", "object locks"), ("x-amz-grant-", "grants"),
        ("x-amz-website-", "websites"), ("x-amz-write-offset-bytes", "appending to objects"),
        ("x-amz-if-match-", "conditions on size or time"),
    ];

    /// <summary>The headers that a new object keeps, with lower-case names.</summary>
    public static Dictionary<string, string> Read(S3Request request)
    {
        RefuseMissingFeatures(request);
        if (ReadAcl(request) is { } isPublic && isPublic != request.Bucket.IsPublic)
            throw S3Exception.NotImplemented($"ACLs for single objects: everything in this bucket is {(isPublic ? "private" : "public")}");
        if (request.Header("x-amz-storage-class") is not (null or "" or "STANDARD") and var storageClass)
            throw new S3Exception(400, "InvalidStorageClass", $"Unknown storage class '{storageClass}'. This server has only STANDARD.");

        Dictionary<string, string> headers = request.Http.Request.Headers.Keys.Select(static name => name.ToLowerInvariant())
            .Where(static name => name.StartsWith(MetadataPrefix, StringComparison.Ordinal) || Standard.Contains(name))
            .ToDictionary(static name => name, name => RequireSendable(name, request.Header(name)!));
        if (headers.Remove("content-encoding", out string? encodings) && WithoutChunking(encodings) is { Length: > 0 } rest)
            headers["content-encoding"] = rest;

        return Encoding.UTF8.GetByteCount(StoredHeaders.Encode(headers)) <= MaxBytes
            ? headers
            : throw new S3Exception(400, "MetadataTooLarge", $"The metadata of an object may have {MaxBytes} bytes at most.");
    }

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

    /// <summary>Whether the request asks for public access; null if it does not say.</summary>
    public static bool? ReadAcl(S3Request request) => request.Header("x-amz-acl") switch
    {
        null or "" or "bucket-owner-full-control" or "bucket-owner-read" => null,
        "private" => false,
        "public-read" => true,
        string other => throw S3Exception.NotImplemented($"the ACL '{other}'; a bucket is private or public-read"),
    };

    public static void RefuseMissingFeatures(S3Request request)
    {
        if (request.Header("x-amz-tagging") is { Length: > 0 })
            throw S3Exception.NotImplemented("tags");

        foreach ((string name, StringValues value) in request.Http.Request.Headers)
        {
            (_, string? feature) = Array.Find(MissingFeatures, known => name.StartsWith(known.Prefix, StringComparison.OrdinalIgnoreCase));
            if (feature is not null && value.ToString().ToUpperInvariant() is not ("" or "FALSE" or "OFF"))
                throw S3Exception.NotImplemented($"{feature} ({name})");
        }
    }

    private static string WithoutChunking(string encodings) =>
        string.Join(',', encodings.Split(',').Where(static encoding => encoding.Trim() != "aws-chunked")).Trim();

    /// <summary>A header that cannot be sent back would make its object unreadable.</summary>
    private static string RequireSendable(string name, string value) =>
        name.All(static letter => char.IsAsciiLetterOrDigit(letter) || "!#$%&'*+-.^_`|~".Contains(letter, StringComparison.Ordinal))
        && !value.Any(static letter => letter is (< ' ' and not '\t') or '\x7f')
            ? value
            : throw S3Exception.InvalidArgument($"The header '{name}' has a character that HTTP does not allow.");
}
