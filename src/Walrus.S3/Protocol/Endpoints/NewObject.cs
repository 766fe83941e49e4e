using Microsoft.Net.Http.Headers;
using Walrus.S3.Access;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Reads the request headers that configure a new object, and writes the response headers that describe a stored object.</summary>
internal static class NewObject
{
    public const string StorageClassHeader = "x-amz-storage-class", Standard = "STANDARD";

    // These storage classes are all stored the same way. Other classes are not accepted, because they imply that objects must be restored
    // before they are read.
    private static readonly string[] StorageClasses =
        [Standard, "REDUCED_REDUNDANCY", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER_IR"];

    public static ObjectMetadata Read(S3Request request)
    {
        Bucket bucket = request.Bucket;
        Dictionary<string, string> headers = ObjectHeaders.Read(request);
        string owner = OwnerOf(request);
        bool asksForServerKey = EncryptionHeaders.AsksForServerKey(request);
        AccessContext sent = request.Permit.Context;
        ObjectAttributes attributes = new()
        {
            Owner = owner == bucket.Owner ? null : owner,
            Acl = ReadAcl(request, owner),
            Tags = sent.Tags,
            StorageClass = ReadStorageClass(request),
            CustomerKeyCheck = EncryptionHeaders.ReadCustomerKey(request)?.CreateCheck(),
            Retention = LockDocument.RequireBounded(sent.Retention, request.Now),
            LegalHold = sent.LegalHold == true ? true : null,
        };
        if (attributes is not { Retention: null, LegalHold: null })
            LockDocument.RequireLock(bucket);


        // Locked objects are encrypted, because a permanent blob cannot be deleted when the object stops being public.
        bool asksForKey = asksForServerKey || attributes.CustomerKeyCheck is not null
            || bucket.Settings.EncryptsAll || bucket.WithDefaults(attributes, request.Now).CompliantUntil is not null;
        return new ObjectMetadata(headers, attributes with { IsSealed = bucket.IsPublic && (asksForKey || !bucket.Publishes(attributes)) });
    }

    /// <summary>Sets the response headers that uploads and reads have in common.</summary>
    public static void Describe(S3Request request, ObjectSummary stored, TimeSpan day)
    {
        request.WriteVersion(stored);
        EncryptionHeaders.Write(request, stored.Attributes);
        if (request.Bucket.Settings.Lifecycle is null || stored.Superseded is not null || request.Version is not null)
            return;
        if (new Lifecycle(request.Bucket.Settings, day).FindExpiry(stored) is var (time, rule))
        {
            string date = HeaderUtilities.FormatDate(time);
            request.Response.Headers["x-amz-expiration"] = $"expiry-date=\"{date}\", rule-id=\"{Uri.EscapeDataString(rule)}\"";
        }
    }

    /// <summary>Returns the new object's owner. The root key and anonymous callers store objects on behalf of the bucket's owner.</summary>
    private static string OwnerOf(S3Request request)
    {
        Bucket bucket = request.Bucket;
        bool offers = request.Header(AclDocument.CannedHeader) == AclDocument.OwnerFullControl;
        bool handsOver = !bucket.HasAcls || (offers && bucket.Settings.Ownership == Ownership.BucketOwnerPreferred);
        return handsOver || request.Caller.Reaches(bucket) ? bucket.Owner : request.Caller.UserIn(bucket) ?? bucket.Owner;
    }

    private static Grant[]? ReadAcl(S3Request request, string owner)
    {
        Bucket bucket = request.Bucket;
        string? canned = request.Header(AclDocument.CannedHeader);
        Grant[]? acl = AclDocument.FromHeaders(request, owner, bucket.Owner);

        // These two canned ACLs affect only ownership, so the object inherits the bucket's public access.
        if (acl is null || (canned is AclDocument.OwnerFullControl or "bucket-owner-read" && owner == bucket.Owner))
            return null;
        AclDocument.RequireAllowed(acl, bucket);
        return canned == "private" && bucket.Settings is { IsOpen: false, WasOpen: false } ? null : acl;
    }

    private static string? ReadStorageClass(S3Request request) => request.Header(StorageClassHeader) switch
    {
        null or "" or Standard => null,
        string name when StorageClasses.Contains(name) => name,
        string name => throw new S3Exception(
            400, "InvalidStorageClass", $"Invalid storage class '{name}': expected one of {string.Join(", ", StorageClasses)}."),
    };
}
