using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.Client.Text;
using static Walrus.S3.Access.PolicyDocument;

namespace Walrus.S3.Access;

/// <summary>
/// The policy of an access key or a session. It can only restrict what the key's user may do. Where MinIO reads a policy differently from
/// Amazon, this class follows MinIO, so that applications can keep their policy files.
/// </summary>
internal sealed class KeyPolicy
{
    /// <summary>
    /// Actions that exist only in MinIO. This server maps them to more general actions; see <see cref="AccessRequest.MinioAction"/>.
    /// </summary>
    public const string HeadBucket = "HeadBucket", DeleteCors = "DeleteBucketCors", ListenToBucket = "ListenBucketNotification",
        ListenToAll = "ListenNotification";

    private static readonly ConditionalWeakTable<string, KeyPolicy> Parsed = [];

    private static readonly string[] OtherServices = ["admin", "kms", "sts", "iam", "s3tables", "s3vectors", "s3express"];

    private static readonly string[] MinioActions = [HeadBucket, DeleteCors, ListenToBucket, ListenToAll];

    private static readonly string[] UnimplementedActions =
    [
        "ForceDeleteBucket", "ResetBucketReplicationState", "PutObjectFanOut", "GetBucketQOS", "PutBucketQOS",
        "GetInventoryConfiguration", "PutInventoryConfiguration",
    ];

    private readonly Statement[] _statements;
    private readonly PolicyCost _cost;

    private sealed record Statement(
        Effect Effect, Selector<PolicyPattern> Actions, Selector<PolicyPattern> Resources, PolicyCondition[] Conditions)
    {
        public bool HasPrincipal { get; init; }

        /// <summary>
        /// The actions that the statement applies to. Under MinIO's rules, one action can imply another, so implied actions are included.
        /// </summary>
        public HashSet<S3Action> Covered { get; } =
        [
            .. from action in Enum.GetValues<S3Action>()
               let standIn = StandInFor(action, grants: Effect == Effect.Allow && !Actions.IsNegated)
               where Actions.Matches(pattern => Names($"{action}")(pattern) || Names($"{standIn}")(pattern))
               select action,
        ];

        public bool Covers(AccessRequest request) => request.MinioAction is { } name
            ? Actions.Matches(pattern => Names(name)(pattern) || Names($"{request.Action}")(pattern))
            : Covered.Contains(request.Action);
    }

    /// <exception cref="S3Exception">The policy is not valid.</exception>
    public KeyPolicy(string text)
    {
        _statements = ReadStatements(text, StringComparer.OrdinalIgnoreCase, ReadStatement);
        PolicyCondition[] conditions = [.. _statements.SelectMany(static statement => statement.Conditions)];
        _cost = new PolicyCost(text, _statements.SelectMany(static statement => statement.Resources.Values), conditions);
        TestsExistingTags = conditions.Any(static condition => condition.TestsExistingTag);
    }

    public bool TestsExistingTags { get; }

    public bool IsOfSession { get; private init; }

    /// <summary>Describes the parts of the policy that have no effect.</summary>
    public IEnumerable<string> Warnings =>
        from numbered in _statements.Index()
        from reason in FindIdleParts(numbered.Item)
        select $"Statement {numbered.Index + 1} {reason.Visible()}.";

    /// <summary>Returns the policies of the caller's key and session. Each of them must allow a request.</summary>
    public static KeyPolicy[] Of(Caller caller)
    {
        KeyPolicy[] ofKey = caller.Key?.Policy is { } own ? [Parsed.GetValue(own, static text => new KeyPolicy(text))] : [];
        return caller.Session?.Policy is { } further
            ? [.. ofKey, Parsed.GetValue(further, static text => new KeyPolicy(text) { IsOfSession = true })]
            : ofKey;
    }

    /// <summary>Returns the effect for a request, or null if no statement applies. A denial takes precedence.</summary>
    public Effect? Evaluate(AccessRequest request)
    {
        // As in MinIO, policy variables use the access key's id as the user name. Most keys belong to the same user, so the real user name
        // would not tell them apart.
        string user = request.Caller.Key!.AccessKey, bucket = BucketPolicy.ArnPrefix + request.BucketName;

        // In MinIO, the resource "photos/*" also covers the bucket itself.
        string[] resources = request.Action.ConcernsObject() ? [$"{bucket}/{request.Key}"] : [bucket, $"{bucket}/"];
        Effect? effect = null;
        foreach (Statement statement in _statements)
        {
            bool applies = statement.Covers(request)
                && statement.Resources.Matches(pattern => resources.Any(resource => pattern.Matches(resource, user)))
                && statement.Conditions.All(condition => condition.Holds(request, user, statement.Effect));
            if (applies && statement.Effect == Effect.Deny)
                return Effect.Deny;
            if (applies)
                effect = Effect.Allow;
        }

        return effect;
    }

    /// <summary>Whether a Deny names <c>sts:AssumeRole</c>. As in MinIO, that action needs no Allow, and has no resource.</summary>
    public bool DeniesAssumeRole(AccessRequest request) => _statements.Any(statement =>
        statement is { Effect: Effect.Deny, Actions.IsNegated: false }
        && statement.Actions.Matches(static action =>
            IsOfOtherService(action.Text) && FileSystemName.MatchesSimpleExpression(action.Text, "sts:AssumeRole", ignoreCase: true))
        && statement.Conditions.All(condition => condition.Holds(request, request.Caller.Key!.AccessKey, Effect.Deny)));

    /// <summary>Returns the maximum number of steps that <see cref="Evaluate"/> takes for a request.</summary>
    public long StepsFor(AccessRequest request) => (request.Action.ConcernsObject() ? 1 : 2) * _cost.StepsFor(request);

    /// <summary>
    /// Returns a related action whose policy statements also apply to <c>action</c>, as in MinIO. For example, a statement on ListBucket
    /// also applies to ListBucketVersions. Returns <c>action</c> if there is none.
    /// </summary>
    private static S3Action StandInFor(S3Action action, bool grants) => action switch
    {
        S3Action.GetObject when grants => S3Action.GetObjectVersion,
        S3Action.GetObjectVersion => S3Action.GetObject,
        S3Action.GetObjectVersionAttributes => S3Action.GetObjectAttributes,
        S3Action.DeleteObjectVersion => S3Action.DeleteObject,
        S3Action.GetObjectVersionTagging => S3Action.GetObjectTagging,
        S3Action.PutObjectVersionTagging => S3Action.PutObjectTagging,
        S3Action.DeleteObjectVersionTagging => S3Action.DeleteObjectTagging,
        S3Action.ListBucketVersions => S3Action.ListBucket,
        S3Action.PutBucketAcl or S3Action.PutObjectAcl or S3Action.PutObjectVersionAcl => S3Action.PutBucketPolicy,
        S3Action.GetBucketAcl or S3Action.GetObjectAcl or S3Action.GetObjectVersionAcl or S3Action.GetBucketWebsite
            or S3Action.GetBucketLogging or S3Action.GetBucketRequestPayment or S3Action.GetAccelerateConfiguration =>
            S3Action.GetBucketPolicy,
        _ => action,
    };

    private static Statement ReadStatement(Dictionary<string, JsonElement> fields)
    {
        // Reject a Principal element that lists users. Ignoring it, as MinIO does, would grant more access than the policy's author
        // intended.
        bool hasPrincipal = fields.TryGetValue("Principal", out JsonElement principal);
        if (fields.ContainsKey("NotPrincipal") || (hasPrincipal && BucketPolicy.ReadUsers(principal).Any(static user => user != "*")))
            throw Malformed("A key's policy applies only to that key, so it cannot name users. Remove the Principal.");

        bool hasResource = fields.ContainsKey("Resource") || fields.ContainsKey("NotResource");
        Selector<PolicyPattern> resources = hasResource ? ReadPatterns(fields, "Resource", ReadResource) : new([], IsNegated: false);
        Statement statement = new(ReadEffect(fields), ReadPatterns(fields, "Action", ReadKeyAction), resources, ReadConditions(fields))
        {
            HasPrincipal = hasPrincipal,
        };
        return !hasResource && statement is { Effect: Effect.Deny, Covered.Count: > 0 }
            ? throw Malformed($"A Deny without a Resource would protect nothing. Add one, such as {BucketPolicy.ArnPrefix}*.")
            : statement;
    }

    private static PolicyPattern ReadKeyAction(string text) =>
        IsOfOtherService(text) ? new PolicyPattern(text) : ReadAction(text, [.. MinioActions, .. UnimplementedActions]);

    private static bool IsOfOtherService(string action) =>
        action.Split(':') is [string service, _] && OtherServices.Contains(service, StringComparer.OrdinalIgnoreCase);

    private static PolicyPattern ReadResource(string text) => text.Split(':', 6) switch
    {
        ["*"] or ["arn", "aws", "s3", "", "", [not '/', ..]] => new PolicyPattern(text),
        ["arn", _, string service, _, _, _] when OtherServices.Contains(service) => new PolicyPattern(text),
        _ => throw Malformed($"Invalid resource '{text}': expected one such as {BucketPolicy.ArnPrefix}photos/*."),
    };

    private static IEnumerable<string> FindIdleParts(Statement statement)
    {
        if (statement.HasPrincipal)
            yield return "has a Principal, which is ignored";

        string[] foreign = [.. statement.Actions.Values.Select(static pattern => pattern.Text).Where(IsOfOtherService)];
        if (foreign.Length > 0 && statement is { Effect: Effect.Allow, Actions.IsNegated: false })
            yield return $"grants nothing with {string.Join(", ", foreign)}, because a key with a policy can only use S3";
        if (statement.Covered.Count == 0 || statement.Resources.IsNegated)
            yield break;

        bool hasObjects = statement.Resources.Matches(static pattern => pattern.Text.AsSpan().ContainsAny('/', '*'));
        if (statement.Resources.Values is [])
            yield return "grants nothing, because it has no Resource";
        else if (!hasObjects && statement.Covered.All(S3Actions.ConcernsObject))
            yield return $"has no effect, because its actions apply to objects. Add {statement.Resources.Values[0].Text}/*";
        else if (!hasObjects && statement.Effect == Effect.Deny && statement.Covered.Any(S3Actions.ConcernsObject))
            yield return $"protects no object, because it names only the bucket. Add {statement.Resources.Values[0].Text}/*";
    }
}
