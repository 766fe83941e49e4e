using System.Text.Json;
using System.Text.RegularExpressions;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>
/// A model of the access rules in Amazon's user guide ("How Amazon S3 authorizes a request", "Access control list overview" and "Blocking
/// public access"). Each user is an account. The model shares no code with the server.
/// </summary>
internal sealed record AmazonModel(ModelStatement[] Policy, string BucketAcl, string ObjectAcl, bool IgnoresAcls, bool RestrictsPolicy)
{
    public const string Owner = "owner", Friend = "friend", Stranger = "stranger", Arn = "arn:aws:s3:::";

    /// <summary>Maps each ACL header to its grants. "*" means everyone, and "+" means all authenticated users.</summary>
    public static readonly Dictionary<string, (string Who, string Permission)[]> Acls = new()
    {
        ["x-amz-acl: private"] = [],
        ["x-amz-acl: public-read"] = [("*", "READ")],
        ["x-amz-acl: public-read-write"] = [("*", "READ"), ("*", "WRITE")],
        ["x-amz-acl: authenticated-read"] = [("+", "READ")],
        ["x-amz-grant-full-control: id=friend"] = [(Friend, "READ"), (Friend, "WRITE"), (Friend, "READ_ACP"), (Friend, "WRITE_ACP")],
        ["x-amz-grant-read-acp: id=friend"] = [(Friend, "READ_ACP")],
    };

    // Every condition below can be met by anyone.
    private bool HasPublicPolicy => Policy.Any(static statement => statement is { Effect: "Allow", Principal: "*" });

    public string ToJson(string bucket) => JsonSerializer.Serialize(new { Statement = Policy.Select(part => part.ToJson(bucket)) });

    public bool Allows(ModelRequest request) => request.Actions.All(action => Allows(request, action));

    private bool Allows(ModelRequest request, string action)
    {
        string[] effects = [.. Policy.Where(statement => statement.Applies(request, action)).Select(static statement => statement.Effect)];
        if (effects.Contains("Deny"))
            return false;
        if (request.User == Owner)
            return true;
        return !(RestrictsPolicy && HasPublicPolicy) && (effects.Contains("Allow") || IsGranted(request, action));
    }

    private bool IsGranted(ModelRequest request, string action) => action switch
    {
        // The creator of an object owns it, and may therefore configure it.
        _ when request.Actions[0] == "PutObject" => Gives(BucketAcl, "WRITE", request.User),
        "DeleteObject" => Gives(BucketAcl, "WRITE", request.User),
        "ListBucket" => Gives(BucketAcl, "READ", request.User),
        "GetBucketAcl" => Gives(BucketAcl, "READ_ACP", request.User),
        "GetObject" => Gives(ObjectAcl, "READ", request.User),
        "GetObjectAcl" => Gives(ObjectAcl, "READ_ACP", request.User),
        _ => false,
    };

    private bool Gives(string acl, string permission, string? user) => Acls[acl].Any(grant => grant.Permission == permission
        && (grant.Who == user || (!IgnoresAcls && (grant.Who == "*" || (grant.Who == "+" && user is not null)))));
}

/// <summary>A request with all the actions that it needs. <c>Key</c> is empty for a request on the bucket.</summary>
internal sealed record ModelRequest(string? User, string[] Actions, string Key, Dictionary<string, string> Values);

/// <summary>A policy statement. <c>Resource</c> is a key pattern, and the statement always applies to the bucket itself too.</summary>
internal sealed record ModelStatement(string Effect, string Principal, string Action, bool IsNotAction, string Resource, string[] Condition)
{
    public bool Applies(ModelRequest request, string action) =>
        (Principal == "*" || Principal == request.User) && IsLike($"s3:{action}", Action) != IsNotAction
        && (request.Key == "" || IsLike(request.Key, Resource)) && Meets(request);

    public Dictionary<string, object> ToJson(string bucket)
    {
        Dictionary<string, object> json = new()
        {
            ["Effect"] = Effect,
            ["Principal"] = new { AWS = Principal == "*" ? "*" : $"arn:aws:iam:::user/{Principal}" },
            [IsNotAction ? "NotAction" : "Action"] = Action,
            ["Resource"] = new[] { AmazonModel.Arn + bucket, $"{AmazonModel.Arn}{bucket}/{Resource}" },
        };
        if (Condition is [string test, string key, string value])
            json["Condition"] = new Dictionary<string, object> { [test] = new Dictionary<string, string> { [key] = value } };
        return json;
    }

    private static bool IsLike(string text, string pattern) =>
        Regex.IsMatch(text, $"^{pattern.Replace('?', '.').Replace("*", ".*", StringComparison.Ordinal)}$");

    private bool Meets(ModelRequest request) => Condition is not [string test, string key, string wanted]
        || (test, request.Values.GetValueOrDefault(key)) switch
        {
            ("Null", var actual) => actual is null == (wanted == "true"),
            (_, null) => test is "StringNotEquals" or "StringNotLike" or "StringLikeIfExists",
            ("StringEquals", string actual) => actual == wanted,
            ("StringNotEquals", string actual) => actual != wanted,
            ("StringNotLike", string actual) => !IsLike(actual, wanted),
            (_, string actual) => IsLike(actual, wanted),
        };
}
