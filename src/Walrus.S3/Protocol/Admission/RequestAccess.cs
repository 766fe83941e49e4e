using System.Collections.Immutable;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Admission;

/// <summary>The kind of input, besides its action and key, that affects a request's access checks.</summary>
internal enum RequestKind
{
    Plain,
    Attributes,

    /// <summary>The request's headers configure a new object.</summary>
    Store,
    Copy,

    /// <summary>The request adds to or completes a multipart upload.</summary>
    Part,
    PartCopy,

    // The remaining kinds are authorized based on the request body.
    Tags,
    Retention,
    LegalHold,
    Deletes,
}

/// <summary>
/// Checks all actions that a request implies against <see cref="AccessRules"/>, once and before any transaction. Operations receive the
/// result as a <see cref="Permit"/> and make no checks of their own.
/// </summary>
/// <remarks>
/// Endpoints that check their own rights tend to forget the actions that a header implies. A check inside the write transaction would let a
/// stranger hold up every bucket, because the stranger chooses what a policy must match. So a transaction only compares: if the object's
/// ACL, tags or hold decided the answer and have changed since, the request gets 503.
/// </remarks>
internal sealed class RequestAccess(CatalogDatabase catalog, RequestBudget budget)
{
    private const string CustomerAlgorithm = $"{EncryptionHeaders.Own}-customer-algorithm";

    // The maximum number of access checks for a request. An upload with all optional headers, or a read of all object details, needs this
    // many.
    private const int MostQuestions = 5;

    /// <summary>
    /// Builds an access check that can be repeated during a long-running request. It captures every value that a policy condition could
    /// test, because the policy may gain new conditions while the request runs.
    /// </summary>
    public static AccessRequest AskForLater(S3Request request)
    {
        AccessRequest question = Ask(request);
        return question with { Context = question.Context with { Values = ReadValues(request) } };
    }

    /// <summary>Checks access again during a long-running request. Returns the reason if access is denied, or null.</summary>
    public async ValueTask<string?> FindRefusalAsync(S3Request request, AccessRequest question)
    {
        await PayAsync(request, question);
        return AccessRules.FindRefusal(question);
    }

    public async Task DecideAsync(S3Request request, S3Action action, RequestKind kind)
    {
        AccessRequest question = Ask(request).For(action);
        if (kind >= RequestKind.Tags)
            await ReadDocumentAsync(request, question, kind);
        if (kind == RequestKind.Deletes)
        {
            request.Deletions = await DecideDeletesAsync(request, question);
            return;
        }

        if (kind is RequestKind.Copy or RequestKind.PartCopy)
            request.Source = await DecideSourceAsync(request, question, kind);
        question = Complete(request, question, kind);
        await PayAsync(request, question);
        IEnumerable<AccessRequest> implied = kind switch
        {
            RequestKind.Store or RequestKind.Copy => DescribeNewObjectAccess(request, question),
            RequestKind.Attributes => [question.For(S3Action.GetObjectAttributes) with { Purpose = Purpose.GrantsNothing }],
            _ => [],
        };
        request.Permit = Permit.Require(question, implied, FindOptionalActions(request, question));
        if (action == S3Action.CreateBucket && request.Caller.HasPolicy)
            RequireKeyPolicy(DescribeNewBucketAccess(request).Select(question.For));
    }

    /// <summary>
    /// Checks that the access key may set a new bucket's tags and ownership. Throws only if the key's policy has an explicit Deny.
    /// </summary>
    public static void RefuseDeniedSettings(S3Request request, Bucket created)
    {
        AccessRequest question = Ask(request) with { Purpose = Purpose.GrantsNothing };
        if (created.Settings.Tags is [_, ..])
            RequireKeyPolicy([question with { Action = S3Action.PutBucketTagging }]);
        if (request.Header("x-amz-object-ownership") is { Length: > 0 })
            RequireKeyPolicy([question with { Action = S3Action.PutBucketOwnershipControls }]);
    }

    /// <summary>
    /// Returns the request's bucket, or throws if it does not exist. If the access key's policy also denies the request, the error is
    /// "access denied" instead of "no such bucket", as in MinIO.
    /// </summary>
    public static Bucket RequireBucket(S3Request request, S3Action action)
    {
        if (request.Found.Bucket is null)
            RequireKeyPolicy([Ask(request).For(action)]);
        return request.Bucket;
    }

    /// <summary>
    /// Builds the access check for the request's own bucket, key and version. Headers and parameters matter only to policies.
    /// </summary>
    private static AccessRequest Ask(S3Request request)
    {
        AccessContext context = new() { Now = request.Now, Source = request.From, IgnoresPublicAcls = request.IgnoresPublicAcls };
        bool hasPolicy = request.Found.Bucket?.Settings.Policy is not null || request.Caller.HasPolicy;
        if (hasPolicy || request.Header(S3Request.CopySourceHeader) is not null)
            context = context with { Values = ReadValues(request) };
        AccessRequest question = new(request.Caller, default, request.Found.Bucket)
        {
            Context = context,
            MissingBucket = request.BucketName is ['_', ..] ? "" : request.BucketName,
            MinioAction = FindMinioAction(request),
        };
        return question.About(request.Key, request.Version, request.Found.Object?.LiveAttributes);
    }

    private static string? FindMinioAction(S3Request request) => (request.Key, request.Http.Request.Method) switch
    {
        ("", "HEAD") => KeyPolicy.HeadBucket,
        ("", "DELETE") when request.Query.ContainsKey("cors") => KeyPolicy.DeleteCors,
        ("", "GET") when request.Query.ContainsKey(S3Request.EventsParameter) =>
            request.BucketName is "" ? KeyPolicy.ListenToAll : KeyPolicy.ListenToBucket,
        _ => null,
    };

    private static void RequireKeyPolicy(IEnumerable<AccessRequest> questions)
    {
        if (questions.Select(AccessRules.FindKeyPolicyRefusal).FirstOrDefault(static refusal => refusal is not null) is { } reason)
            throw S3Exception.AccessDenied(reason);
    }

    /// <summary>
    /// Returns the extra actions implied by a CreateBucket request's headers. Only the access key's policy can deny these actions.
    /// </summary>
    private static IEnumerable<S3Action> DescribeNewBucketAccess(S3Request request)
    {
        string owner = request.Caller.Key!.User;
        if (AclDocument.FromHeaders(request, owner, owner)?.IsOnlyFor(owner) == false)
            yield return S3Action.PutBucketAcl;
        if (bool.TryParse(request.Header("x-amz-bucket-object-lock-enabled"), out bool locks) && locks)
        {
            yield return S3Action.PutBucketObjectLockConfiguration;
            yield return S3Action.PutBucketVersioning;
        }
    }

    private static ImmutableDictionary<string, string> ReadValues(S3Request request)
    {
        (string Key, string? Value)[] values =
        [
            .. PolicyCondition.Headers.Select(known => (known.Key, request.Header(known.Value))),
            ("s3:prefix", OfListing("prefix") ?? (IsListing(request) || request is { Key: "", Http.Request.Method: "HEAD" } ? "" : null)),
            ("s3:delimiter", OfListing("delimiter")),
            ("s3:max-keys", OfListing("max-keys")),
        ];
        return values.Where(static pair => pair.Value is not null)
            .ToImmutableDictionary(static pair => pair.Key, static pair => pair.Value!);

        // Pass these parameters to policy conditions only if the request is a listing. Other operations ignore the parameters, so a client
        // could add them just to satisfy a condition.
        string? OfListing(string name) => request.Parameter(name) is { } value && IsListing(request) ? value : null;
    }

    private static bool IsListing(S3Request request) => request is { Key: "", Http.Request.Method: "GET" }
        && request.Query.Keys.Where(S3Request.Subresources.Contains)
            .All(static name => name is "versions" or "uploads" or S3Request.EventsParameter);

    /// <summary>Adds the object settings from the request to the access check.</summary>
    private static AccessRequest Complete(S3Request request, AccessRequest question, RequestKind kind)
    {
        AccessContext context = question.Context;
        if (request.Source is { } source)
            context = context.With($"s3:{S3Request.CopySourceHeader}", source.Name.Path);
        if (kind is RequestKind.Store or RequestKind.Copy)
        {
            (Retention? retention, bool? hold) = LockDocument.FromHeaders(request, request.Now);
            bool copiesTags = kind == RequestKind.Copy && !request.Replaces(S3Request.TaggingDirective);
            context = context with { Tags = copiesTags ? request.Source!.Tags : request.Tags, Retention = retention, LegalHold = hold };
        }

        context = kind switch
        {
            RequestKind.Tags => context with { Tags = TagDocument.Read(request.Document, TagDocument.MaxOnObject) },
            RequestKind.Retention => context with { Retention = LockDocument.ReadRetention(request.Document, request.Now) },
            RequestKind.LegalHold => context with { LegalHold = LockDocument.ReadHold(request.Document) },
            _ => context,
        };
        Purpose purpose = kind is RequestKind.Part or RequestKind.PartCopy ? Purpose.ContinuesUpload : Purpose.Direct;
        return question with { Context = context, Purpose = purpose };
    }

    /// <summary>
    /// Builds the access checks for an upload's headers. Each header requires the same action as setting that value separately.
    /// </summary>
    private static IEnumerable<AccessRequest> DescribeNewObjectAccess(S3Request request, AccessRequest store)
    {
        AccessRequest setUp = store with { Object = null, Purpose = Purpose.SetsUpObject };
        string owner = request.Bucket.Owner, writer = request.Caller.UserIn(request.Bucket) ?? owner;
        if (AclDocument.FromHeaders(request, writer, owner) is { } acl)
        {
            bool grantsNothing = acl.All(grant => grant.User == writer || grant.User == owner);
            yield return setUp with { Action = S3Action.PutObjectAcl, Purpose = grantsNothing ? Purpose.GrantsNothing : setUp.Purpose };
        }

        if (store.Context.Tags is not null)
            yield return setUp with { Action = S3Action.PutObjectTagging };
        if (store.Context.Retention is not null)
            yield return setUp with { Action = S3Action.PutObjectRetention };
        if (store.Context.LegalHold == true)
            yield return setUp with { Action = S3Action.PutObjectLegalHold };
    }

    /// <summary>
    /// Returns the optional actions, whose denial does not fail the request. For example, permission to read an object does not include its
    /// tags and locks.
    /// </summary>
    private static IEnumerable<S3Action> FindOptionalActions(S3Request request, AccessRequest question)
    {
        if (question.Action is S3Action.GetObject or S3Action.GetObjectVersion)
            return [S3Action.GetObjectTagging, S3Action.GetObjectRetention, S3Action.GetObjectLegalHold];
        if (question is { Action: S3Action.CreateBucket, Bucket: not null })
            return [S3Action.PutBucketAcl];

        bool bypasses = bool.TryParse(request.Header("x-amz-bypass-governance-retention"), out bool asks) && asks;
        return bypasses && question.Action.ConcernsObject() ? [S3Action.BypassGovernanceRetention] : [];
    }

    private async Task ReadDocumentAsync(S3Request request, AccessRequest question, RequestKind kind)
    {
        if (AccessRules.FindEarlyRefusal(question) is { } refusal)
            throw S3Exception.AccessDenied(refusal);
        await budget.ReadDocumentAsync(request, kind == RequestKind.Deletes ? RequestBudget.MaxListBytes : RequestBudget.MaxSettingBytes);
    }

    private ValueTask PayAsync(S3Request request, AccessRequest question) =>
        budget.PayAsync(request, MostQuestions * AccessRules.StepsFor(question));

    /// <summary>Authorizes the copy source like a read, with its own bucket, version and key.</summary>
    private async Task<CopySource> DecideSourceAsync(S3Request request, AccessRequest copy, RequestKind kind)
    {
        (CopyName name, Bucket bucket, StoredObject? found) = await FindSourceAsync(request);
        request.RequireExpectedOwner("x-amz-source-expected-bucket-owner", bucket);
        AccessContext context = copy.Context with
        {
            Values = copy.Context.Values.RemoveRange(copy.Context.Values.Keys.Where(static key => key is ['s', '3', ..])),
        };
        context = context.With($"s3:{S3Request.CopySourceHeader}", name.Path)
            .With($"s3:{CustomerAlgorithm}", request.Header($"{EncryptionHeaders.OfSource}-customer-algorithm"));
        AccessRequest read = (copy with { Bucket = bucket, Context = context })
            .About(name.Key, name.Version, found?.LiveAttributes).For(S3Action.GetObject);
        await PayAsync(request, read);
        Permit.Require(read, implied: [], optional: []);

        // Tags that the caller cannot read are normally left out of the copy. A denial in the access key's own policy must fail the copy
        // instead, so that policy is checked separately.
        AccessRequest tagRead = read.For(S3Action.GetObjectTagging);
        Tag[]? tags = AccessRules.Allows(tagRead with { Caller = tagRead.Caller.WithoutPolicy() }) ? found?.Summary.Attributes.Tags : null;
        if (tags is not null && kind == RequestKind.Copy && !request.Replaces(S3Request.TaggingDirective))
            RequireKeyPolicy([tagRead with { Purpose = Purpose.GrantsNothing }]);
        return new CopySource(name, bucket, found, tags);
    }

    private async Task<(CopyName, Bucket, StoredObject?)> FindSourceAsync(S3Request request)
    {
        CopyName[] names = CopyName.Read(request);
        Bucket bucket = await catalog.QueryAsync(db => db.GetBucketAsync(names[0].Bucket));
        foreach (CopyName name in names)
        {
            if (await catalog.QueryAsync(db => db.FindVersionAsync(bucket, name.Key, name.Version)) is { } found)
                return (name, bucket, found);
        }

        return (names[0], bucket, null);
    }

    /// <summary>Authorizes each entry as a separate request, with its own version and ETag.</summary>
    private async Task<Deletions> DecideDeletesAsync(S3Request request, AccessRequest all)
    {
        Deletions list = DeleteDocument.Read(request.Document);
        Deletion[] entries = list.Entries;
        StoredObject?[] found = new StoredObject?[entries.Length];
        long steps = 2 * entries.Sum(entry => AccessRules.StepsFor(AskAbout(entry, found: null)));
        await budget.PayAsync(request, steps + (request.Caller.Key is null ? entries.Length * RequestBudget.StepsPerRow : 0));
        if (AccessRules.DependsOnObject(all))
            await catalog.ReadAsync(FindAllAsync);
        return list with { Entries = [.. entries.Zip(found, Decide)] };

        AccessRequest AskAbout(Deletion entry, StoredObject? found) =>
            (all with { Context = all.Context.With("s3:if-match", entry.ETag) })
                .About(entry.Key, entry.Version, found?.LiveAttributes).For(S3Action.DeleteObject);

        async Task<bool> FindAllAsync(SqlSession db)
        {
            foreach ((int index, Deletion entry) in entries.Index().Where(static entry => entry.Item.Refusal is null))
                found[index] = await db.FindVersionAsync(request.Bucket, entry.Key, entry.Version);
            return true;
        }

        Deletion Decide(Deletion entry, StoredObject? version)
        {
            AccessRequest question = AskAbout(entry, version);
            return AccessRules.FindRefusal(question) is { } reason
                ? entry with { Refusal = S3Exception.AccessDenied(reason) }
                : entry with { Permit = Permit.Of(question, FindOptionalActions(request, question)) };
        }
    }
}
