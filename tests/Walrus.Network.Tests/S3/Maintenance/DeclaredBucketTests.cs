using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Network.Tests.S3.Maintenance;

public sealed class DeclaredBucketTests(Networks networks)
{
    private const string Page = "Origin: https://app.example", AllowOrigin = "Access-Control-Allow-Origin";

    [Fact, Scenario]
    public async Task Declared_buckets_are_created_with_their_settings_at_startup()
    {
        DeclaredBucket[] declared = DeclaredBucket.TryParseList("public, photos+versioning+cors=https://app.example/+public, public")!;
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, S3Settings = new() { Buckets = declared } });
        TestBucket photos = new(network, "photos", new(network.S3.AccessKey, network.S3.SecretKey));
        TestBucket other = photos with { Name = "public" };

        Assert.Contains("x-amz-version-id", (await photos.PutAsync("key", [1])).Headers);
        Reply read = await (photos with { Key = null }).GetAsync("key", Page);
        Assert.Equal("https://app.example", read.Headers[AllowOrigin]);
        (await (photos with { Key = null }).SendAsync("GET ")).Is("403 AccessDenied");
        (await (photos with { Key = null }).SendAsync("PUT key")).Is("403 AccessDenied");

        Assert.DoesNotContain("x-amz-version-id", (await other.PutAsync("key", [1])).Headers);
        (await (other with { Key = null }).SendAsync("GET key")).Is("403 AccessDenied");
    }

    [Fact]
    public async Task Declared_settings_are_applied_without_changing_user_settings()
    {
        TestBucket bucket = await networks.CreateBucketAsync(), anonymous = bucket with { Key = null };
        await bucket.PutAsync("key", [1]);
        await bucket.SetPolicyAsync("""{"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject", "Resource": "ARN/*"}""");
        await bucket.SetAsync("?cors", "CORSConfiguration", """
            <CORSRule><AllowedOrigin>https://own.example</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule>
            """);

        await bucket.Network.S3.CreateBucketAsync(bucket.Name, publicReads: true, corsOrigins: ["https://app.example"]);
        Assert.Contains(AllowOrigin, (await anonymous.GetAsync("key", Page)).Headers);
        (await bucket.SendAsync("DELETE key")).Is("403 AccessDenied");

        await bucket.Network.S3.CreateBucketAsync(bucket.Name);
        (await anonymous.SendAsync("GET key")).Is("403 AccessDenied");
        (await bucket.SendAsync("DELETE key")).Is("403 AccessDenied");
        Assert.Equal(["https://own.example"], (await bucket.GetAsync("?cors")).All("AllowedOrigin"));
    }

    [Fact]
    public async Task Declaring_public_reads_fails_if_public_policies_are_blocked()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.SetAsync("?publicAccessBlock", "PublicAccessBlockConfiguration", "<BlockPublicPolicy>true</BlockPublicPolicy>");

        Exception refusal = await Assert.ThrowsAsync<S3Exception>(
            () => bucket.Network.S3.CreateBucketAsync(bucket.Name, publicReads: true));

        Assert.Contains("blocks public policies", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>("name", () => bucket.Network.S3.CreateBucketAsync("A"));
        await Assert.ThrowsAsync<ArgumentException>("corsOrigins", () => bucket.Network.S3.CreateBucketAsync("abc", corsOrigins: ["a.b"]));
    }

    [Theory]
    [InlineData("Photos")]
    [InlineData("photos+")]
    [InlineData("photos+pubic")]
    [InlineData("photos+cors=app.example")]
    [InlineData("photos+cors=https://app.example/page")]
    [InlineData("photos+cors=https://*.*.example")]
    [InlineData("photos+undo=7")]
    [InlineData("photos+undo=1M")]
    [InlineData("photos,photos+public")]
    public void An_invalid_bucket_declaration_is_rejected(string text) => Assert.Null(DeclaredBucket.TryParseList(text));
}
