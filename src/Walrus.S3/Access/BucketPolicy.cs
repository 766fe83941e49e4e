using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

internal enum Effect { Allow, Deny }

/// <summary>
/// A bucket policy in Amazon's language. Whatever it does not understand is refused when the policy is set, because a denial that is
/// silently ignored protects nothing.
/// </summary>
internal sealed class BucketPolicy
{
    private const int MaxBytes = 20 << 10;
    private const string ArnPrefix = "arn:aws:s3:::";

    private static readonly ConditionalWeakTable<string, BucketPolicy> Parsed = [];

    // Policies that were written for Amazon or MinIO name these too. They have no route of their own here.
    private static readonly string[] ForeignActions =
    [
        "GetObjectAttributes", "GetObjectVersionAttributes", "GetObjectTorrent", "GetObjectVersionTorrent", "RestoreObject",
        "PutBucketWebsite", "DeleteBucketWebsite", "PutBucketRequestPayment", "GetBucketLogging", "PutBucketLogging",
        "GetBucketNotification", "PutBucketNotification", "GetReplicationConfiguration", "PutReplicationConfiguration", "ReplicateObject",
        "ReplicateDelete", "ReplicateTags", "GetObjectVersionForReplication", "GetAccelerateConfiguration", "PutAccelerateConfiguration",
    ];

    private readonly string _bucket;
    private readonly Statement[] _statements;

    /// <summary>A list of patterns. With <c>IsNegated</c>, it matches what none of them matches.</summary>
    private sealed record Selector(string[] Values, bool IsNegated)
    {
        public bool Matches(Func<string, bool> matches) => Values.Any(matches) != IsNegated;
    }

    private sealed record Statement(
        Effect Effect, Selector Users, HashSet<S3Action> Actions, Selector Resources, PolicyCondition[] Conditions)
    {
        public bool IsPublic =>
            Effect == Effect.Allow && Users.Values.Contains("*") && !Conditions.Any(static condition => condition.LimitsCallers);
    }

    /// <exception cref="S3Exception">The policy is not valid for this bucket.</exception>
    public BucketPolicy(string text, string bucket)
    {
        if (Encoding.UTF8.GetByteCount(text) > MaxBytes)
            throw Malformed($"A policy may have {MaxBytes} bytes at most.");

        _bucket = bucket;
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
    }

    public bool IsPublic => _statements.Any(static statement => statement.IsPublic);

    public static BucketPolicy? Of(Bucket bucket)
    {
        if (bucket.Settings.Policy is not { } text)
            return null;
        return Parsed.TryGetValue(text, out BucketPolicy? known) ? known : Parsed.GetValue(text, _ => new BucketPolicy(text, bucket.Name));
    }

    /// <summary>The policy that says what a bucket that was created public allows, in the form that <c>mc anonymous</c> knows.</summary>
    public static string OfOpenBucket(string bucket) => $$"""
        {"Version":"2012-10-17","Statement":[
        {"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetBucketLocation","s3:ListBucket"],
        "Resource":["{{ArnPrefix}}{{bucket}}"]},
        {"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetObject"],"Resource":["{{ArnPrefix}}{{bucket}}/*"]}]}
        """;

    /// <summary>A denial wins. Null if no statement applies.</summary>
    public Effect? Evaluate(AccessRequest request)
    {
        Bucket bucket = request.Bucket!;
        string resource = request.Action.ConcernsObject() ? $"{ArnPrefix}{bucket.Name}/{request.Key}" : ArnPrefix + bucket.Name;
        string? user = request.Caller.UserIn(bucket);
        Effect? effect = null;
        foreach (Statement statement in _statements)
        {
            bool applies = statement.Actions.Contains(request.Action)
                && statement.Users.Matches(principal => principal == "*" || principal == user)
                && statement.Resources.Matches(pattern => PolicyPattern.Matches(pattern, resource, user))
                && statement.Conditions.All(condition =>
                    request.ContinuesUpload && condition.ConcernsNewObject
                        ? statement.Effect == Effect.Allow
                        : condition.Holds(request, user));
            if (applies && statement.Effect == Effect.Deny)
                return Effect.Deny;
            if (applies && !(statement.IsPublic && bucket.Settings.PublicAccess is { RestrictPublicBuckets: true }))
                effect = Effect.Allow;
        }

        return effect;
    }

    public static S3Exception Malformed(string message) => new(400, "MalformedPolicy", message);

    /// <summary>A value, or a list of them, as text.</summary>
    public static string[] Texts(JsonElement json, string name)
    {
        JsonElement[] values = [.. OneOrMany(json)];
        return values.Length > 0
            && !values.Any(static value => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null)
            ? Array.ConvertAll(values, static value => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText())
            : throw Malformed($"{name} must be a string or a list of strings.");
    }

    /// <summary>The members of an object. If names are given, it may have no others.</summary>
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
        Selector users = Read("Principal", ReadUsers);
        if (users.IsNegated && effect == Effect.Allow)
            throw Malformed("NotPrincipal works only with the Effect Deny.");

        Selector actions = Read("Action", static value => Array.ConvertAll(Texts(value, "Action"), RequireAction));
        Selector resources = Read("Resource", value => Array.ConvertAll(Texts(value, "Resource"), RequireResource));
        PolicyCondition[] conditions = fields.TryGetValue("Condition", out JsonElement block) ? [.. PolicyCondition.ReadAll(block)] : [];
        HashSet<S3Action> named = [.. Enum.GetValues<S3Action>().Where(action => actions.Matches(pattern => Names(pattern, $"{action}")))];
        return new Statement(effect, users, named, resources, conditions);

        Selector Read(string name, Func<JsonElement, string[]> read) => (fields.ContainsKey(name), fields.ContainsKey($"Not{name}")) switch
        {
            (true, false) => new Selector(read(fields[name]), IsNegated: false),
            (false, true) => new Selector(read(fields[$"Not{name}"]), IsNegated: true),
            _ => throw Malformed($"A statement needs either {name} or Not{name}."),
        };
    }

    private static string[] ReadUsers(JsonElement json) => json.ValueKind == JsonValueKind.String && json.GetString() == "*"
        ? ["*"]
        : [.. Fields(json, "A Principal other than \"*\"", "AWS", "CanonicalUser").SelectMany(kind => Texts(kind.Value, kind.Key))
            .Select(UserOf)];

    /// <summary>There are no accounts here, so the user is both the account and the user of an ARN.</summary>
    private static string UserOf(string principal) => principal.Split(':', 6) switch
    {
        ["arn", "aws", "iam", "", { Length: > 0 } account, "root"] => account,
        ["arn", "aws", "iam", "", _, string path] when path.StartsWith("user/", StringComparison.Ordinal) => path["user/".Length..],
        ["arn", ..] => throw Malformed($"Invalid principal '{principal}': expected *, a user's name, or arn:aws:iam:::user/NAME."),
        _ => principal,
    };

    private static bool Names(string pattern, string action) =>
        PolicyPattern.Matches(pattern.ToUpperInvariant(), $"s3:{action}".ToUpperInvariant(), user: null);

    private static string RequireAction(string pattern) =>
        Enum.GetNames<S3Action>().Concat(ForeignActions).Any(action => Names(pattern, action))
            ? pattern
            : throw Malformed($"The policy has the unknown action '{pattern}'.");

    private string RequireResource(string pattern) =>
        pattern == "*" || PolicyPattern.Matches(PolicyPattern.Require(pattern).Split('/')[0], ArnPrefix + _bucket, user: null)
            ? pattern
            : throw Malformed($"The resource '{pattern}' is not in this bucket. Use {ArnPrefix}{_bucket} or {ArnPrefix}{_bucket}/*.");
}
