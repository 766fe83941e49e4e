using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.S3.Model;
using static Walrus.S3.Access.PolicyDocument;

namespace Walrus.S3.Access;

/// <summary>The policy of a bucket. It can grant access to other users, and deny access to any user.</summary>
internal sealed class BucketPolicy
{
    public const string ArnPrefix = "arn:aws:s3:::";

    private static readonly ConditionalWeakTable<string, BucketPolicy> Parsed = [];

    private readonly string _bucketArn;
    private readonly Statement[] _statements;
    private readonly PolicyCost _cost;

    private sealed record Statement(
        Effect Effect, Selector<string> Users, Selector<PolicyPattern> Actions, Selector<PolicyPattern> Resources,
        PolicyCondition[] Conditions)
    {
        private readonly HashSet<S3Action> _actions = [.. Enum.GetValues<S3Action>().Where(action => Actions.Matches(Names($"{action}")))];

        public bool IsPublic => Effect == Effect.Allow && IsForAll && !Conditions.Any(static condition => condition.LimitsCallers);

        public bool IsForAll => Users.Values.Contains("*");

        public bool Covers(S3Action action, string? user) =>
            _actions.Contains(action) && Users.Matches(principal => principal == "*" || principal == user);
    }

    /// <exception cref="S3Exception">The policy is not valid for this bucket.</exception>
    public BucketPolicy(string text, string bucket)
    {
        _bucketArn = ArnPrefix + bucket;
        _statements = ReadStatements(text, StringComparer.Ordinal, ReadStatement);
        PolicyCondition[] conditions = [.. _statements.SelectMany(static statement => statement.Conditions)];
        _cost = new PolicyCost(text, _statements.SelectMany(static statement => statement.Resources.Values), conditions);
        IsPublic = _statements.Any(static statement => statement.IsPublic);
        TestsExistingTags = conditions.Any(static condition => condition.TestsExistingTag);
    }

    public bool IsPublic { get; }

    public bool TestsExistingTags { get; }

    public static BucketPolicy? Of(Bucket bucket)
    {
        if (bucket.Settings.Policy is not { } text)
            return null;
        return Parsed.TryGetValue(text, out BucketPolicy? known) ? known : Parsed.GetValue(text, _ => new BucketPolicy(text, bucket.Name));
    }

    /// <summary>Returns the policy that clients see for a bucket, or null if it has none.</summary>
    public static string? TextOf(Bucket bucket) => bucket.Settings.Policy ?? (bucket.Settings.IsOpen ? OfOpenBucket(bucket.Name) : null);

    /// <summary>
    /// Builds the policy that describes a bucket that was created public, in the form that <c>mc anonymous</c> recognizes.
    /// </summary>
    private static string OfOpenBucket(string bucket) => $$"""
        {"Version":"2012-10-17","Statement":[
        {"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetBucketLocation","s3:ListBucket"],
        "Resource":["{{ArnPrefix}}{{bucket}}"]},
        {"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetObject"],"Resource":["{{ArnPrefix}}{{bucket}}/*"]}]}
        """;

    /// <summary>Returns the effect for a request, or null if no statement applies. A denial takes precedence.</summary>
    public Effect? Evaluate(AccessRequest request)
    {
        Bucket bucket = request.Bucket!;
        string resource = request.Action.ConcernsObject() ? $"{_bucketArn}/{request.Key}" : _bucketArn;
        string? user = request.Caller.UserIn(bucket);
        bool readsPrivateObject = request.Action.ConcernsObject() && request.Action.OnlyReads() && bucket.KeepsPrivate(request.Object);
        Effect? effect = null;
        foreach (Statement statement in _statements)
        {
            bool applies = statement.Covers(request.Action, user)
                && statement.Resources.Matches(pattern => pattern.Matches(resource, user))
                && statement.Conditions.All(condition => condition.Holds(request, user, statement.Effect));
            if (applies && statement.Effect == Effect.Deny)
                return Effect.Deny;
            if (applies && !(statement.IsForAll && readsPrivateObject))
                effect = Effect.Allow;
        }

        return effect;
    }

    /// <summary>Returns the maximum number of steps that <see cref="Evaluate"/> takes for a request.</summary>
    public long StepsFor(AccessRequest request) => _cost.StepsFor(request);

    /// <summary>Whether any statement allows this user the action, ignoring resources and conditions.</summary>
    public bool CanAllow(S3Action action, string? user) =>
        _statements.Any(statement => statement.Effect == Effect.Allow && statement.Covers(action, user));

    /// <summary>Finds the parts of statements that can never match. Returns the statement's effect and the reason for each.</summary>
    public IEnumerable<(Effect Effect, string Reason)> FindDeadParts(IReadOnlySet<string> knownUsers) =>
        from numbered in _statements.Index()
        from reason in FindDeadParts(numbered.Item, knownUsers)
        select (numbered.Item.Effect, $"Statement {numbered.Index + 1} {reason}.");

    public static string[] ReadUsers(JsonElement json) => json.ValueKind == JsonValueKind.String && json.GetString() == "*"
        ? ["*"]
        : [.. Fields(json, "A Principal other than \"*\"", "AWS", "CanonicalUser").SelectMany(kind => Texts(kind.Value, kind.Key))
            .Select(UserOf)];

    private Statement ReadStatement(Dictionary<string, JsonElement> fields)
    {
        Effect effect = ReadEffect(fields);
        Selector<string> users = ReadSelector(fields, "Principal", ReadUsers);
        if (users.IsNegated && effect == Effect.Allow)
            throw Malformed("NotPrincipal works only with the Effect Deny.");

        Selector<PolicyPattern> actions = ReadPatterns(fields, "Action", static text => ReadAction(text, moreActions: []));
        return new Statement(effect, users, actions, ReadPatterns(fields, "Resource", ReadResource), ReadConditions(fields));
    }

    private IEnumerable<string> FindDeadParts(Statement statement, IReadOnlySet<string> knownUsers)
    {
        if (!statement.Users.IsNegated && statement.Users.Values.Except(["*", .. knownUsers]).FirstOrDefault() is { } unknown)
            yield return $"names the unknown user '{unknown}'. Create a key for that user first";
        if (statement.Actions.IsNegated || statement.Resources.IsNegated)
            yield break;

        bool hasBucket = statement.Resources.Matches(pattern => pattern.Matches(_bucketArn, user: null));
        bool hasObjects = statement.Resources.Matches(static pattern => pattern.Text.Split('/', 2) is [_, [_, ..]] or [[.., '*']]);
        foreach (PolicyPattern pattern in statement.Actions.Values)
        {
            S3Action[] named = [.. Enum.GetValues<S3Action>().Where(action => action.NeedsBucket() && Names($"{action}")(pattern))];
            if (named is [var first, ..] && !named.Any(action => action.ConcernsObject() ? hasObjects : hasBucket))
                yield return $"has no resource that s3:{first} applies to. Add {_bucketArn}{(first.ConcernsObject() ? "/*" : "")}";
        }
    }

    /// <summary>
    /// Extracts the user from a principal. This server has no accounts, so an ARN's account is also treated as a user name.
    /// </summary>
    private static string UserOf(string principal) => principal.Split(':', 6) switch
    {
        ["arn", "aws", "iam", "", { Length: > 0 } account, "root"] => account,
        ["arn", "aws", "iam", "", _, string path] when path.StartsWith("user/", StringComparison.Ordinal) => path["user/".Length..],
        ["arn", ..] => throw Malformed($"Invalid principal '{principal}': expected *, a user's name, or arn:aws:iam:::user/NAME."),
        _ => principal,
    };

    private PolicyPattern ReadResource(string text) => new PolicyPattern(text.Split('/')[0]).Matches(_bucketArn, user: null)
        ? new PolicyPattern(text)
        : throw Malformed($"The resource '{text}' is not in this bucket. Use {_bucketArn} or {_bucketArn}/*.");
}
