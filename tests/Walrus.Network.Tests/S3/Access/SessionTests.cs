using System.Net.Http.Headers;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using static Walrus.Network.Support.S3.Keys;

namespace Walrus.Network.Tests.S3.Access;

/// <summary>Tests <c>AssumeRole</c> and its credentials.</summary>
public sealed class SessionTests(Networks networks)
{
    private const string Call = "Action=AssumeRole&Version=2011-06-15";

    private static readonly string OwnFolder = Policy(Statement("Allow", "*", "ARN/42/*"));

    [Fact]
    public async Task The_sdk_stores_reads_and_presigns_only_within_the_policy_of_its_session()
    {
        TestBucket root = await networks.CreateBucketAsync(), player = await root.WithSessionAsync(OwnFolder);
        using AmazonS3Client sdk = player.CreateSdk();

        await sdk.PutObjectAsync(new PutObjectRequest { BucketName = root.Name, Key = "42/save", ContentBody = "level 3" });
        string link = await sdk.GetPreSignedURLAsync(
            new() { BucketName = root.Name, Key = "42/save", Protocol = Amazon.S3.Protocol.HTTP, Expires = DateTime.UtcNow.AddHours(1) });

        Assert.Equal("level 3", (await root.SendAsync(new HttpRequestMessage(HttpMethod.Get, link))).Is("200").Text);
        AmazonS3Exception refusal = await Assert.ThrowsAsync<AmazonS3Exception>(() => sdk.GetObjectAsync(root.Name, "43/save"));
        Assert.Equal($"The policy of the session does not allow s3:GetObject in the bucket '{root.Name}'.", refusal.Message);
        (await player.PostFormAsync(new() { ["key"] = "42/form" }, [1])).Is("204");
        (await player.PostFormAsync(new() { ["key"] = "43/form" }, [1])).Is("403 AccessDenied");
    }

    [Fact]
    public async Task A_session_cannot_copy_what_only_its_parent_may_read()
    {
        TestBucket root = await networks.CreateBucketAsync();
        await root.PutAsync("43/save", [1]);
        TestBucket player = await root.WithSessionAsync(OwnFolder);

        (await player.SendAsync("PUT 42/copy", [], $"x-amz-copy-source: {root.Name}/43/save")).Is("403 AccessDenied");
    }

    [Fact]
    public async Task A_session_lists_only_the_buckets_that_both_policies_show()
    {
        TestBucket root = await networks.CreateBucketAsync();
        string ofParent = (await networks.CreateBucketAsync()).Name, ofSession = (await networks.CreateBucketAsync()).Name;
        TestBucket parent = await root.WithPolicyKeyAsync(Lists("ARN"), Lists($"arn:aws:s3:::{ofParent}"));
        TestBucket session = await parent.WithSessionAsync(Policy(Lists("ARN"), Lists($"arn:aws:s3:::{ofSession}")));

        Assert.Equal([root.Name], (await session.GetAsync("/")).All("Name"));

        static string Lists(string bucket) => Statement("Allow", "ListBucket", bucket);
    }

    [Fact]
    public async Task A_session_follows_the_current_policy_of_its_parent_under_the_parents_id()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket parent = await root.WithPolicyKeyAsync(Statement("Allow", "*", "ARN/${aws:username}/*"));
        TestBucket session = await parent.WithSessionAsync(Policy(Statement("Allow", "*", "*")));
        string own = $"{parent.Key!.AccessKey}/save";
        await session.PutAsync(own, [1]);
        (await session.SendAsync($"PUT {session.Key!.AccessKey}/save", [1])).Is("403 AccessDenied");

        string readsOnly = Policy(Statement("Allow", "GetObject", "*")).Replace("\"", "\\\"", StringComparison.Ordinal);
        (await root.SendAsync($"PATCH /_walrus/keys/{parent.Key.AccessKey}", $$"""{"policy": "{{readsOnly}}"}""".ToUtf8())).Is("200");

        await session.GetAsync(own);
        (await session.SendAsync($"PUT {own}", [2])).Is("403 AccessDenied");
    }

    [Fact]
    public async Task A_session_ends_with_its_parent_even_if_the_same_key_is_created_again()
    {
        TestBucket root = await networks.CreateBucketAsync();
        S3KeyOrder order = new(AccessKey: $"{root.Name}-game", SecretKey: "game-secret");
        TestBucket session = await (await root.WithKeyAsync(order)).WithSessionAsync();
        await session.PutAsync("save", [1]);

        await root.DeleteAsync($"/_walrus/keys/{order.AccessKey}");
        (await session.SendAsync("GET save")).Is("403 InvalidAccessKeyId");
        await root.WithKeyAsync(order);
        (await session.SendAsync("GET save")).Is("403 InvalidAccessKeyId");
    }

    [Fact]
    public async Task A_token_works_only_whole_and_with_the_id_and_secret_of_its_own_session()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket narrow = await root.WithSessionAsync(OwnFolder), wide = await root.WithSessionAsync();
        string token = wide.Token!;

        await AssertAsync("403 InvalidAccessKeyId", narrow with { Token = null });
        await AssertAsync("400 InvalidToken", narrow with { Token = token });
        await AssertAsync("403 SignatureDoesNotMatch", wide with { Key = wide.Key! with { SecretKey = narrow.Key!.SecretKey } });
        await AssertAsync("403 SignatureDoesNotMatch", wide with { Key = wide.Key! with { SecretKey = root.Key!.SecretKey } });
        await AssertAsync("403 SignatureDoesNotMatch", wide with { Key = wide.Key! with { AccessKey = root.Key!.AccessKey } });
        string[] variants = ["AAAA", "not base64!", token[..^8], token + "AAAA", token[40..] + token[..40], token.Insert(8, " ")];
        foreach (string damaged in variants)
            await AssertAsync("400 InvalidToken", wide with { Token = damaged });
        await AssertAsync("200", wide);

        static async Task AssertAsync(string outcome, TestBucket caller) => (await caller.SendAsync("GET ")).Is(outcome);
    }

    [Fact]
    public async Task An_ordinary_key_ignores_a_token_from_its_environment()
    {
        TestBucket root = await networks.CreateBucketAsync();

        (await (root with { Token = "from-another-service" }).SendAsync("GET ")).Is("200");
    }

    [Fact]
    public async Task A_session_of_root_cannot_administer_listen_lift_a_lock_or_assume_again()
    {
        TestBucket root = await (await networks.CreateBucketAsync()).EnableLockAsync(), session = await root.WithSessionAsync();
        Reply locked = await session.PutAsync("save", [1], $"{Locks.Header(days: 1, "GOVERNANCE")}|x-amz-object-lock-legal-hold: ON");
        const string Bypass = "x-amz-bypass-governance-retention: true";
        byte[] release = "<LegalHold><Status>OFF</Status></LegalHold>".ToUtf8();
        string deletion = $"DELETE save?versionId={locked.Headers["x-amz-version-id"]}";
        string[] lines =
        [
            "GET /_walrus/status", "GET /_walrus/keys", "POST /_walrus/keys", "POST /_walrus/restore", "PUT /new-bucket", "DELETE ?policy",
            $"PUT /_walrus/undo/{root.Name}", "GET ?events=s3:ObjectCreated:*",
        ];

        foreach (string line in lines)
            (await session.SendAsync(line)).Is("403 AccessDenied");
        (await session.SendAsync("PUT save?legal-hold", release)).Is("403 AccessDenied");
        await root.PutAsync("save?legal-hold", release);
        (await session.SendAsync("PUT save?retention", "<Retention/>".ToUtf8(), Bypass)).Is("403 AccessDenied");
        (await session.SendAsync(deletion, headers: Bypass)).Is("403 AccessDenied");
        (await root.SendAsync(deletion, headers: Bypass)).Is("204");
        Assert.Equal("AccessDenied", (await RefuseAsync(session)).ErrorCode);
    }

    [Theory]
    [InlineData("sts:AssumeRole")]
    [InlineData("STS:*")]
    public async Task A_key_whose_policy_denies_assuming_gets_no_session(string action)
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket denied = await root.WithPolicyKeyAsync($$"""{"Effect": "Deny", "Action": "{{action}}"}""");
        TestBucket other = await root.WithPolicyKeyAsync("""{"Effect": "Deny", "Action": "*", "Resource": "ARN/private/*"}""");

        Assert.EndsWith("denies sts:AssumeRole.", (await RefuseAsync(denied)).Message, StringComparison.Ordinal);
        Assert.NotNull((await other.WithSessionAsync()).Token);
    }

    [Theory]
    [InlineData($"{Call}&PolicyArns=&ExternalId=game&DurationSeconds=43200", "200")]
    [InlineData($"{Call}&DurationSeconds=43201", "400 ValidationError")]
    [InlineData($"{Call}&DurationSeconds=899", "400 ValidationError")]
    [InlineData($"{Call}&DurationSeconds=long", "400 ValidationError")]
    [InlineData($"{Call}&RoleSessionName=two+words", "400 ValidationError")]
    [InlineData($"{Call}&PolicyArns.member.1.arn=reader", "400 ValidationError")]
    [InlineData($"{Call}&policy=%7B%7D", "400 ValidationError")]
    [InlineData($"{Call}&Policy=%FF", "400 ValidationError")]
    [InlineData($"{Call}&Policy=", "400 MalformedPolicyDocument")]
    [InlineData($"{Call}&Policy=%7B%7D", "400 MalformedPolicyDocument")]
    [InlineData("Action=AssumeRole", "400 ValidationError")]
    [InlineData("Action=GetCallerIdentity&Version=2011-06-15", "501 NotImplemented")]
    public async Task A_call_gets_a_session_only_if_the_server_can_honor_all_of_it(string form, string outcome) =>
        (await PostAsync(await networks.CreateBucketAsync(), form, signed: form)).Is(outcome);

    [Fact]
    public async Task A_call_needs_a_signature_for_sts_that_covers_its_body()
    {
        TestBucket root = await networks.CreateBucketAsync();
        S3Credentials wrong = root.Key! with { SecretKey = "wrong" };

        (await PostAsync(root, Call, signed: $"{Call}&DurationSeconds=900")).Is("403 SignatureDoesNotMatch");
        (await PostAsync(root with { Key = wrong }, Call, signed: Call)).Is("403 SignatureDoesNotMatch");
        (await root.SendAsync("POST /", Call.ToUtf8())).Is("400 AuthorizationHeaderMalformed");
        (await (root with { Key = null }).SendAsync("POST /", Call.ToUtf8())).Is("403 AccessDenied");
    }

    [Fact]
    public async Task The_largest_policy_gives_a_token_that_proxies_accept_and_a_larger_one_is_refused()
    {
        TestBucket root = await networks.CreateBucketAsync();
        string largest = Policy(Statement("Allow", "*", "*")).PadRight(2048);

        TestBucket session = await root.WithSessionAsync(largest);

        await session.PutAsync("save", [1]);
        Assert.InRange(session.Token!.Length, 2048, 3500);
        await Assert.ThrowsAsync<PackedPolicyTooLargeException>(() => root.WithSessionAsync($"{largest} "));
    }

    private static Task<AmazonSecurityTokenServiceException> RefuseAsync(TestBucket caller) =>
        Assert.ThrowsAsync<AmazonSecurityTokenServiceException>(() => caller.WithSessionAsync());

    /// <summary>Posts a form with the signature of the form <paramref name="signed"/>.</summary>
    private static Task<Reply> PostAsync(TestBucket caller, string form, string signed)
    {
        SignatureV4 signer = new(caller.Key!.SecretKey, DateTimeOffset.UtcNow, service: SignatureV4.StsService);
        string signature = signer.SignRequest(
            "POST", "/", [], [new("host", "localhost"), new("x-amz-date", signer.Time)], SignatureV4.Hash(signed.ToUtf8()));
        HttpRequestMessage request = new(HttpMethod.Post, caller.Network.S3.Url) { Content = new ByteArrayContent(form.ToUtf8()) };
        request.Headers.Add("x-amz-date", signer.Time);
        request.Headers.Authorization = new AuthenticationHeaderValue(
            SignatureV4.Algorithm,
            $"Credential={caller.Key.AccessKey}/{signer.Scope}, SignedHeaders=host;x-amz-date, Signature={signature}");
        return caller.SendAsync(request);
    }
}
