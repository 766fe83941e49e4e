using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>Something that a caller may or may not do. Every route names one. Where Amazon has the action, this is its name.</summary>
internal enum S3Action
{
    ListAllMyBuckets,
    CreateBucket,
    ConfigureBucket,
    DeleteBucket,
    GetBucketSetting,
    ListBucket,
    ListBucketMultipartUploads,
    GetObject,
    PutObject,
    DeleteObject,
    ListMultipartUploadParts,
    AbortMultipartUpload,

    /// <summary>Manage keys, snapshots and backups.</summary>
    Administer,
}

/// <summary>The sender of a request; without a key it is anonymous.</summary>
internal sealed record Caller(S3KeyBody? Key)
{
    public static readonly Caller Anonymous = new(Key: null);

    /// <summary>A key reaches the buckets of its user, or one of them. The root key reaches all.</summary>
    public bool Reaches(Bucket bucket) =>
        Key is { } key && (key.IsRoot || (key.User == bucket.Owner && (key.Bucket ?? bucket.Name) == bucket.Name));
}

/// <summary>Decides who may do what. Everything that no rule allows is refused.</summary>
internal static class AccessRules
{
    /// <param name="caller">The sender.</param>
    /// <param name="action">The action of the request.</param>
    /// <param name="bucket">The bucket that the request names, if it exists.</param>
    public static void Authorize(Caller caller, S3Action action, Bucket? bucket)
    {
        if (FindRefusal(caller, action, bucket) is { } refusal)
            throw S3Exception.AccessDenied(refusal);
    }

    public static bool NeedsBucket(this S3Action action) =>
        action is not (S3Action.ListAllMyBuckets or S3Action.CreateBucket or S3Action.Administer);

    private static string? FindRefusal(Caller caller, S3Action action, Bucket? bucket)
    {
        bool reads = action is S3Action.GetObject or S3Action.ListBucket or S3Action.GetBucketSetting;
        if (reads && bucket is { IsPublic: true })
            return null;
        if (caller.Key is not { } key)
            return "The request is not signed. 'walrus s3 env' prints a key.";
        if (key.IsRoot || action == S3Action.ListAllMyBuckets)
            return null;
        if (action == S3Action.Administer)
            return "Only the root key may do this.";

        bool reaches = bucket is not null && caller.Reaches(bucket);
        if (!reaches && action.NeedsBucket())
            return $"The key {key.AccessKey} has no access to the bucket '{bucket?.Name}'.";
        if (key.ReadOnly && !reads)
            return $"The key {key.AccessKey} may only read.";

        // Many tools create their bucket before each run. That is harmless if it exists.
        bool changesBuckets = action is S3Action.DeleteBucket or S3Action.ConfigureBucket || (action == S3Action.CreateBucket && !reaches);
        return changesBuckets && key.Bucket is not null
            ? $"The key {key.AccessKey} is limited to the objects of '{key.Bucket}'. It cannot create, delete or reconfigure a bucket."
            : null;
    }
}
