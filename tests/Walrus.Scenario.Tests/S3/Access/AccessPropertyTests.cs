using CsCheck;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>Tests generated policies, ACLs and public access blocks with real requests from every kind of caller.</summary>
public sealed class AccessPropertyTests(Networks networks)
{
    private static readonly string[] Keys = ["a/1", "b/2"];
    private static readonly string[] Settings =
    [
        "policy", "acl", "publicAccessBlock", "ownershipControls", "versioning", "object-lock", "encryption", "cors", "lifecycle",
        "tagging",
    ];

    private static readonly Gen<string> AnyAcl = Pick([.. AmazonModel.Acls.Keys]);

    private static readonly Gen<ModelStatement> AnyStatement =
        from effect in Pick("Allow", "Allow", "Deny")
        from principal in Pick("*", "*", AmazonModel.Friend, AmazonModel.Owner)
        from action in Pick(
            "s3:*", "s3:Get*", "s3:GetObject", "s3:PutObject", "s3:PutObject*", "s3:PutObjectAcl", "s3:*Tagging", "s3:List*", "s3:Delete*")
        from isNotAction in Gen.Int[0, 7]
        from resource in Pick("*", "*", "a/*", "?/2", "*/*1")
        from condition in Pick<string[]>(
            [], [], [], ["StringLike", "aws:Referer", "*.example"], ["StringNotLike", "aws:Referer", "w*"],
            ["StringLikeIfExists", "s3:x-amz-acl", "private"], ["StringEquals", "s3:RequestObjectTag/t", "1"],
            ["StringNotEquals", "s3:prefix", "a/"], ["Null", "s3:x-amz-acl", "false"])
        select new ModelStatement(effect, principal, action, isNotAction == 0, resource, condition);

    private static readonly Gen<AmazonModel> AnyModel =
        from policy in AnyStatement.Array[0, 3]
        from bucketAcl in AnyAcl
        from objectAcl in AnyAcl
        from block in Gen.Int[0, 7]
        select new AmazonModel(policy, bucketAcl, objectAcl, IgnoresAcls: block is 0 or 2, RestrictsPolicy: block is 1 or 2);

    [Fact]
    public async Task Access_decisions_match_Amazons_documented_rules()
    {
        Dictionary<string, TestBucket> users = await CreateUsersAsync();
        await AnyModel.ForAllAsync(
            async model =>
            {
                TestBucket owner = await SetUpAsync(users[AmazonModel.Owner], model, createsPublic: false);
                foreach ((string user, TestBucket caller) in users)
                {
                    foreach (Probe probe in ProbesOf(user is "" ? null : user))
                    {
                        bool isAllowed = await probe.IsAllowedAsync(caller with { Name = owner.Name });
                        Assert.True(model.Allows(probe.Request) == isAllowed, $"'{user}': {probe}\n{model}\n{model.ToJson(owner.Name)}");
                    }
                }
            },
            iter: 30);
    }

    [Fact]
    public async Task Writing_back_unchanged_settings_does_not_change_access()
    {
        Dictionary<string, TestBucket> users = await CreateUsersAsync();
        TestBucket root = await networks.CreateBucketAsync();
        await Gen.Select(AnyModel, Gen.Int[0, 2]).ForAllAsync(
            async drawn =>
            {
                // A bucket that was created public reports a policy and ACLs that were never set explicitly.
                (AmazonModel model, int kind) = drawn;
                model = model with { Policy = kind == 0 ? [] : [.. model.Policy.Where(static statement => statement.Effect == "Allow")] };
                TestBucket bucket = root with { Name = (await SetUpAsync(users[AmazonModel.Owner], model, createsPublic: kind < 2)).Name };
                string[] before = await FindReadsAsync(bucket.Name, users.Values);
                int written = 0;
                foreach (string target in Settings.Select(static name => $"?{name}").Concat(Keys.Select(static key => $"{key}?acl")))
                {
                    if (await bucket.SendAsync($"GET {target}") is { Status: 200 } read)
                        written += (await bucket.SendAsync($"PUT {target}", read.Body)).Status < 300 ? 1 : 0;
                }

                // A bucket that blocks or disables ACLs rejects some of these writes.
                Assert.InRange(written, 2, int.MaxValue);
                Assert.Equal(before, await FindReadsAsync(bucket.Name, users.Values));
            },
            iter: 20);
    }

    private static Gen<T> Pick<T>(params T[] values) => Gen.Int[0, values.Length - 1].Select(index => values[index]);

    private static IEnumerable<Probe> ProbesOf(string? user)
    {
        yield return new Probe("GET ?prefix=a/", "", new(user, ["ListBucket"], "", new() { ["s3:prefix"] = "a/" }));
        yield return new Probe("GET ?acl&prefix=b", "", new(user, ["GetBucketAcl"], "", []));
        foreach (string key in Keys)
        {
            Dictionary<string, string> referer = new() { ["aws:Referer"] = "www.example" };
            yield return new Probe($"GET {key}", "Referer: www.example", new(user, ["GetObject"], key, referer));
            yield return new Probe($"GET {key}?acl", "", new(user, ["GetObjectAcl"], key, []));
            yield return new Probe($"GET {key}?tagging", "", new(user, ["GetObjectTagging"], key, []));
        }

        Dictionary<string, string> acl = new() { ["s3:x-amz-acl"] = "public-read" }, tags = new() { ["s3:RequestObjectTag/t"] = "1" };
        yield return new Probe("PUT a/new1", "", new(user, ["PutObject"], "a/new1", []));
        yield return new Probe("PUT c/2", "x-amz-acl: public-read", new(user, ["PutObject", "PutObjectAcl"], "c/2", acl));
        yield return new Probe("POST a/3?uploads", "x-amz-tagging: t=1", new(user, ["PutObject", "PutObjectTagging"], "a/3", tags));
        yield return new Probe("DELETE d/2", "", new(user, ["DeleteObject"], "d/2", []));
        yield return new Probe("POST ?delete", "", new(user, ["DeleteObject"], "a/gone1", []));
    }

    private static async Task<string[]> FindReadsAsync(string bucket, IEnumerable<TestBucket> callers)
    {
        string[] lines =
        [
            "GET ", "GET ?versions", "GET ?uploads", "GET ?acl",
            .. Keys.SelectMany(static key => new[] { $"GET {key}", $"GET {key}?acl", $"GET {key}?versionId=null" }),
        ];
        List<string> allowed = [];
        foreach ((int index, TestBucket caller) in callers.Index())
        {
            foreach (string line in lines)
                allowed.Add($"{index} {line}: {(await (caller with { Name = bucket }).SendAsync(line)).Status}");
        }

        return [.. allowed];
    }

    /// <summary>Creates the users. The empty name identifies the anonymous caller.</summary>
    private async Task<Dictionary<string, TestBucket>> CreateUsersAsync()
    {
        TestBucket root = await networks.CreateBucketAsync();
        Dictionary<string, TestBucket> users = new() { [""] = root with { Key = null } };
        foreach (string user in new[] { AmazonModel.Owner, AmazonModel.Friend, AmazonModel.Stranger })
            users[user] = await root.WithNewKeyAsync($"user={user}");
        return users;
    }

    private async Task<TestBucket> SetUpAsync(TestBucket owner, AmazonModel model, bool createsPublic)
    {
        owner = owner with { Name = networks.NewName() };
        await owner.PutAsync("", [], createsPublic ? "x-amz-acl: public-read" : "");
        if (createsPublic)
            await owner.SetAsync("?versioning", "VersioningConfiguration", "<Status>Suspended</Status>");
        else
            await owner.PutAsync("?acl", [], model.BucketAcl);
        await owner.PutAsync(Keys[0], [], model.ObjectAcl);
        await owner.PutAsync(Keys[1], [], createsPublic ? "" : model.ObjectAcl);
        await owner.SetAsync(
            "?publicAccessBlock", "PublicAccessBlockConfiguration",
            $"<IgnorePublicAcls>{model.IgnoresAcls}</IgnorePublicAcls>"
            + $"<RestrictPublicBuckets>{model.RestrictsPolicy}</RestrictPublicBuckets>");
        if (model.Policy.Length > 0)
            (await owner.SendAsync("PUT ?policy", model.ToJson(owner.Name).ToUtf8())).Is("204");
        return owner;
    }

    private sealed record Probe(string Line, string Headers, ModelRequest Request)
    {
        public async Task<bool> IsAllowedAsync(TestBucket caller)
        {
            bool isBulk = Line == "POST ?delete";
            Reply reply = await caller.SendAsync(
                Line, isBulk ? $"<Delete><Object><Key>{Request.Key}</Key></Object></Delete>".ToUtf8() : null, Headers);
            Assert.True(reply.Status is 200 or 204 or 403, reply.Text);
            return reply.Status != 403 && !(isBulk && reply.All("Code") is ["AccessDenied"]);
        }
    }
}
