using System.Text.Json;
using Walrus.Client.S3;
using Walrus.S3;

namespace Walrus.Network.Support.S3;

/// <summary>Creates access keys by sending a JSON body, because some properties of a key can be set only that way.</summary>
internal static class Keys
{
    public static Task<Reply> OrderKeyAsync(this TestBucket root, S3KeyOrder order) =>
        root.SendAsync("PUT /_walrus/keys", JsonSerializer.SerializeToUtf8Bytes(order, S3Json.Default.S3KeyOrder));

    public static async Task<TestBucket> WithKeyAsync(this TestBucket root, S3KeyOrder order)
    {
        S3KeyBody key = (await root.OrderKeyAsync(order)).Is("200").Json(S3Json.Default.S3KeyBody);
        return root with { Key = new S3Credentials(key.AccessKey, key.SecretKey!) };
    }

    public static async Task ChangeKeyAsync(this TestBucket root, TestBucket holder, S3KeyChange change)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(change, S3Json.Default.S3KeyChange);
        (await root.SendAsync($"PATCH /_walrus/keys/{holder.Key!.AccessKey}", body)).Is("200");
    }

    /// <summary>Creates a key whose policy has these statements. "ARN" in a statement is replaced with the bucket's ARN.</summary>
    public static Task<TestBucket> WithPolicyKeyAsync(this TestBucket root, params string[] statements) =>
        root.WithKeyAsync(new(Policy: Policy(statements).Replace("ARN", $"arn:aws:s3:::{root.Name}", StringComparison.Ordinal)));

    public static string Policy(params string[] statements) => $$"""{"Statement": [{{string.Join(", ", statements)}}]}""";

    public static string Statement(string effect, string action, string resource, string condition = "{}") =>
        $$"""{"Effect": "{{effect}}", "Action": "s3:{{action}}", "Resource": "{{resource}}", "Condition": {{condition}} }""";
}
