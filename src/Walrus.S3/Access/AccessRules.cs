using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>The sender of a request; without a key it is anonymous.</summary>
internal sealed record Caller(S3KeyBody? Key)
{
    public static readonly Caller Anonymous = new(Key: null);

    /// <summary>A key reaches the buckets of its user, or one of them. The root key reaches all.</summary>
    public bool Reaches(Bucket bucket) => Key is { IsRoot: true } || UserIn(bucket) == bucket.Owner;

    /// <summary>Outside its bucket, a key for one bucket can do no more than an anonymous caller.</summary>
    public string? UserIn(Bucket bucket) => Key is { } key && (key.Bucket ?? bucket.Name) == bucket.Name ? key.User : null;
}

/// <summary>A question for <see cref="AccessRules"/>. <c>Bucket</c> is the one that the request names, if it exists.</summary>
internal sealed record AccessRequest(Caller Caller, S3Action Action, Bucket? Bucket)
{
    /// <summary>The object's key; empty for an action on the bucket.</summary>
    public string Key { get; init; } = "";

    /// <summary>The attributes of the version that the action concerns, if it exists.</summary>
    public ObjectAttributes? Object { get; init; }

    /// <summary>It adds to a multipart upload, whose creation has met the conditions on the new object.</summary>
    public bool ContinuesUpload { get; init; }

    /// <summary>The request's values of a condition key, whose name is in lower case. Null if it has none.</summary>
    public Func<string, string[]?> Context { get; init; } = static _ => null;
}

/// <summary>
/// Decides who may do what. First come the limits of the key, then a policy's denials. After that, it is enough to own the bucket, or
/// to be allowed by its policy or by an ACL. Everything else is refused.
/// </summary>
internal static class AccessRules
{
    private const string Unsigned = "The request is not signed. 'walrus s3 env' prints a key.";

    public static void Authorize(AccessRequest request)
    {
        if (FindRefusal(request) is { } refusal)
            throw S3Exception.AccessDenied(refusal);
    }

    public static bool Allows(AccessRequest request) => FindRefusal(request) is null;

    /// <summary>Whether the bucket's own settings let strangers in.</summary>
    public static bool IsPublic(Bucket bucket) =>
        bucket.IsOpen || (bucket.Settings.Acl ?? []).Any(static grant => grant.IsPublic) || BucketPolicy.Of(bucket)?.IsPublic == true;

    private static string? FindRefusal(AccessRequest request)
    {
        (Caller caller, S3Action action, Bucket? bucket) = request;
        if (FindKeyLimit(caller, action, bucket) is { } limit)
            return limit;
        if (!action.NeedsBucket())
            return caller.Key is null ? Unsigned : null;

        // The owner can always repair a policy.
        bool isOwner = caller.Reaches(bucket!);
        bool repairs = isOwner && action is S3Action.GetBucketPolicy or S3Action.PutBucketPolicy or S3Action.DeleteBucketPolicy;
        Effect? effect = BucketPolicy.Of(bucket!)?.Evaluate(request);
        if (effect == Effect.Deny && !repairs)
            return $"The policy of the bucket '{bucket!.Name}' denies s3:{action}.";
        if (effect == Effect.Allow || (isOwner && !NeedsGrant(caller, action)) || IsOpenTo(request) || IsGranted(request))
            return null;
        return caller.Key is { } key ? $"The key {key.AccessKey} may not do s3:{action} in the bucket '{bucket!.Name}'." : Unsigned;
    }

    /// <summary>No ACL or policy lifts these.</summary>
    private static string? FindKeyLimit(Caller caller, S3Action action, Bucket? bucket)
    {
        if (caller.Key is not { IsRoot: false } key)
            return null;
        if (action == S3Action.Administer)
            return "Only the root key may do this.";
        if (key.ReadOnly && !action.OnlyReads())
            return $"The key {key.AccessKey} may only read.";

        // Many tools create their bucket before each run. That is harmless if it exists.
        bool changesBucket = action == S3Action.CreateBucket
            ? bucket is null || !caller.Reaches(bucket)
            : !action.OnlyReads() && !action.ConcernsObject() && action != S3Action.ListBucketMultipartUploads;
        return changesBucket && key.Bucket is not null
            ? $"The key {key.AccessKey} is limited to the objects of '{key.Bucket}'. It cannot create, delete or reconfigure a bucket."
            : null;
    }

    /// <summary>A lock is meant to hold against the application that writes to the bucket.</summary>
    private static bool NeedsGrant(Caller caller, S3Action action) =>
        action == S3Action.BypassGovernanceRetention && caller.Key?.Bucket is not null;

    /// <summary>Everyone may read a bucket that was created public, except for old versions and objects with an ACL of their own.</summary>
    private static bool IsOpenTo(AccessRequest request) => request.Bucket!.IsOpen && request.Action.OnlyReads()
        && !request.Action.ConcernsVersions() && (request.Object?.Acl is null || !request.Bucket.HasAcls);

    private static bool IsGranted(AccessRequest request)
    {
        (Caller caller, S3Action action, Bucket bucket) = (request.Caller, request.Action, request.Bucket!);
        string? user = caller.UserIn(bucket);
        if (!bucket.HasAcls)
            return false;
        if (action.BucketPermission() is { } onBucket)
            return Gives(bucket.Settings.Acl, onBucket);
        if (action.ObjectPermission() is not { } onObject || request.Object is not { } stored)
            return false;

        // The owner of an object can always read and repair its ACL.
        bool ownsObject = user is not null && user == stored.Owner;
        return (ownsObject && (stored.Acl is null || onObject != Permission.Read)) || Gives(stored.Acl, onObject);

        bool Gives(Grant[]? acl, Permission permission) => acl is not null && acl.Any(grant => grant.Gives(permission) && grant switch
        {
            { IsPublic: true } when bucket.Settings.PublicAccess is { IgnorePublicAcls: true } => false,
            { Grantee: Grantee.AllUsers } => true,
            { Grantee: Grantee.AuthenticatedUsers } => user is not null,
            _ => user is not null && grant.User == user,
        });
    }
}
