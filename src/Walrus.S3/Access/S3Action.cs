using Walrus.S3.Model;
using static Walrus.S3.Access.S3Action;

namespace Walrus.S3.Access;

/// <summary>
/// An action that requires permission. Each route specifies one, and policies refer to it by its name with the prefix <c>s3:</c>.
/// </summary>
internal enum S3Action
{
    /// <summary>Manage keys, quotas, snapshots and backups. No policy can allow it.</summary>
    Administer,
    ListAllMyBuckets,
    CreateBucket,

    DeleteBucket,
    ListBucket,
    ListBucketVersions,
    ListBucketMultipartUploads,
    GetBucketLocation,
    GetBucketRequestPayment,
    GetBucketWebsite,
    PutBucketWebsite,
    DeleteBucketWebsite,
    GetBucketLogging,
    PutBucketLogging,
    GetBucketNotification,
    PutBucketNotification,
    GetAccelerateConfiguration,
    GetReplicationConfiguration,
    PutReplicationConfiguration,
    GetBucketAcl,
    PutBucketAcl,
    GetBucketPolicy,
    GetBucketPolicyStatus,
    PutBucketPolicy,
    DeleteBucketPolicy,
    GetBucketOwnershipControls,
    PutBucketOwnershipControls,
    GetBucketPublicAccessBlock,
    PutBucketPublicAccessBlock,
    GetBucketVersioning,
    PutBucketVersioning,
    GetBucketObjectLockConfiguration,
    PutBucketObjectLockConfiguration,
    GetBucketCORS,
    PutBucketCORS,
    GetLifecycleConfiguration,
    PutLifecycleConfiguration,
    GetBucketTagging,
    PutBucketTagging,
    GetEncryptionConfiguration,
    PutEncryptionConfiguration,

    // The remaining actions apply to objects.
    GetObject,
    GetObjectVersion,
    GetObjectAttributes,
    GetObjectVersionAttributes,
    PutObject,
    DeleteObject,
    DeleteObjectVersion,
    ListMultipartUploadParts,
    AbortMultipartUpload,
    GetObjectAcl,
    GetObjectVersionAcl,
    PutObjectAcl,
    PutObjectVersionAcl,
    GetObjectTagging,
    GetObjectVersionTagging,
    PutObjectTagging,
    PutObjectVersionTagging,
    DeleteObjectTagging,
    DeleteObjectVersionTagging,
    GetObjectRetention,
    PutObjectRetention,
    GetObjectLegalHold,
    PutObjectLegalHold,
    BypassGovernanceRetention,
}

internal static class S3Actions
{
    private static readonly HashSet<S3Action> Reads =
    [
        ListAllMyBuckets, ListBucket, ListBucketVersions,
        .. Enum.GetValues<S3Action>().Where(static action => $"{action}".StartsWith("Get", StringComparison.Ordinal)),
    ];

    public static bool NeedsBucket(this S3Action action) => action > CreateBucket;

    public static bool ConcernsObject(this S3Action action) => action >= GetObject;

    /// <summary>Whether a read-only key may perform the action. Only writers may list incomplete uploads.</summary>
    public static bool OnlyReads(this S3Action action) => Reads.Contains(action);

    /// <summary>Returns the action that the same request needs if it has a <c>versionId</c>.</summary>
    public static S3Action ForVersion(this S3Action action) => action switch
    {
        ListBucket => ListBucketVersions,
        GetObject => GetObjectVersion,
        GetObjectAttributes => GetObjectVersionAttributes,
        DeleteObject => DeleteObjectVersion,
        GetObjectAcl => GetObjectVersionAcl,
        PutObjectAcl => PutObjectVersionAcl,
        GetObjectTagging => GetObjectVersionTagging,
        PutObjectTagging => PutObjectVersionTagging,
        DeleteObjectTagging => DeleteObjectVersionTagging,
        _ => action,
    };

    /// <summary>Returns the bucket ACL permission that allows the action. No ACL lets a non-owner delete a version.</summary>
    public static Permission? BucketPermission(this S3Action action) => action switch
    {
        ListBucket or ListBucketVersions or ListBucketMultipartUploads => Permission.Read,
        PutObject or DeleteObject or ListMultipartUploadParts or AbortMultipartUpload => Permission.Write,
        GetBucketAcl => Permission.ReadAcp,
        PutBucketAcl => Permission.WriteAcp,
        _ => null,
    };

    /// <summary>Returns the object ACL permission that allows the action.</summary>
    public static Permission? ObjectPermission(this S3Action action) => action switch
    {
        GetObject or GetObjectVersion => Permission.Read,
        GetObjectAcl or GetObjectVersionAcl => Permission.ReadAcp,
        PutObjectAcl or PutObjectVersionAcl => Permission.WriteAcp,
        _ => null,
    };
}
