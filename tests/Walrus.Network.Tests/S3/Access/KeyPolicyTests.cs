using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using static Walrus.Network.Support.S3.Keys;

namespace Walrus.Network.Tests.S3.Access;

public sealed class KeyPolicyTests(Networks networks)
{
    private const string Denied = "403 AccessDenied";

    private static readonly string AllowAll = Statement("Allow", "*", "*");

    [Theory]
    [InlineData("""{"Effect": "Allow", "Action": "s3:GetObjekt", "Resource": "*"}""", "unknown action 's3:GetObjekt'")]
    [InlineData("""{"Effect": "Deny", "Action": "s2:GetObject", "Resource": "*"}""", "unknown action 's2:GetObject'")]
    [InlineData("""{"Effect": "Allow", "Action": "s3:*", "Resource": "photos/*"}""", "Invalid resource 'photos/*'")]
    [InlineData("""{"Effect": "Allow", "Action": "s3:*", "Resource": "*", "Conditions": {}}""", "unknown field 'Conditions'")]
    [InlineData("""{"Effect": "Allow", "Action": "s3:*", "Resource": "*", "resource": "*"}""", "'resource' twice")]
    [InlineData("""{"Effect": "Allow", "Action": "s3:*", "Resource": "*", "Principal": {"AWS": "alice"}}""", "Remove the Principal")]
    [InlineData("""{"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::${jwt:sub}/*"}""", "unknown variable")]
    [InlineData("""{"Effect": "Deny", "Action": "s3:DeleteObject"}""", "Deny without a Resource")]
    [InlineData("""{"Effect": "Allow" "Action": "s3:*"}""", "not valid JSON")]
    public void An_invalid_policy_is_refused_with_its_cause(string statement, string cause) =>
        Assert.Contains(cause, Assert.Throws<S3Exception>(() => new KeyPolicy(Policy(statement))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"Effect": "Allow", "Action": ["admin:*", "kms:Status"]}""", "grants nothing with admin:*, kms:Status")]
    [InlineData("""{"Effect": "Allow", "Action": "s3:*"}""", "it has no Resource")]
    [InlineData("""{"effect": "Allow", "action": "s3:GetObject", "resource": "ARN"}""", "apply to objects")]
    [InlineData("""{"Effect": "Deny", "Action": ["s3:DeleteObject", "s3:DeleteBucket"], "Resource": "ARN"}""", "protects no object")]
    public async Task A_statement_without_effect_grants_nothing_and_gets_a_warning(string statement, string warning)
    {
        TestBucket root = await networks.CreateBucketAsync();
        await root.PutAsync("key", [1]);
        string policy = Policy(statement).Replace("ARN", $"arn:aws:s3:::{root.Name}", StringComparison.Ordinal);

        S3KeyBody key = (await root.OrderKeyAsync(new(Policy: policy))).Is("200").Json(S3Json.Default.S3KeyBody);

        Assert.Contains(warning, Assert.Single(key.Warnings!), StringComparison.Ordinal);
        foreach (string request in (string[])["GET key", "GET ", "GET /", "GET /_walrus/status", "GET /_walrus/keys"])
            (await (root with { Key = new S3Credentials(key.AccessKey, key.SecretKey!) }).SendAsync(request)).Is(Denied);
    }

    [Theory]
    [InlineData("/")]
    [InlineData("")]
    public async Task A_denial_of_a_source_applies_with_or_without_a_leading_slash(string slash)
    {
        TestBucket root = await networks.CreateBucketAsync();
        await root.PutAsync("secret/key", [1]);
        await root.PutAsync("other", [1]);
        string condition = $$"""{"StringLike": {"s3:x-amz-copy-source": "{{slash}}{{root.Name}}/secret/*"} }""";
        TestBucket application = await root.WithPolicyKeyAsync(AllowAll, Statement("Deny", "PutObject", "ARN/*", condition));

        (await application.SendAsync("PUT copy", [], $"x-amz-copy-source: /{root.Name}/secret/key")).Is(Denied);
        (await application.SendAsync("PUT copy", [], $"x-amz-copy-source: {root.Name}/secret/key")).Is(Denied);
        await application.PutAsync("copy", [], $"x-amz-copy-source: /{root.Name}/other");
    }

    [Fact]
    public async Task A_denial_in_a_bucket_policy_may_name_a_key_as_its_user()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket denied = await root.WithKeyAsync(new()), other = await root.WithKeyAsync(new());
        await root.SetPolicyAsync($$"""
            {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "ARN/*",
             "Condition": {"StringEquals": {"aws:username": "{{denied.Key!.AccessKey}}"} } }
            """);

        (await denied.SendAsync("PUT key", [1])).Is(Denied);
        await other.PutAsync("key", [1]);
    }

    [Fact]
    public async Task A_conditional_denial_applies_in_a_bucket_without_a_policy()
    {
        TestBucket root = await networks.CreateBucketAsync();
        await root.PutAsync("kept", [1], "x-amz-tagging: keep=yes");
        await root.PutAsync("other", [1]);
        TestBucket application = await root.WithPolicyKeyAsync(
            AllowAll, Statement("Deny", "*Object", "ARN/*", """{"StringEquals": {"s3:ExistingObjectTag/keep": "yes"}}"""),
            Statement("Deny", "PutObject", "ARN/*", """{"StringEquals": {"s3:x-amz-storage-class": "STANDARD_IA"}}"""),
            Statement("Deny", "ListBucket", "ARN", """{"StringLike": {"s3:prefix": "private/*"}}"""));

        (await application.SendAsync("PUT new", [], "x-amz-storage-class: STANDARD_IA")).Is(Denied);
        (await application.SendAsync("GET ?prefix=private/")).Is(Denied);
        (await application.SendAsync("PUT new", [], $"x-amz-copy-source: {root.Name}/kept")).Is(Denied);
        Reply deleted = await application.SendAsync(
            "POST ?delete", "<Delete><Object><Key>kept</Key></Object><Object><Key>other</Key></Object></Delete>".ToUtf8());

        Assert.Equal(["AccessDenied"], deleted.All("Code"));
        Assert.Equal(["kept"], await application.ListAsync());
    }

    [Fact]
    public async Task A_copy_keeps_its_tags_or_fails()
    {
        TestBucket root = await networks.CreateBucketAsync();
        await root.PutAsync("source", [1], "x-amz-tagging: kind=test");
        TestBucket silent = await root.WithPolicyKeyAsync(Statement("Allow", "*Object", "ARN/*"));
        TestBucket denying = await root.WithPolicyKeyAsync(AllowAll, Statement("Deny", "GetObjectTagging", "ARN/source"));
        string copy = $"x-amz-copy-source: {root.Name}/source";

        await silent.PutAsync("copy", [], copy);
        (await denying.SendAsync("PUT leak", [], copy)).Is(Denied);
        await denying.PutAsync("bare", [], $"{copy}|x-amz-tagging-directive: REPLACE");

        Assert.Equal(["test"], (await root.GetAsync("copy?tagging")).All("Value"));
        Assert.Empty((await root.GetAsync("bare?tagging")).All("Value"));
    }

    [Fact]
    public async Task Storing_and_creating_do_not_include_publishing()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket application = await root.WithPolicyKeyAsync(Statement("Allow", "PutObject", "*"), Statement("Allow", "Create*", "*"));
        TestBucket guarded = await root.WithPolicyKeyAsync(AllowAll, Statement("Deny", "PutBucketPolicy", "ARN/*"));

        (await application.SendAsync("PUT key", [1], "x-amz-acl: public-read")).Is(Denied);
        (await application.SendAsync($"PUT /{root.Name}-new", [], "x-amz-acl: public-read")).Is(Denied);
        await application.PutAsync($"/{root.Name}-new", [], "x-amz-acl: private");
        (await guarded.SendAsync("PUT ?acl", [], "x-amz-acl: public-read")).Is(Denied);
        (await guarded.SendAsync("PUT key", [1], "x-amz-acl: public-read")).Is(Denied);
    }

    [Theory]
    [InlineData("ListenBucketNotification", "GET ?events=s3:ObjectCreated:*")]
    [InlineData("ListenNotification", "GET /?events=s3:ObjectCreated:*")]
    [InlineData("DeleteBucketCors", "DELETE ?cors")]
    [InlineData("HeadBucket", "HEAD ")]
    public async Task A_denial_of_an_action_that_only_MinIO_has_applies(string action, string request)
    {
        TestBucket application = await (await networks.CreateBucketAsync()).WithPolicyKeyAsync(AllowAll, Statement("Deny", action, "*"));

        Assert.Equal(403, (await application.SendAsync(request)).Status);
        Assert.Empty(await application.ListAsync());
    }

    [Fact]
    public async Task The_status_describes_only_the_buckets_that_the_key_may_list()
    {
        TestBucket root = await networks.CreateBucketAsync(), other = await networks.CreateBucketAsync();
        TestBucket application = await root.WithPolicyKeyAsync(
            Statement("Allow", "ListAllMyBuckets", "*"), Statement("Allow", "ListBucket", "ARN"),
            Statement("Allow", "ListBucket", $"arn:aws:s3:::{other.Name}", """{"StringLike": {"s3:prefix": "own/*"}}"""));

        S3StatusBody status = (await application.GetAsync("/_walrus/status?prefix=own/")).Json(S3Json.Default.S3StatusBody);

        Assert.Equal(root.Name, Assert.Single(status.Buckets).Name);
    }
}
