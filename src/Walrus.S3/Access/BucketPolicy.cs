using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

internal enum Effect { Allow, Deny }

/// <summary>
/// A bucket policy in Amazon's policy language. Unsupported elements are rejected when the policy is set, because a denial that is silently
/// ignored protects nothing.
/// </summary>
internal sealed class BucketPolicy
{
    public const string ArnPrefix = "arn:aws:s3:::";

    private const int MaxBytes = 20 << 10, TextBytesPerStep = 4;

    private static readonly ConditionalWeakTable<string, BucketPolicy> Parsed = [];

    // Actions that this server does not implement, but that appear in policies written for Amazon S3 or MinIO.
    private static readonly string[] ForeignActions =
    [
        "GetObjectTorrent", "GetObjectVersionTorrent", "RestoreObject", "PutBucketRequestPayment", "ReplicateObject",
        "ReplicateDelete", "ReplicateTags", "GetObjectVersionForReplication", "PutAccelerateConfiguration",
    ];

    private readonly string _bucketArn;
    private readonly Statement[] _statements;
    private readonly MatchCost _resourceCost;
    private readonly (string Key, MatchCost Cost)[] _conditionCosts;

    /// <summary>A list of patterns. With <c>IsNegated</c>, the selector matches only if none of the patterns match.</summary>
    private sealed record Selector<T>(T[] Values, bool IsNegated)
    {
        public bool Matches(Func<T, bool> matches) => Values.Any(matches) != IsNegated;
    }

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
        if (Encoding.UTF8.GetByteCount(text) > MaxBytes)
            throw Malformed($"A policy may have {MaxBytes} bytes at most.");

        _bucketArn = ArnPrefix + bucket;
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = 8, AllowDuplicateProperties = false });
            Dictionary<string, JsonElement> root = Fields(document.RootElement, "A policy", "Version", "Id", "Statement");
            if (root.TryGetValue("Version", out JsonElement version) && $"{version}" is not ("2012-10-17" or "2008-10-17"))
                throw Malformed($"Invalid Version '{version}': expected 2012-10-17.");
            _statements = root.TryGetValue("Statement", out JsonElement statements) ? [.. OneOrMany(statements).Select(ReadStatement)] : [];
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            throw Malformed($"The policy is not valid JSON. {invalid.Message}");
        }

        if (_statements.Length == 0)
            throw Malformed("A policy needs at least one Statement.");

        PolicyCondition[] conditions = [.. _statements.SelectMany(static statement => statement.Conditions)];
        IEnumerable<PolicyPattern> resources = _statements.SelectMany(static statement => statement.Resources.Values);
        MatchCost overhead = new(text.Length / TextBytesPerStep, StepsPerLetter: 0);
        _resourceCost = MatchCost.Sum(resources.Select(static pattern => pattern.Cost).Append(overhead));
        _conditionCosts =
            [.. conditions.GroupBy(static one => one.Key, static one => one.Cost, static (key, all) => (key, MatchCost.Sum(all)))];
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
    public long StepsFor(AccessRequest request) => _resourceCost.For(_bucketArn.Length + request.Key.Length)
        + _conditionCosts.Sum(test => test.Cost.For(request.Context.MaxLengthOf(test.Key)));

    /// <summary>Whether any statement allows this user the action, ignoring resources and conditions.</summary>
    public bool CanAllow(S3Action action, string? user) =>
        _statements.Any(statement => statement.Effect == Effect.Allow && statement.Covers(action, user));

    /// <summary>Finds the parts of statements that can never match. Returns the statement's effect and the reason for each.</summary>
    public IEnumerable<(Effect Effect, string Reason)> FindDeadParts(IReadOnlySet<string> knownUsers) =>
        from numbered in _statements.Index()
        from reason in FindDeadParts(numbered.Item, knownUsers)
        select (numbered.Item.Effect, $"Statement {numbered.Index + 1} {reason}.");

    public static S3Exception Malformed(string message) => new(400, "MalformedPolicy", message);

    /// <summary>Reads a value or an array of values as strings.</summary>
    public static string[] Texts(JsonElement json, string name)
    {
        JsonElement[] values = [.. OneOrMany(json)];
        return values.Length > 0
            && !values.Any(static value => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null)
            ? Array.ConvertAll(values, static value => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText())
            : throw Malformed($"{name} must be a string or a list of strings.");
    }

    /// <summary>Reads the properties of a JSON object. If names are given, any other property is rejected.</summary>
    public static Dictionary<string, JsonElement> Fields(JsonElement json, string subject, params string[] known)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw Malformed($"{subject} must be a JSON object.");
        var fields = json.EnumerateObject().ToDictionary(static field => field.Name, static field => field.Value);
        return known.Length > 0 && fields.Keys.Except(known).FirstOrDefault() is { } unknown
            ? throw Malformed($"{subject} has the unknown field '{unknown}'. It takes {string.Join(", ", known)}.")
            : fields;
    }

    private static JsonElement[] OneOrMany(JsonElement json) =>
        json.ValueKind == JsonValueKind.Array ? [.. json.EnumerateArray()] : [json];

    private Statement ReadStatement(JsonElement json)
    {
        Dictionary<string, JsonElement> fields = Fields(
            json, "A statement", "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource",
            "Condition");
        Effect effect = $"{fields.GetValueOrDefault("Effect")}" switch
        {
            "Allow" => Effect.Allow,
            "Deny" => Effect.Deny,
            string other => throw Malformed($"Invalid Effect '{other}': expected Allow or Deny."),
        };
        Selector<string> users = Read("Principal", ReadUsers);
        if (users.IsNegated && effect == Effect.Allow)
            throw Malformed("NotPrincipal works only with the Effect Deny.");

        Selector<PolicyPattern> actions = Read("Action", static value => Array.ConvertAll(Texts(value, "Action"), ReadAction));
        Selector<PolicyPattern> resources = Read("Resource", value => Array.ConvertAll(Texts(value, "Resource"), ReadResource));
        PolicyCondition[] conditions = fields.TryGetValue("Condition", out JsonElement block) ? [.. PolicyCondition.ReadAll(block)] : [];
        return new Statement(effect, users, actions, resources, conditions);

        Selector<T> Read<T>(string name, Func<JsonElement, T[]> read) => (fields.ContainsKey(name), fields.ContainsKey($"Not{name}")) switch
        {
            (true, false) => new Selector<T>(read(fields[name]), IsNegated: false),
            (false, true) => new Selector<T>(read(fields[$"Not{name}"]), IsNegated: true),
            _ => throw Malformed($"A statement needs either {name} or Not{name}."),
        };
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

    private static string[] ReadUsers(JsonElement json) => json.ValueKind == JsonValueKind.String && json.GetString() == "*"
        ? ["*"]
        : [.. Fields(json, "A Principal other than \"*\"", "AWS", "CanonicalUser").SelectMany(kind => Texts(kind.Value, kind.Key))
            .Select(UserOf)];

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

    /// <summary>Creates a predicate that tests whether a pattern matches an action, ignoring case.</summary>
    private static Func<PolicyPattern, bool> Names(string action)
    {
        string name = $"s3:{action}".ToUpperInvariant();
        return pattern => pattern.Matches(name, user: null);
    }

    private static PolicyPattern ReadAction(string text)
    {
        PolicyPattern pattern = new(text.ToUpperInvariant());
        return Enum.GetNames<S3Action>().Concat(ForeignActions).Any(action => Names(action)(pattern))
            ? pattern
            : throw Malformed($"The policy has the unknown action '{text}'.");
    }

    private PolicyPattern ReadResource(string text) => new PolicyPattern(text.Split('/')[0]).Matches(_bucketArn, user: null)
        ? new PolicyPattern(text)
        : throw Malformed($"The resource '{text}' is not in this bucket. Use {_bucketArn} or {_bucketArn}/*.");
}
