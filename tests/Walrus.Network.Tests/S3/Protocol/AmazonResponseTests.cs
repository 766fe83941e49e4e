using System.Text;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Network.Tests.S3.Protocol;

/// <summary>Tests the details of Amazon's responses that clients and provisioning tools rely on.</summary>
public sealed class AmazonResponseTests(Networks networks)
{
    [Theory]
    [InlineData("PUT key", "If-None-Match: *", "Condition", "If-None-Match")]
    [InlineData("PUT key", "If-None-Match: *", "Message", "At least one of the pre-conditions you specified did not hold")]
    [InlineData("GET missing", "", "Key", "missing")]
    [InlineData("GET /missing-bucket/key", "", "BucketName", "missing-bucket")]
    [InlineData("GET key?uploadId=unknown", "", "UploadId", "unknown")]
    [InlineData("GET ?max-keys=many", "", "ArgumentName", "max-keys")]
    [InlineData("GET ?replication", "", "Code", "ReplicationConfigurationNotFoundError")]
    public async Task Error_response_identifies_the_affected_resource_or_argument(string line, string headers, string element, string value)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", []);

        Assert.Equal([value], (await bucket.SendAsync(line, headers: headers)).All(element));
    }

    [Fact]
    public async Task Policy_cannot_allow_other_users_to_manage_the_policy()
    {
        TestBucket owner = await networks.CreateBucketAsync();
        await owner.SetPolicyAsync("""{"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": ["ARN", "ARN/*"]}""");
        byte[] policy = (await owner.GetAsync("?policy")).Body;

        foreach (TestBucket other in (TestBucket[])[owner with { Key = null }, await owner.WithNewKeyAsync("user=other")])
        {
            (await other.SendAsync("GET ?policy")).Is("405 MethodNotAllowed");
            (await other.SendAsync("PUT ?policy", policy)).Is("405 MethodNotAllowed");
            (await other.SendAsync("DELETE ?policy")).Is("405 MethodNotAllowed");
        }

        await owner.DeleteAsync("?policy");
    }

    [Fact]
    public async Task Aborting_a_multipart_upload_with_a_condition_returns_NotImplemented()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string upload = $"key?uploadId={await bucket.StartUploadAsync("key")}";

        Reply reply = await bucket.SendAsync($"DELETE {upload}", headers: "x-amz-if-match-initiated-time: Mon, 01 Jan 2001 00:00:00 GMT");

        reply.Is("501 NotImplemented");
        await bucket.GetAsync(upload);
    }

    [Fact]
    public async Task A_provisioning_tool_creates_a_bucket_and_reads_all_its_settings()
    {
        TestBucket bucket = await networks.CreateBucketAsync() with { Name = networks.NewName() };
        await bucket.SetAsync("", "CreateBucketConfiguration", "<Tags><Tag><Key>team</Key><Value>ops</Value></Tag></Tags>");
        await bucket.SetAsync(
            "?lifecycle", "LifecycleConfiguration", "<Rule><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule>");

        Assert.Equal(["ops"], (await bucket.GetAsync("?tagging")).All("Value"));
        Reply rules = await bucket.GetAsync("?lifecycle");
        Assert.Equal("all_storage_classes_128K", rules.Headers["x-amz-transition-default-minimum-object-size"]);
        foreach (string setting in new[] { "notification", "logging", "accelerate" })
            Assert.False(XElement.Parse((await bucket.GetAsync($"?{setting}")).Text).HasElements);
        await bucket.SetAsync("?logging", "BucketLoggingStatus", "");
        byte[] logging = "<BucketLoggingStatus><LoggingEnabled/></BucketLoggingStatus>".ToUtf8();
        (await bucket.SendAsync("PUT ?logging", logging)).Is("501 NotImplemented");
    }

    [Theory]
    [InlineData("list-type=2&start-after="), InlineData("marker="), InlineData("versions&key-marker="), InlineData("uploads&key-marker=")]
    [InlineData("versions&version-id-marker=null&key-marker="), InlineData("uploads&upload-id-marker=0&key-marker=")]
    public async Task Listing_continues_after_the_common_prefix_of_its_marker(string query)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        foreach (string key in new[] { "d/1", "d/2", "e/1" })
            await Task.WhenAll(bucket.PutAsync(key, []), bucket.StartUploadAsync(key));

        foreach (string marker in new[] { "d/", "d/1" })
            Assert.Equal(["e/"], (await bucket.GetAsync($"?delimiter=/&{query}{marker}")).All("CommonPrefixes"));
    }

    [Fact]
    public async Task Continuation_token_overrides_start_after()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await Task.WhenAll(bucket.PutAsync("1", []), bucket.PutAsync("2", []), bucket.PutAsync("3", []));

        string token = (await bucket.GetAsync("?list-type=2&max-keys=1")).All("NextContinuationToken")[0];

        Assert.Equal(["2", "3"], (await bucket.GetAsync($"?list-type=2&continuation-token={token}&start-after={token}")).All("Key"));
    }

    [Fact]
    public async Task A_plus_sign_in_a_copy_source_means_a_space_if_the_key_with_a_space_exists()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("a+b", [1]);
        Assert.Equal([1], await CopyAsync("a+b"));

        await bucket.PutAsync("a b", [2]);
        Assert.Equal([2], await CopyAsync("a+b"));
        Assert.Equal([1], await CopyAsync("a%2Bb"));

        async Task<byte[]> CopyAsync(string source)
        {
            await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/{source}");
            return (await bucket.GetAsync("copy")).Body;
        }
    }

    [Fact]
    public async Task Condition_in_a_presigned_URL_cannot_be_overridden_by_a_header()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        S3Signer signer = new(new Uri(bucket.Network.S3.Url), bucket.Key!.AccessKey, bucket.Key.SecretKey, TimeProvider.System);
        Uri link = signer.Presign(HttpMethod.Put, $"/{bucket.Name}/key", TimeSpan.FromHours(1), new() { ["If-None-Match"] = "*" });

        (await bucket.SendAsync(new HttpRequestMessage(HttpMethod.Put, link))).Is("200");
        (await bucket.SendAsync(new HttpRequestMessage(HttpMethod.Put, link) { Headers = { { "If-None-Match", "\"other\"" } } }))
            .Is("412 PreconditionFailed");
    }

    [Fact]
    public async Task Aborting_a_completed_upload_succeeds_and_a_copy_has_a_single_part()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string upload = await bucket.StartUploadAsync("parts");
        string md5 = (await bucket.PutAsync($"parts?partNumber=1&uploadId={upload}", [1, 2])).Headers["ETag"];
        (await bucket.CompleteAsync("parts", upload, [(1, md5)])).Is("200");

        await bucket.DeleteAsync($"parts?uploadId={upload}");

        Assert.Equal([md5], (await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/parts")).All("ETag"));
        await bucket.AssertHoldsAsync("parts", [1, 2]);
    }

    [Fact, Scenario]
    public async Task Copy_larger_than_Amazons_limit_keeps_its_multipart_ETag()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("part", TestBucket.Bytes(16 << 20));
        string upload = await bucket.StartUploadAsync("large");
        List<(int, string)> parts = [];
        for (int number = 1; number <= 321; number++)
        {
            string target = $"large?partNumber={number}&uploadId={upload}";
            Reply part = await bucket.PutAsync(target, [], $"x-amz-copy-source: {bucket.Name}/part");
            parts.Add((number, part.All("ETag")[0]));
        }

        string etag = (await bucket.CompleteAsync("large", upload, [.. parts])).Is("200").All("ETag")[0];

        Assert.Equal([etag], (await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/large")).All("ETag"));
    }

    [Fact]
    public async Task Long_but_typical_policy_allows_the_largest_bulk_delete()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string ranges = string.Join(',', Enumerable.Range(0, 700).Select(static number => $"\"10.{number / 256}.{number % 256}.0/24\""));
        string[] conditions =
        [
            $$"""{"IpAddress": {"aws:SourceIp": [{{ranges}}]} }""", .. Enumerable.Repeat("""{"Bool": {"aws:SecureTransport": true}}""", 30),
        ];
        string statements = string.Join(',', conditions.Select(static condition =>
            $$"""{"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "*", "Condition": {{condition}} }"""));
        (await bucket.SendAsync("PUT ?policy", $$"""{"Statement": [{{statements}}]}""".ToUtf8())).Is("204");

        string keys = string.Concat(Enumerable.Range(0, 1000).Select(static number => $"<Object><Key>{number}</Key></Object>"));
        Assert.Equal(1000, (await bucket.SendAsync("POST ?delete", $"<Delete>{keys}</Delete>".ToUtf8())).Is("200").All("Deleted").Length);
    }

    [Fact]
    public async Task A_policy_can_deny_GetObjectAttributes_for_a_readable_object()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", [1]);
        string policy = """{"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObjectAttributes", "Resource": "*"}}""";
        (await bucket.SendAsync("PUT ?policy", policy.ToUtf8())).Is("204");

        (await bucket.SendAsync("GET key?attributes", headers: "x-amz-object-attributes: ETag")).Is("403 AccessDenied");
        await bucket.AssertHoldsAsync("key", [1]);
    }

    [Fact]
    public async Task A_policy_may_have_a_byte_order_mark()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string policy = """{"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "*"}}""";
        foreach (Encoding encoding in new[] { Encoding.UTF8, Encoding.Unicode })
        {
            (await bucket.SendAsync("PUT ?policy", [.. encoding.Preamble, .. encoding.GetBytes(policy)])).Is("204");
            Assert.Equal(policy, (await bucket.GetAsync("?policy")).Text);
        }
    }
}
