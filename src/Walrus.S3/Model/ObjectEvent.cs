using System.Net;

namespace Walrus.S3.Model;

/// <summary>The cause of a change. <c>User</c> is null for an anonymous request.</summary>
internal sealed record EventOrigin(string? User, IPAddress? Address, string? UserAgent, string? RequestId)
{
    /// <summary>The name under which Amazon S3 reports the changes that lifecycle rules make.</summary>
    public const string Service = "s3.amazonaws.com";

    public static readonly EventOrigin Lifecycle = new(Service, Address: null, UserAgent: null, RequestId: null);
}

/// <summary>A change to an object. Events wait in the catalog as JSON, so properties must never be renamed.</summary>
/// <param name="Name">One of <see cref="EventNames"/>.</param>
/// <param name="Owner">The bucket's owner.</param>
internal sealed record ObjectEvent(string Name, DateTimeOffset Time, string Bucket, string Owner, string Key)
{
    // Two instances of `mc mirror --active-active` recognize each other's copies by this header.
    private const string MirrorMarker = "x-amz-meta-mm-source-mtime";

    /// <summary>The size of a new object, or null for a deletion.</summary>
    public long? Size { get; init; }

    public string? ETag { get; init; }

    public string? Version { get; init; }

    /// <summary>Whether only noncurrent versions or delete markers changed, so that the key may not appear in a plain listing.</summary>
    public bool IsNoncurrent { get; init; }

    /// <summary>A new object's content type and metadata, keyed by lowercase header name. Release 1.3 did not record them.</summary>
    public Dictionary<string, string>? Metadata { get; init; }

    /// <summary>A new object's owner, ACL and tags. They determine whether a listener may see the object's metadata.</summary>
    public ObjectAttributes? Access { get; init; }

    /// <summary>
    /// The older version that became current because of this deletion. Only <c>mc mirror</c> listeners receive it, in place of the
    /// deletion.
    /// </summary>
    public ObjectEvent? Revealed { get; init; }

    /// <summary>The id of the notification rule that selected the event, or null for a listener.</summary>
    public string? Rule { get; init; }

    public string? User { get; init; }

    public string? Address { get; init; }

    public string? UserAgent { get; init; }

    public string? RequestId { get; init; }

    /// <summary>
    /// Removes all metadata except the <c>MirrorMarker</c> header. Without that header, two instances of <c>mc mirror</c> would copy the
    /// object back and forth.
    /// </summary>
    public ObjectEvent WithoutMetadata() =>
        this with { Metadata = Metadata?.GetValueOrDefault(MirrorMarker) is { } marker ? new() { [MirrorMarker] = marker } : null };
}

/// <summary>The event types, with Amazon's names.</summary>
internal static class EventNames
{
    public const string Put = "s3:ObjectCreated:Put", Post = "s3:ObjectCreated:Post", Copy = "s3:ObjectCreated:Copy";
    public const string CompleteUpload = "s3:ObjectCreated:CompleteMultipartUpload";
    public const string Delete = "s3:ObjectRemoved:Delete", MarkDeleted = "s3:ObjectRemoved:DeleteMarkerCreated";
    public const string Expire = "s3:LifecycleExpiration:Delete", MarkExpired = "s3:LifecycleExpiration:DeleteMarkerCreated";
    public const string BucketCreated = "s3:BucketCreated:*";

    public static readonly string[] Families = ["s3:ObjectCreated:*", "s3:ObjectRemoved:*", "s3:LifecycleExpiration:*"];

    private static readonly string[] Sent = [Put, Post, Copy, CompleteUpload, Delete, MarkDeleted, Expire, MarkExpired];

    // MinIO's clients ask for these by default, so they are accepted although they are never sent.
    private static readonly string[] Ignored =
    [
        "s3:ObjectAccessed:*", "s3:ObjectAccessed:Get", "s3:ObjectAccessed:Head", BucketCreated, "s3:BucketRemoved:*",
        "s3:ReducedRedundancyLostObject",
    ];

    public static bool IsNeverSent(string type) => Ignored.Contains(type);

    /// <summary>Returns MinIO's name for an event. MinIO reports an expiry as a removal.</summary>
    public static string InMinio(string name) => name switch { Expire => Delete, MarkExpired => MarkDeleted, _ => name };

    public static string RequireKnown(string name) => Families.Contains(name) || Sent.Contains(name) || Ignored.Contains(name)
        ? name
        : throw S3Exception.InvalidValue("Event", name, $"{string.Join(", ", Families)}, or one of their subtypes");
}
