using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Walrus.Dashboard.Buckets.Settings;

internal enum BucketAccess { Private, Download, DownloadAndList, Custom }

/// <summary>The predefined bucket policies that the settings page offers.</summary>
internal static class AccessPolicy
{
    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Creates the policy for an access level. Returns null for a private bucket.</summary>
    public static string? Create(BucketAccess access, string bucket)
    {
        IEnumerable<string> statements = GrantsOf(access, bucket).Select(static grant =>
            $$"""{"Effect": "Allow", "Principal": "*", "Action": "{{grant.Action}}", "Resource": "{{grant.Resource}}"}""");
        return access == BucketAccess.Private ? null : $$"""{"Version": "2012-10-17", "Statement": [{{string.Join(", ", statements)}}]}""";
    }

    /// <summary>Classifies a policy by the access that it grants, regardless of which tool wrote it.</summary>
    public static BucketAccess Classify(string? policy, string bucket)
    {
        JsonNode[] statements = policy is null ? [] : Many(JsonNode.Parse(policy)?["Statement"]);
        if (!statements.All(AllowsEveryone))
            return BucketAccess.Custom;

        HashSet<(string, string)> grants =
        [
            .. from statement in statements
               from action in Many(statement["Action"])
               from resource in Many(statement["Resource"])
               select ($"{action}", $"{resource}"),
        ];
        BucketAccess[] named = [BucketAccess.Private, BucketAccess.Download, BucketAccess.DownloadAndList];
        return named.FirstOrDefault(access => grants.SetEquals(GrantsOf(access, bucket)), BucketAccess.Custom);
    }

    public static string Indent(string policy) => JsonNode.Parse(policy)!.ToJsonString(Readable);

    private static (string Action, string Resource)[] GrantsOf(BucketAccess access, string bucket)
    {
        string arn = $"arn:aws:s3:::{bucket}";
        return access switch
        {
            BucketAccess.Download => [("s3:GetObject", $"{arn}/*")],
            BucketAccess.DownloadAndList => [("s3:GetObject", $"{arn}/*"), ("s3:ListBucket", arn), ("s3:GetBucketLocation", arn)],
            _ => [],
        };
    }

    private static bool AllowsEveryone(JsonNode statement)
    {
        JsonNode? users = statement["Principal"] is JsonObject kinds ? kinds["AWS"] : statement["Principal"];
        string[] fields = [.. statement.AsObject().Select(static field => field.Key).Except(["Sid"]).Order(StringComparer.Ordinal)];
        return fields is ["Action", "Effect", "Principal", "Resource"] && $"{statement["Effect"]}" == "Allow"
            && Many(users).Any(static user => $"{user}" == "*");
    }

    private static JsonNode[] Many(JsonNode? node) =>
        node switch { JsonArray many => [.. many.OfType<JsonNode>()], null => [], _ => [node] };
}
