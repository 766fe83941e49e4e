using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>The sender of a request. A caller without an access key is anonymous.</summary>
internal sealed record Caller(S3KeyBody? Key)
{
    public static readonly Caller Anonymous = new(Key: null);

    /// <summary>The session with which the caller has signed. <c>Key</c> is then the session's parent.</summary>
    public KeySession? Session { get; private init; }

    public bool HasPolicy => Key?.Policy is not null || Session?.Policy is not null;

    /// <summary>Creates the caller of a session. Its key is never root, so no exemption of the root key can apply to it.</summary>
    public static Caller Of(KeySession session, S3KeyBody parent) => new(parent with { IsRoot = false }) { Session = session };

    /// <summary>Whether the key acts as the bucket's owner. The root key always does. The key's policy may still deny a request.</summary>
    public bool Reaches(Bucket bucket) => Key is { IsRoot: true } || UserIn(bucket) == bucket.Owner;

    /// <summary>
    /// Returns the caller's user name for the given bucket, or null if the caller is anonymous there. A caller is anonymous in every bucket
    /// that its access key does not cover.
    /// </summary>
    public string? UserIn(Bucket bucket) => Key is { } key && key.Includes(bucket.Name) ? key.User : null;

    public Caller WithoutPolicy() => HasPolicy
        ? new Caller(Key! with { Policy = null }) { Session = Session is null ? null : Session with { Policy = null } }
        : this;
}

/// <summary>How an action relates to the request that implies it.</summary>
internal enum Purpose
{
    /// <summary>The request asks for the action itself.</summary>
    Direct,

    /// <summary>The action is implied by a header that configures the new object.</summary>
    SetsUpObject,

    /// <summary>The action grants nothing extra, such as an ACL that names only the writer. Only an explicit denial rejects it.</summary>
    GrantsNothing,

    /// <summary>
    /// The action continues a multipart upload. The conditions on the new object were checked when the upload was created.
    /// </summary>
    ContinuesUpload,
}

/// <summary>An access check for <see cref="AccessRules"/>. <c>Bucket</c> is the requested bucket, if it exists.</summary>
internal sealed record AccessRequest(Caller Caller, S3Action Action, Bucket? Bucket)
{
    /// <summary>The bucket name from the request. It is used only when <c>Bucket</c> is null.</summary>
    public string MissingBucket { get; init; } = "";

    public string BucketName => Bucket?.Name ?? MissingBucket;

    /// <summary>MinIO's more specific action for this request, if it has one. A key's policy may name either action.</summary>
    public string? MinioAction { get; init; }

    /// <summary>The object's key; empty for an action on the bucket.</summary>
    public string Key { get; init; } = "";

    /// <summary>The attributes of the version that the action concerns, if it exists.</summary>
    public ObjectAttributes? Object { get; init; }

    public Purpose Purpose { get; init; }

    public AccessContext Context { get; init; } = new();

    /// <summary>Returns a copy of this check for a specific version of a key, or for its current version.</summary>
    public AccessRequest About(string key, string? versionId, ObjectAttributes? found) =>
        this with { Key = key, Object = found, Context = Context with { VersionId = versionId } };

    /// <summary>Returns a copy of this check for another action. Without versioning, the version "null" means the object itself.</summary>
    public AccessRequest For(S3Action action)
    {
        bool isVersion = Context.VersionId is not null && Bucket?.Settings.Versioning is not (null or Versioning.Off);
        return this with { Action = isVersion ? action.ForVersion() : action };
    }
}

/// <summary>The origin of a request. <c>IsHidden</c> means that a proxy forwarded the request and the client is unknown.</summary>
internal readonly record struct RequestSource(IPAddress? Address, bool IsSecure, bool IsHidden = false);

/// <summary>The values that a policy's conditions can test.</summary>
internal sealed record AccessContext
{
    public const string RequestTag = "s3:requestobjecttag/";

    // The maximum lengths of ten tag keys, of a tag value or user name, and of an address, date or number.
    private const int MaxTagKeysLength = 1280, MaxNameLength = 256, MaxOtherLength = 48;

    public DateTimeOffset Now { get; init; }

    public RequestSource Source { get; init; }

    /// <inheritdoc cref="S3Settings.IgnoresPublicAcls"/>
    public bool? IgnoresPublicAcls { get; init; }

    public string? VersionId { get; init; }

    /// <summary>The object tags that the request sets.</summary>
    public Tag[]? Tags { get; init; }

    public Retention? Retention { get; init; }

    public bool? LegalHold { get; init; }

    /// <summary>The request's headers and parameters, keyed by their lowercase condition keys.</summary>
    public ImmutableDictionary<string, string> Values { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Returns the maximum number of characters that a condition on this key compares.</summary>
    public int MaxLengthOf(string key) => key switch
    {
        "s3:requestobjecttagkeys" => MaxTagKeysLength,
        "aws:username" or "aws:userid" => MaxNameLength,
        _ when key.Contains('/', StringComparison.Ordinal) => MaxNameLength,
        _ => Values.GetValueOrDefault(key)?.Length ?? MaxOtherLength,
    };

    /// <summary>Sets or removes one of the <see cref="Values"/>.</summary>
    public AccessContext With(string key, string? value) =>
        this with { Values = value is null ? Values.Remove(key) : Values.SetItem(key, value) };

    /// <summary>Returns the request's values for a condition key, or null if it has none.</summary>
    public string[]? Find(string key)
    {
        if (key == "s3:requestobjecttagkeys")
            return Tags?.Select(static tag => tag.Key).ToArray();

        string? value = key switch
        {
            "aws:sourceip" => Source.Address?.ToString(),
            "aws:securetransport" => Source.IsSecure ? "true" : "false",
            "aws:currenttime" or "aws:epochtime" => Show(Now.ToUnixTimeSeconds()),
            "s3:versionid" => VersionId,
            "s3:object-lock-mode" => Retention?.Mode.ToString().ToUpperInvariant(),
            "s3:object-lock-retain-until-date" => Retention?.Until.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
            "s3:object-lock-remaining-retention-days" => Retention is null ? null : Show(DaysUntil(Retention.Until)),
            "s3:object-lock-legal-hold" => LegalHold switch { true => "ON", false => "OFF", null => null },
            _ when key.StartsWith(RequestTag, StringComparison.Ordinal) => Tags?.FirstOrDefault(tag => RequestTag + tag.Key == key)?.Value,
            _ => Values.GetValueOrDefault(key),
        };
        return value is null ? null : [value];
    }

    private long DaysUntil(DateTimeOffset date) => (long)Math.Ceiling((date - Now).TotalDays);

    private static string Show(long number) => number.ToString(CultureInfo.InvariantCulture);
}
