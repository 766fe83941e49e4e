using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Access;

/// <summary>
/// Tests that every action that a request implies is authorized with its own values, and that protections work as written.
/// </summary>
public sealed class ImpliedActionTests(Networks networks)
{
    private const string Denied = "403 AccessDenied";

    [Theory, Scenario]
    [InlineData("PutObjectAcl", "x-amz-acl", "public-read")]
    [InlineData("PutObjectAcl", "x-amz-grant-read", "uri=http://acs.amazonaws.com/groups/global/AllUsers")]
    [InlineData("PutObjectTagging", "x-amz-tagging", "a=b")]
    [InlineData("PutObjectLegalHold", "x-amz-object-lock-legal-hold", "ON")]
    public async Task Each_object_header_requires_its_own_action_in_every_kind_of_upload(string action, string header, string value)
    {
        TestBucket owner = await (await networks.CreateBucketAsync()).EnableLockAsync();
        TestBucket guest = await owner.WithNewKeyAsync("user=guest"), application = await owner.WithNewKeyAsync($"bucket={owner.Name}");
        await owner.PutAsync("source", []);
        string stores = Statement("Allow", "PutObject"), reads = Statement("Allow", "GetObject");

        await owner.SetPolicyAsync(stores, reads);
        Assert.Equal("403 403 403 403", await StoreInEveryWayAsync(guest));
        Assert.Equal("200 200 200 204", await StoreInEveryWayAsync(application));
        await guest.PutAsync("own", [], "x-amz-acl: bucket-owner-full-control");

        await owner.SetPolicyAsync(stores, reads, Statement("Allow", action));
        Assert.Equal("200 200 200 204", await StoreInEveryWayAsync(guest));

        await owner.SetPolicyAsync(Statement("Deny", action));
        Assert.Equal("403 403 403 403", await StoreInEveryWayAsync(owner));

        async Task<string> StoreInEveryWayAsync(TestBucket caller)
        {
            string line = $"{header}: {value}", copy = $"{line}|x-amz-copy-source: {owner.Name}/source|x-amz-tagging-directive: REPLACE";
            string conditions = $$"""{"key": "new"}, {"{{header}}": "{{value}}"}""";
            Reply[] replies =
            [
                await caller.SendAsync("PUT new", [], line), await caller.SendAsync("PUT new", [], copy),
                await caller.SendAsync("POST new?uploads", headers: line),
                await caller.PostFormAsync(new() { ["key"] = "new", [header] = value }, [1], conditions),
            ];
            return string.Join(' ', replies.Select(static reply => reply.Status));
        }
    }

    [Fact]
    public async Task Tags_inherited_by_a_copy_are_checked_against_the_policy()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("source", [], "x-amz-tagging: public=yes");
        await bucket.SetPolicyAsync(Statement("Deny", "PutObject", """{"StringEquals": {"s3:RequestObjectTag/public": "yes"}}"""));

        (await bucket.SendAsync("PUT copy", [], $"x-amz-copy-source: {bucket.Name}/source")).Is(Denied);
        await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/source|x-amz-tagging-directive: REPLACE");
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Conditions_are_evaluated_for_each_bulk_delete_entry_and_the_copy_source(Database database)
    {
        TestBucket bucket = await (await networks.CreateBucketAsync(database)).EnableLockAsync();
        string version = (await bucket.PutAsync("key", [1])).Headers["x-amz-version-id"];
        await bucket.PutAsync("tagged", [], "x-amz-tagging: keep=yes");
        await bucket.SetPolicyAsync(
            Statement("Deny", "*Version", """{"Null": {"s3:VersionId": "false"}}"""),
            Statement("Deny", "DeleteObject", """{"StringEquals": {"s3:ExistingObjectTag/keep": "yes"}}"""));

        (await bucket.SendAsync("PUT copy", [], $"x-amz-copy-source: {bucket.Name}/key?versionId={version}")).Is(Denied);
        await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/key");
        Reply deleted = await bucket.SendAsync("POST ?delete", $"""
            <Delete><Object><Key>key</Key><VersionId>{version}</VersionId></Object>
                <Object><Key>tagged</Key></Object><Object><Key>copy</Key></Object></Delete>
            """.ToUtf8());

        Assert.Equal(["AccessDenied", "AccessDenied"], deleted.All("Code"));
        Assert.Equal(["key", "tagged"], await bucket.ListAsync());
    }

    [Theory]
    [InlineData("\"*\"", "s3:DeleteObject", "ARN", "s3:DeleteObject applies to")]
    [InlineData("\"*\"", "s3:ListBucket", "ARN/*", "s3:ListBucket applies to")]
    [InlineData("""{"AWS": "arn:aws:iam:::user/amdin"}""", "s3:*", "ARN/*", "unknown user 'amdin'")]
    public async Task Unmatchable_denial_is_rejected_or_reported_if_already_stored(string who, string action, string what, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string policy = $$"""{"Statement": [{"Effect": "Deny", "Principal": {{who}}, "Action": "{{action}}", "Resource": "{{what}}"}]}"""
            .Replace("ARN", $"arn:aws:s3:::{bucket.Name}", StringComparison.Ordinal);
        Reply refusal = await bucket.SendAsync("PUT ?policy", policy.ToUtf8());
        Assert.Contains(words, refusal.Is("400 MalformedPolicy").Text, StringComparison.Ordinal);

        await bucket.Service<CatalogDatabase>().WriteAsync(
            async db => await db.SaveSettingsAsync(await db.GetBucketAsync(bucket.Name), new BucketSettings { Policy = policy }),
            CancellationToken.None);

        await bucket.PutAsync("key", []);
        (await bucket.SendAsync("PUT ?policy", (await bucket.GetAsync("?policy")).Body)).Is("204");
        string line = (await bucket.GetAsync($"/_walrus/verify?bucket={bucket.Name}")).Text.Split('\n')[0];
        string[] warnings = JsonSerializer.Deserialize(line, S3Json.Default.S3VerifiedBody)!.Warnings!;
        Assert.Contains(words, Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stricter_policy_does_not_expose_private_objects_in_a_public_bucket()
    {
        TestBucket bucket = await networks.CreateBucketAsync(isPublic: true), anyone = bucket with { Key = null };
        await bucket.PutAsync("public", []);
        await bucket.PutAsync("private", [], "x-amz-acl: private");

        await bucket.SetPolicyAsync(Statement("Allow", "GetObject"));
        await bucket.PutAsync("later", [], "x-amz-acl: private");

        await anyone.GetAsync("public");
        foreach (string target in new[] { "", "private", "later" })
            (await anyone.SendAsync($"GET {target}")).Is(Denied);

        // Once the bucket has been made private, a policy has the same meaning as on Amazon S3.
        await bucket.DeleteAsync("?policy");
        await bucket.SetPolicyAsync(Statement("Allow", "GetObject"));
        await anyone.GetAsync("private");
    }

    [Fact]
    public async Task Bucket_key_cannot_remove_a_legal_hold_and_retention_periods_are_limited()
    {
        TestBucket root = await (await networks.CreateBucketAsync()).EnableLockAsync();
        TestBucket application = await root.WithNewKeyAsync($"bucket={root.Name}");
        byte[] off = "<LegalHold><Status>OFF</Status></LegalHold>".ToUtf8();
        await root.PutAsync("held", [], "x-amz-object-lock-legal-hold: ON");

        (await application.SendAsync("PUT held?legal-hold", off)).Is(Denied);
        await root.PutAsync("held?legal-hold", off);
        (await application.SendAsync("PUT long", [], Locks.Header(days: 36_600, "GOVERNANCE"))).Is("400 InvalidArgument");
        (await application.RetainAsync("held", days: 36_600)).Is("400 InvalidArgument");

        await root.SetPolicyAsync(
            Statement("Deny", "PutObjectRetention", """{"NumericGreaterThan": {"s3:object-lock-remaining-retention-days": 10}}"""));
        await application.PutAsync("short", [], Locks.Header(days: 10, "GOVERNANCE"));
        (await application.SendAsync("PUT long", [], Locks.Header(days: 11, "GOVERNANCE"))).Is(Denied);
        (await application.RetainAsync("held", days: 11)).Is(Denied);
    }

    [Fact]
    public async Task A_listing_hides_the_MD5_of_an_object_encrypted_with_a_customer_key()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        const string Name = "x-amz-server-side-encryption-customer";
        byte[] key = TestBucket.Bytes(32), bytes = "a guess".ToUtf8();
        string headers = $"{Name}-algorithm: AES256|{Name}-key: {Convert.ToBase64String(key)}|{Name}-key-MD5: {new CustomerKey(key).Md5}";
        foreach ((string name, string sent) in new[] { ("plain", ""), ("secret", headers), ("secret again", headers) })
        {
            await bucket.PutAsync(name, bytes, sent);
            string upload = await bucket.StartUploadAsync($"{name} in parts", sent);
            Reply part = await bucket.PutAsync($"{name} in parts?partNumber=1&uploadId={upload}", bytes, sent);
            (await bucket.CompleteAsync($"{name} in parts", upload, [(1, part.Headers["ETag"])])).Is("200");
        }

        Assert.Equal(6, (await bucket.GetAsync("")).All("ETag").Distinct().Count());
    }

    [Fact]
    public async Task Expensive_policy_match_completes_or_is_rejected_before_any_transaction()
    {
        TestBucket bucket = await networks.CreateBucketAsync(), anyone = bucket with { Key = null };
        string agent = $"User-Agent: {new string('a', 30_000)}", run = new('a', 15_000);
        byte[] keys = $"<Delete>{string.Concat(Enumerable.Repeat("<Object><Key>k</Key></Object>", 100))}</Delete>".ToUtf8();

        // Anonymous deletes are never allowed, so the request is denied before its invalid body is parsed.
        await bucket.SetPolicyAsync(DenyAgent($"*{run}b*"));
        (await anyone.SendAsync("POST ?delete", [1], agent)).Is(Denied);
        Assert.Empty((await bucket.SendAsync("POST ?delete", keys, agent)).Is("200").All("Code"));

        await bucket.SetPolicyAsync(DenyAgent($"*{run}?b*"), Statement("Allow", "DeleteObject"));
        Reply refusal = await anyone.SendAsync("POST ?delete", keys, agent);
        Assert.Contains("too long", refusal.Is("400 InvalidRequest").Text, StringComparison.Ordinal);

        static string DenyAgent(string like) => Statement("Deny", "DeleteObject", $$$"""{"StringLike": {"aws:UserAgent": "{{{like}}}"}}""");
    }

    private static string Statement(string effect, string action, string condition = "{}") =>
        $$"""{"Effect": "{{effect}}", "Principal": "*", "Action": "s3:{{action}}", "Resource": "ARN/*", "Condition": {{condition}}}""";
}
