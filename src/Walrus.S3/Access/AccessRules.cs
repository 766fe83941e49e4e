using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>
/// Decides whether a request is allowed, without any I/O. First checks the limits and policies of the access key and its session, and then
/// the bucket policy's Deny statements. A request that passes these checks is allowed only if the caller owns the bucket, or if the bucket
/// policy or an ACL grants access.
/// </summary>
internal static class AccessRules
{
    private const string Unsigned = "The request is not signed. 'walrus s3 env' prints a key.";

    public static bool Allows(AccessRequest request) => FindRefusal(request) is null;

    /// <summary>Returns the reason why the request is denied, or null if it is allowed.</summary>
    public static string? FindRefusal(AccessRequest request)
    {
        (Caller caller, S3Action action, Bucket? bucket) = request;
        if ((FindKeyLimit(request) ?? FindKeyPolicyRefusal(request)) is { } limit)
            return limit;
        if (!action.NeedsBucket())
            return caller.Key is null ? Unsigned : null;

        // The bucket's owner can always change the policy, so that a bad policy cannot lock the owner out.
        bool isOwner = caller.Reaches(bucket!);
        bool repairs = isOwner && ConcernsPolicy(action);
        Effect? effect = BucketPolicy.Of(bucket!)?.Evaluate(request);
        if (effect == Effect.Deny && !repairs)
            return $"The policy of the bucket '{bucket!.Name}' denies s3:{action}.";

        bool isAllowed = isOwner
            ? effect == Effect.Allow || caller.Key!.Bucket is null || !LiftsLock(request)
            : !IsRestricted(bucket!) && (effect == Effect.Allow || IsOpenTo(request) || IsGranted(request));
        return isAllowed ? null : DescribeRefusal(request);
    }

    /// <summary>Returns the reason why the policy of the key or of its session denies the request, or null if neither does.</summary>
    public static string? FindKeyPolicyRefusal(AccessRequest request)
    {
        if (!request.Caller.HasPolicy)
            return null;

        // Two kinds of request skip the policy. ListBuckets skips it because SelectVisible filters the result later. Setting a private ACL
        // skips it, as in MinIO, because many clients send that ACL with every upload.
        if (request is { Action: S3Action.ListAllMyBuckets, MinioAction: null }
            or { Action: S3Action.PutObjectAcl, Purpose: Purpose.GrantsNothing })
            return null;

        // These requests need no Allow statement, but a Deny still rejects them:
        // - An action that gives nobody new access, such as setting an ACL that names only the writer.
        // - Listening for the events of all buckets, which is checked as ListAllMyBuckets. Access to each bucket is checked later.
        // - Setting tags during an upload, as in MinIO.
        bool needsNoAllow = request is { Purpose: Purpose.GrantsNothing } or { Action: S3Action.ListAllMyBuckets }
            or { Purpose: Purpose.SetsUpObject, Action: S3Action.PutObjectTagging };
        foreach (KeyPolicy policy in KeyPolicy.Of(request.Caller))
        {
            Effect? effect = policy.Evaluate(request);
            if (effect == Effect.Deny || (effect is null && !needsNoAllow))
                return DescribeKeyPolicyRefusal(request, policy, effect);
        }

        return null;
    }

    /// <summary>Returns the reason why the caller may not start a session, or null if it may.</summary>
    public static string? FindAssumeRoleRefusal(AccessRequest request) => request.Caller switch
    {
        { Key: null } => Unsigned,
        { Session: not null } => "A session cannot start another session. Call AssumeRole with an access key.",
        { Key: var key } when KeyPolicy.Of(request.Caller).Any(policy => policy.DeniesAssumeRole(request)) =>
            $"The policy of the key {key.AccessKey} denies sts:AssumeRole.",
        { Key: var key } => FindExpiry(key, request.Context.Now),
    };

    /// <summary>
    /// Selects the buckets that ListBuckets returns. As in MinIO, if the key's policy does not allow ListAllMyBuckets, the key still sees
    /// the buckets for which it has ListBucket or GetBucketLocation.
    /// </summary>
    /// <exception cref="S3Exception">The key's policy does not allow ListAllMyBuckets, and no bucket is visible.</exception>
    public static Bucket[] SelectVisible(AccessRequest request, IEnumerable<Bucket> buckets)
    {
        Bucket[] visible = [.. buckets.Where(request.Caller.Reaches)];
        AccessRequest ofTopFolder = request with { Context = request.Context.With("s3:prefix", "").With("s3:delimiter", "/") };
        foreach (KeyPolicy policy in KeyPolicy.Of(request.Caller).Where(policy => policy.Evaluate(request) != Effect.Allow))
        {
            visible = Array.FindAll(visible, one => May(policy, S3Action.ListBucket, one) || May(policy, S3Action.GetBucketLocation, one));
            if (visible is [])
                throw S3Exception.AccessDenied(DescribeKeyPolicyRefusal(request, policy, effect: null));
        }

        return visible;

        bool May(KeyPolicy policy, S3Action action, Bucket bucket) =>
            policy.Evaluate(ofTopFolder with { Action = action, Bucket = bucket }) == Effect.Allow;
    }

    /// <summary>Returns the maximum number of steps that it takes to evaluate the policies of the caller and of the bucket.</summary>
    public static long StepsFor(AccessRequest request) => KeyPolicy.Of(request.Caller).Sum(policy => policy.StepsFor(request))
        + (request.Bucket is { } bucket && BucketPolicy.Of(bucket) is { } policy ? policy.StepsFor(request) : 0);

    /// <summary>
    /// Whether the action is reserved for the owner and root, regardless of the policy. Other users could otherwise remove its denials.
    /// </summary>
    public static bool IsReservedForOwner(AccessRequest request) =>
        ConcernsPolicy(request.Action) && !request.Caller.Reaches(request.Bucket!);

    /// <summary>Returns a reason if the request is denied regardless of its body, so that the body need not be read.</summary>
    public static string? FindEarlyRefusal(AccessRequest request)
    {
        (Caller caller, S3Action action, Bucket bucket) = (request.Caller, request.Action, request.Bucket!);
        if (FindKeyLimit(request) is { } limit)
            return limit;

        BucketPolicy? policy = BucketPolicy.Of(bucket);
        bool isNamed = new[] { action, action.ForVersion() }.Any(one => policy?.CanAllow(one, caller.UserIn(bucket)) == true);
        return caller.Reaches(bucket) || (!IsRestricted(bucket) && (isNamed || IsGranted(request))) ? null : DescribeRefusal(request);
    }

    /// <summary>Whether a change to the object's owner, ACL, tags or legal hold could change the decision.</summary>
    public static bool DependsOnObject(AccessRequest request) => request.Bucket is { } bucket
        && (BucketPolicy.Of(bucket)?.TestsExistingTags == true || KeyPolicy.Of(request.Caller).Any(static own => own.TestsExistingTags)
            || (request.Action == S3Action.PutObjectLegalHold && request.Caller is { Key.Bucket: not null } or { Session: not null })
            || (!request.Caller.Reaches(bucket) && request.Action is not (S3Action.DeleteObject or S3Action.DeleteObjectVersion)));

    /// <summary>Whether the bucket's own settings allow public access.</summary>
    public static bool IsPublic(Bucket bucket) =>
        bucket.IsOpen || (bucket.Settings.Acl ?? []).Any(static grant => grant.IsPublic) || BucketPolicy.Of(bucket)?.IsPublic == true;

    private static bool ConcernsPolicy(S3Action action) =>
        action is S3Action.GetBucketPolicy or S3Action.PutBucketPolicy or S3Action.DeleteBucketPolicy;

    private static string DescribeRefusal(AccessRequest request) => request.Caller.Key is { } key
        ? $"The key {key.AccessKey} may not do s3:{request.Action} in the bucket '{request.Bucket!.Name}'."
        : Unsigned;

    private static string DescribeKeyPolicyRefusal(AccessRequest request, KeyPolicy policy, Effect? effect)
    {
        string verb = effect == Effect.Deny ? "denies" : "does not allow";
        string place = request.BucketName is "" ? "" : $" in the bucket '{request.BucketName}'";
        string holder = policy.IsOfSession ? "the session" : $"the key {request.Caller.Key!.AccessKey}";
        return $"The policy of {holder} {verb} s3:{request.Action}{place}.";
    }

    /// <summary>Checks the limits of the access key and of its session, which no ACL or policy can override.</summary>
    private static string? FindKeyLimit(AccessRequest request)
    {
        (Caller caller, S3Action action, Bucket? bucket) = request;
        if (caller.Key is not { IsRoot: false } key)
            return null;
        if (FindExpiry(key, request.Context.Now) is { } expiry)
            return expiry;
        if (action == S3Action.Administer)
            return "Only the root key may do this.";
        if (key.ReadOnly && !action.OnlyReads())
            return $"The key {key.AccessKey} may only read.";

        // Many tools create their bucket before each run. That is harmless if it exists.
        bool changesBucket = action == S3Action.CreateBucket
            ? bucket is null || !caller.Reaches(bucket)
            : !action.OnlyReads() && !action.ConcernsObject() && action != S3Action.ListBucketMultipartUploads;
        if (caller.Session is not null && (changesBucket || LiftsLock(request)))
            return changesBucket ? "A session cannot create, delete or reconfigure a bucket." : "A session cannot lift a lock.";
        return changesBucket && key.Bucket is not null
            ? $"The key {key.AccessKey} is limited to the objects of '{string.Join("', '", key.Buckets ?? [key.Bucket])}'. "
                + "It cannot create, delete or reconfigure a bucket."
            : null;
    }

    private static string? FindExpiry(S3KeyBody key, DateTimeOffset now) =>
        key.HasExpired(now) ? $"The key {key.AccessKey} expired at {HumanText.Time(key.Expires!.Value)}." : null;

    /// <summary>
    /// Returns whether the request lifts an object lock. A bucket-scoped key needs explicit permission for that in the bucket's policy,
    /// because a lock must protect objects even from the application that wrote them.
    /// </summary>
    private static bool LiftsLock(AccessRequest request) => request
        is { Action: S3Action.BypassGovernanceRetention }
        or { Action: S3Action.PutObjectLegalHold, Object.LegalHold: true, Context.LegalHold: false };

    /// <summary>
    /// Returns whether <c>RestrictPublicBuckets</c> is set and the policy is public. As on Amazon S3, this blocks all other users, even if
    /// the policy names them.
    /// </summary>
    private static bool IsRestricted(Bucket bucket) =>
        bucket.Settings.PublicAccess is { RestrictPublicBuckets: true } && BucketPolicy.Of(bucket)?.IsPublic == true;

    /// <summary>
    /// Returns whether a bucket that was created public allows the request. Anyone may list it and read its current objects that have no
    /// ACL.
    /// </summary>
    private static bool IsOpenTo(AccessRequest request) => request.Bucket!.IsOpen && request.Action switch
    {
        S3Action.ListBucket or S3Action.GetBucketLocation => true,
        S3Action.GetObject => request.Object?.Acl is null || !request.Bucket.HasAcls,
        _ => false,
    };

    private static bool IsGranted(AccessRequest request)
    {
        (Caller caller, S3Action action, Bucket bucket) = (request.Caller, request.Action, request.Bucket!);
        string? user = caller.UserIn(bucket);
        if (request.Purpose == Purpose.GrantsNothing)
            return true;
        if (!bucket.HasAcls)
            return false;

        // The caller owns the object that it uploads, so it may set the ACL and tags. It may not set a lock, which the bucket's owner would
        // have to pay for.
        if (request.Purpose == Purpose.SetsUpObject)
            return action is S3Action.PutObjectAcl or S3Action.PutObjectTagging && Gives(bucket.Settings.Acl, Permission.Write);
        if (action.BucketPermission() is { } onBucket)
            return Gives(bucket.Settings.Acl, onBucket);
        if (action.ObjectPermission() is not { } onObject || request.Object is not { } stored)
            return false;

        // The owner of an object can always read and change its ACL.
        bool ownsObject = user is not null && user == stored.Owner;
        bool ignoresPublic = bucket.IgnoresPublicAcls(request.Context.IgnoresPublicAcls);
        Grant[]? grants = ignoresPublic ? stored.Acl?.Where(static grant => !grant.IsPublic).ToArray() : stored.Acl;
        return (ownsObject && (stored.Acl is null || onObject != Permission.Read)) || Gives(grants, onObject);

        bool Gives(Grant[]? acl, Permission permission) => acl is not null && acl.Any(grant => grant.Gives(permission) && grant switch
        {
            { IsPublic: true } when bucket.Settings.PublicAccess is { IgnorePublicAcls: true } => false,
            { Grantee: Grantee.AllUsers } => true,
            { Grantee: Grantee.AuthenticatedUsers } => user is not null,
            _ => user is not null && grant.User == user,
        });
    }
}
