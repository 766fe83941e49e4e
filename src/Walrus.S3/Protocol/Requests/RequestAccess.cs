using System.Globalization;
using System.Net;
using Walrus.S3.Access;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Puts a request to the access rules, with the values that a policy's conditions may ask for.</summary>
internal static class RequestAccess
{
    private const string TagPrefix = "s3:requestobjecttag/";

    /// <summary>The question for the request's own bucket and key.</summary>
    public static AccessRequest Ask(this S3Request request, S3Action action, ObjectSummary? version = null) =>
        new(request.Caller, action, request.Found.Bucket)
        {
            Key = request.Key,
            Object = version?.Attributes,
            Context = key => Find(request, key),
        };

    /// <summary>Authorizes an action on a version. A caller who may list the bucket may also learn that a key does not exist.</summary>
    public static void AuthorizeOn(AccessRequest question, string? versionId, StoredObject? found)
    {
        // Without versioning, the version "null" is just the object.
        bool isVersion = versionId is not null && question.Bucket?.Settings.Versioning is not (null or Versioning.Off);
        question = question with
        {
            Action = isVersion ? question.Action.ForVersion() : question.Action,
            Object = found is { Summary.IsMarker: false } ? found.Summary.Attributes : null,
        };
        AccessRequest listing = question with
        {
            Action = isVersion ? S3Action.ListBucketVersions : S3Action.ListBucket,
            Context = key => key == "s3:prefix" ? [question.Key] : question.Context(key),
        };
        bool readsNothing = question is { Object: null, Action: S3Action.GetObject or S3Action.GetObjectVersion };
        if (!(readsNothing && AccessRules.Allows(listing)))
            AccessRules.Authorize(question);
    }

    /// <summary>Whether the request asks to override governance mode, and may.</summary>
    public static bool BypassesGovernance(this S3Request request, string key, StoredObject version) =>
        bool.TryParse(request.Header("x-amz-bypass-governance-retention"), out bool asks) && asks
        && AccessRules.Allows(request.Ask(S3Action.BypassGovernanceRetention, version.Summary) with { Key = key });

    public static void RequireExpectedOwner(this S3Request request, string header, Bucket? bucket)
    {
        if (request.Header(header) is { Length: > 0 } expected && bucket is not null && bucket.Owner != expected)
            throw S3Exception.AccessDenied($"The bucket '{bucket.Name}' does not belong to '{expected}'.");
    }

    private static string[]? Find(S3Request request, string key)
    {
        if (key == "s3:requestobjecttagkeys")
            return request.Tags?.Select(static tag => tag.Key).ToArray();

        string? value = key switch
        {
            "aws:sourceip" => Unmap(request.Http.Connection.RemoteIpAddress)?.ToString(),
            "aws:securetransport" => request.IsSecure ? "true" : "false",
            "aws:referer" => request.Header("Referer"),
            "aws:useragent" => request.Header("User-Agent"),
            "aws:currenttime" or "aws:epochtime" => request.Now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
            "s3:prefix" => request.Key.Length == 0 ? request.Parameter("prefix") ?? "" : null,
            "s3:delimiter" or "s3:max-keys" => request.Parameter(key["s3:".Length..]),
            "s3:versionid" => request.Version,
            "s3:x-amz-copy-source" =>
                request.Header(S3Request.CopySourceHeader) is { } source ? S3Request.Decode(source).TrimStart('/') : null,
            _ when key.StartsWith(TagPrefix, StringComparison.Ordinal) =>
                request.Tags?.FirstOrDefault(tag => tag.Key == key[TagPrefix.Length..])?.Value,
            _ when key.StartsWith("s3:object-lock-", StringComparison.Ordinal) => request.Header($"x-amz-{key["s3:".Length..]}"),
            _ => request.Header(key["s3:".Length..]),
        };
        return value is null ? null : [value];
    }

    private static IPAddress? Unmap(IPAddress? address) => address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
}
