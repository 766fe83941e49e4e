using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.S3.Protocol;

/// <summary>Tests every route with every kind of caller, under ACLs and policies.</summary>
public sealed class AccessTests(Networks networks)
{
    private const string Upload = "uploadId=unknown";

    private static readonly string[] ObjectReads = ["GET key", "HEAD key", "GET key?attributes", "GET key?walrus"];
    private static readonly string[] ObjectDetails = ["GET key?acl", "GET key?tagging", "GET key?retention", "GET key?legal-hold"];
    private static readonly string[] Listings = ["GET ", "HEAD ", "GET ?list-type=2"];
    private static readonly string[] OfVersions = ["GET ?versions", "GET ?walrus"];

    private static readonly string[] Settings =
        ["acl", "policy", "ownershipControls", "publicAccessBlock", "versioning", "object-lock", "cors", "lifecycle", "tagging",
            "encryption", "website"];

    private static readonly string[] SettingReads =
    [
        .. Settings.Concat(["location", "requestPayment", "policyStatus", "logging", "notification", "accelerate"])
            .Select(static name => $"GET ?{name}"),
    ];

    private static readonly string[] Stores =
        ["PUT new", "POST new?uploads", $"PUT new?partNumber=1&{Upload}", $"POST new?{Upload}", "POST "];

    private static readonly string[] Deletes = ["DELETE missing", "POST ?delete", $"GET new?{Upload}", $"DELETE new?{Upload}"];
    private static readonly string[] ObjectChanges =
        ["PUT key?acl", "PUT key?tagging", "DELETE key?tagging", "PUT key?retention", "PUT key?legal-hold"];

    private static readonly string[] BucketChanges =
        [.. Settings.Select(static name => $"PUT ?{name}"), "DELETE ?cors", "DELETE ?lifecycle", "DELETE ?tagging", "DELETE ?encryption",
            "DELETE "];

    private static readonly string[] Reads = [.. ObjectReads, .. ObjectDetails, .. Listings, .. SettingReads, .. OfVersions];
    private static readonly string[] OfObjects = [.. Reads, "GET ?uploads", .. Stores, .. Deletes, .. ObjectChanges];
    private static readonly string[] All = [.. OfObjects, .. BucketChanges];

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Access_is_denied_by_default(Database database)
    {
        Callers callers = await CreateAsync(database);

        await AssertAllowedAsync(callers.Owner, All);
        await AssertAllowedAsync(callers.OfBucket, OfObjects);
        await AssertAllowedAsync(callers.Reader, Reads);
        await AssertAllowedAsync(callers.Stranger, []);
        await AssertAllowedAsync(callers.Anonymous, []);
    }

    [Fact]
    public async Task Public_bucket_is_readable_by_everyone_except_for_its_private_objects()
    {
        Callers callers = await CreateAsync(Database.Sqlite, "x-amz-acl: public-read");
        await callers.Owner.PutAsync("secret", [1], "x-amz-acl: private");

        string[] open = [.. ObjectReads, .. Listings, "GET ?location"];
        await AssertAllowedAsync(callers.Stranger, open);
        await AssertAllowedAsync(callers.Anonymous, open);
        (await callers.Anonymous.SendAsync("GET secret")).Is("403 AccessDenied");
        Assert.Contains("s3:GetObject", (await callers.Owner.GetAsync("?policy")).Text, StringComparison.Ordinal);

        await callers.Owner.DeleteAsync("?policy");
        await AssertAllowedAsync(callers.Anonymous, []);
    }

    [Theory]
    [InlineData("x-amz-acl: private", null), InlineData("x-amz-acl: public-read", null)]
    [InlineData("x-amz-acl: private", "Allow"), InlineData("x-amz-acl: private", "Deny")]
    public async Task Version_copy_and_management_routes_follow_the_same_access_rules(string acl, string? effect)
    {
        Callers callers = await CreateAsync(Database.Sqlite, acl);
        (TestBucket owner, string source) = (callers.Owner, $"x-amz-copy-source: {callers.Owner.Name}/key");
        await owner.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        string old = (await owner.PutAsync("key", [2])).Headers["x-amz-version-id"];
        await owner.PutAsync("key", [3]);
        TestBucket[] writers = [owner, callers.OfBucket], users = [.. writers, callers.Reader];
        TestBucket[] all = [.. users, callers.Stranger, callers.Anonymous];
        if (effect == "Allow")
        {
            await owner.SetPolicyAsync("""
                {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/stranger"}, "Action": "s3:*", "Resource": "ARN/*"}
                """);
            (writers, users) = ([.. writers, callers.Stranger], [.. users, callers.Stranger]);
        }
        else if (effect == "Deny")
        {
            await owner.SetPolicyAsync("""{"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "ARN/*"}""");
            (writers, users) = ([], []);
        }

        string[] management =
        [
            "GET /_walrus/keys", "POST /_walrus/keys", "DELETE /_walrus/keys/x", $"PUT /_walrus/quotas/{owner.Name}?bytes=1",
            "GET /_walrus/verify", "GET /_walrus/extents?ids=1", "POST /_walrus/snapshot", "GET /_walrus/restore", "POST /_walrus/restore",
            "GET /_walrus/restore-locked", "POST /_walrus/restore-locked", "POST /_walrus/discard-snapshot", "GET /_walrus/blobs/x",
        ];
        (string Line, string Headers, TestBucket[] Allowed)[] routes =
        [
            ($"GET key?versionId={old}", "", users), ($"GET key?acl&versionId={old}", "", users),
            ($"GET key?tagging&versionId={old}", "", users), ($"DELETE key?tagging&versionId={old}", "", writers),
            ("PUT copy", source, writers), ($"PUT copy?partNumber=1&{Upload}", source, writers),
            ($"DELETE key?versionId={old}", "", writers), ("GET /", "", all[..^1]), ("GET /_walrus/status", "", all[..^1]),
            ($"GET key?walrus-receipt&versionId={old}", "", users),
            ("DELETE ?ownershipControls", "", [owner]), ("DELETE ?publicAccessBlock", "", [owner]), ("DELETE ?policy", "", [owner]),
            .. management.Select(static line => (line, "", Array.Empty<TestBucket>())),
        ];

        foreach ((string line, string headers, TestBucket[] allowed) in routes)
        {
            // Send the denied requests first, while they would still change something if allowed.
            foreach (TestBucket caller in all.OrderBy(allowed.Contains))
            {
                Reply reply = await caller.SendAsync(line, headers: headers);
                Assert.True(reply.Status != 403 == allowed.Contains(caller), $"{line}: caller {all.IndexOf(caller)} got {reply.Outcome}");
            }
        }
    }

    [Fact]
    public async Task ACL_grants_its_permissions_unless_public_access_is_blocked()
    {
        Callers callers = await CreateAsync(Database.Sqlite, "x-amz-acl: public-read-write");
        await callers.Owner.PutAsync("key?acl", [], "x-amz-grant-read: id=stranger|x-amz-grant-read-acp: id=stranger");
        string[] ofBucket =
            [.. Listings, .. OfVersions, "GET ?uploads", .. Stores, .. Deletes], ofObject = [.. ObjectReads, "GET key?acl"];

        await AssertAllowedAsync(callers.Anonymous, ofBucket);
        await AssertAllowedAsync(callers.Stranger, [.. ofBucket, .. ofObject]);
        await AssertAllowedAsync(callers.Reader, Reads);

        await callers.Owner.SetAsync("?publicAccessBlock", "PublicAccessBlockConfiguration", "<IgnorePublicAcls>true</IgnorePublicAcls>");
        await AssertAllowedAsync(callers.Anonymous, []);
        await AssertAllowedAsync(callers.Stranger, ofObject);
    }

    [Fact]
    public async Task Policy_grants_its_actions_and_denials_take_precedence()
    {
        Callers callers = await CreateAsync(Database.Sqlite);
        await callers.Owner.SetPolicyAsync(
            """{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "ARN/k?y"}""",
            """{"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/stranger"}, "Action": "s3:*", "Resource": ["ARN", "ARN/*"]}""",
            """{"Effect": "Deny", "Principal": "*", "Action": ["s3:PutObject", "s3:GetBucketPolicy"], "Resource": ["ARN", "ARN/n*"]}""");

        await AssertAllowedAsync(callers.Anonymous, ObjectReads);
        await AssertAllowedAsync(callers.Stranger, [.. All.Except([.. Stores, "GET ?policy"])]);
        await AssertAllowedAsync(callers.Owner, [.. All.Except(Stores)]);
        await AssertAllowedAsync(callers.OfBucket, [.. OfObjects.Except(Stores)]);
        await AssertAllowedAsync(callers.Reader, Reads);
    }

    [Theory]
    [InlineData("""{"StringEquals": {"s3:ExistingObjectTag/a": "b"}}""", "", "200")]
    [InlineData("""{"StringEquals": {"s3:ExistingObjectTag/A": "b"}}""", "", "403 AccessDenied")]
    [InlineData("""{"StringLike": {"AWS:Referer": "https://*.example/*"}}""", "Referer: https://www.example/page", "200")]
    [InlineData("""{"StringLike": {"aws:Referer": "https://*.example/*"}}""", "", "403 AccessDenied")]
    [InlineData("""{"StringLikeIfExists": {"aws:Referer": "x"}}""", "", "200")]
    [InlineData("""{"StringNotEquals": {"aws:username": ["stranger", "other"]}}""", "", "403 AccessDenied")]
    [InlineData("""{"StringEquals": {"aws:UserAgent": "${aws:username}"}}""", "User-Agent: stranger", "200")]
    [InlineData("""{"Bool": {"aws:SecureTransport": true}}""", "", "403 AccessDenied")]
    [InlineData("""{"DateLessThan": {"aws:CurrentTime": "2001-01-01T00:00:00Z"}}""", "", "403 AccessDenied")]
    [InlineData("""{"DateGreaterThanEquals": {"aws:CurrentTime": "2001-01-01T00:00:00Z"}, "Null": {"s3:VersionId": "true"}}""", "", "200")]
    [InlineData("""{"IpAddress": {"aws:SourceIp": "192.0.2.0/24"}}""", "", "403 AccessDenied")]
    public async Task Statement_applies_only_if_its_condition_is_met(string condition, string headers, string outcome)
    {
        Callers callers = await CreateAsync(Database.Sqlite);
        await callers.Owner.PutAsync("key", [1], "x-amz-tagging: a=b");
        await callers.Owner.SetPolicyAsync(
            $$"""{"Effect": "Allow", "Principal": "*", "Action": "s3:Get*", "Resource": "ARN/*", "Condition": {{condition}}}""");

        (await callers.Stranger.SendAsync("GET key", headers: headers)).Is(outcome);
    }

    [Fact]
    public async Task Policy_that_requires_a_header_does_not_block_multipart_parts()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.SetPolicyAsync("""
            {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "ARN/*",
                "Condition": {"Null": {"s3:x-amz-server-side-encryption": "true"}}}
            """);

        (await bucket.SendAsync("POST key?uploads")).Is("403 AccessDenied");
        string upload = await bucket.StartUploadAsync("key", "x-amz-server-side-encryption: AES256");
        string etag = (await bucket.PutAsync($"key?partNumber=1&uploadId={upload}", [1])).Headers["ETag"];
        (await bucket.CompleteAsync("key", upload, [(1, etag)])).Is("200");
    }

    [Theory]
    [InlineData("{", "not valid JSON")]
    [InlineData("""{"Statement": []}""", "at least one")]
    [InlineData("""{"Statement": {"Effect": "Permit"}}""", "Allow or Deny")]
    [InlineData("""{"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObjekt", "Resource": "*"}}""", "s3:GetObjekt")]
    [InlineData(
        """{"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "arn:aws:s3:::other/*"}}""", "not in this bucket")]
    [InlineData("""{"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*", "Condtion": {}}}""", "Condtion")]
    [InlineData("""{"Statement": {"Effect": "Allow", "NotPrincipal": {"AWS": "a"}, "Action": "*", "Resource": "*"}}""", "NotPrincipal")]
    [InlineData(
        """{"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*", "Condition": {"Bool": {"aws:x": true}}}}""",
        "aws:x")]
    public async Task Invalid_or_unsupported_policy_is_rejected(string policy, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        Assert.Contains(
            words, (await bucket.SendAsync("PUT ?policy", policy.ToUtf8())).Is("400 MalformedPolicy").Text, StringComparison.Ordinal);
    }

    /// <summary>
    /// Calls every route and asserts which are allowed. The bucket setting documents are invalid, so allowed requests change no setting.
    /// </summary>
    private static async Task AssertAllowedAsync(TestBucket caller, string[] expected)
    {
        List<string> allowed = [];
        foreach (string line in All)
        {
            Reply reply = line == "POST "
                ? await caller.PostFormAsync(new() { ["key"] = "new" }, [1])
                : await caller.SendAsync(line, BodyOf(line));
            if (reply.Status != 403 && !(line == "POST ?delete" && reply.All("Code").Contains("AccessDenied")))
                allowed.Add(line);
        }

        Assert.Equal(expected.Order(), allowed.Order());
    }

    private static byte[]? BodyOf(string line) => (line switch
    {
        "POST ?delete" => "<Delete><Object><Key>missing</Key></Object></Delete>",
        "PUT key?tagging" => "<Tagging><TagSet/></Tagging>",
        "PUT key?retention" => "<Retention/>",
        "PUT key?legal-hold" => "<LegalHold><Status>OFF</Status></LegalHold>",
        _ => null,
    })?.ToUtf8();

    private async Task<Callers> CreateAsync(Database database, string acl = "")
    {
        TestBucket root = await networks.CreateBucketAsync(database) with { Name = networks.NewName() };
        TestBucket owner = await root.WithNewKeyAsync("user=owner");
        await owner.PutAsync("", [], acl);
        await owner.PutAsync("key", [1]);
        return new Callers(
            owner, await root.WithNewKeyAsync($"bucket={root.Name}"), await root.WithNewKeyAsync("user=owner&read-only=true"),
            await root.WithNewKeyAsync("user=stranger"), root with { Key = null });
    }

    private sealed record Callers(TestBucket Owner, TestBucket OfBucket, TestBucket Reader, TestBucket Stranger, TestBucket Anonymous);
}
