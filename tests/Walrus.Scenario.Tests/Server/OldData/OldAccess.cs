using System.Net;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Recorded permissions: users and their keys, a bucket with a policy, and a bucket with ACLs.</summary>
internal static class OldAccess
{
    private const string Alice = "alice.json", Bob = "bob.json", OfOneBucket = "bucket-key.json";

    private const string Policy = """
        {"Version":"2012-10-17","Statement":[
        {"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::shared/open/*"},
        {"Effect":"Allow","Principal":{"AWS":"arn:aws:iam:::user/alice"},"Action":["s3:GetObject","s3:PutObject"],
        "Resource":"arn:aws:s3:::shared/*"},
        {"Effect":"Allow","Principal":{"AWS":"bob"},"Action":"s3:ListBucket","Resource":"arn:aws:s3:::shared",
        "Condition":{"StringLike":{"s3:prefix":"open/*"}}},
        {"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::shared/open/secret"}]}
        """;

    public static async Task FillAsync(OldNetwork network, S3Probe root)
    {
        await network.CreateKeyAsync(Alice, "user=alice");
        await network.CreateKeyAsync(Bob, "user=bob");
        await root.CallAsync("PUT /shared");
        await network.CreateKeyAsync(OfOneBucket, "bucket=shared");
        foreach (string key in (string[])["open/page", "open/secret", "inner"])
            await root.CallAsync($"PUT /shared/{key}", key);
        await root.CallAsync("PUT /shared?policy", Policy, expected: HttpStatusCode.NoContent);

        await root.CallAsync("PUT /granted", headers: new() { ["x-amz-grant-read"] = "id=bob", ["x-amz-grant-write"] = "id=alice" });
        await root.CallAsync("DELETE /granted?publicAccessBlock", expected: HttpStatusCode.NoContent);
        await root.CallAsync("PUT /granted/for-alice", "for alice", new() { ["x-amz-grant-read"] = "id=alice" });
        await root.CallAsync("PUT /granted/for-all", "for all", new() { ["x-amz-acl"] = "public-read" });
        await (await network.SignInAsync(Alice)).CallAsync("PUT /granted/by-alice", "by alice");
    }

    public static async Task AssertAsync(OldNetwork network, S3Probe root)
    {
        S3Probe alice = await network.SignInAsync(Alice), bob = await network.SignInAsync(Bob);
        await AssertPolicyAsync(root, alice, bob);
        await AssertAclsAsync(root, alice, bob);

        S3Probe limited = await network.SignInAsync(OfOneBucket);
        Assert.Equal("inner", await limited.CallAsync("GET /shared/inner"));
        await limited.AssertDeniedAsync("GET /history/note");
    }

    private static async Task AssertPolicyAsync(S3Probe root, S3Probe alice, S3Probe bob)
    {
        Assert.Equal(Policy.ReplaceLineEndings(), (await root.CallAsync("GET /shared?policy")).ReplaceLineEndings());
        Assert.Equal("open/page", await root.ReadAnonymouslyAsync("/shared/open/page"));
        Assert.Null(await root.ReadAnonymouslyAsync("/shared/open/secret"));
        Assert.Null(await root.ReadAnonymouslyAsync("/shared/inner"));

        Assert.Equal("inner", await alice.CallAsync("GET /shared/inner"));
        await alice.CallAsync("PUT /shared/new", "new");
        await alice.AssertDeniedAsync("GET /shared/open/secret");
        await alice.AssertDeniedAsync("DELETE /shared/inner");

        Assert.Equal(["open/page", "open/secret"], (await bob.CallAsync("GET /shared?prefix=open/")).ValuesOf("Key"));
        await bob.AssertDeniedAsync("GET /shared");
        await bob.AssertDeniedAsync("GET /shared/inner");
    }

    private static async Task AssertAclsAsync(S3Probe root, S3Probe alice, S3Probe bob)
    {
        Assert.Equal(["admin", "bob", "READ", "alice", "WRITE"], (await root.CallAsync("GET /granted?acl")).ValuesOf("ID", "Permission"));
        Assert.Equal(["by-alice", "for-alice", "for-all"], (await bob.CallAsync("GET /granted")).ValuesOf("Key"));
        await alice.AssertDeniedAsync("GET /granted");
        await bob.AssertDeniedAsync("PUT /granted/new", "new");

        Assert.Equal("for alice", await alice.CallAsync("GET /granted/for-alice"));
        await bob.AssertDeniedAsync("GET /granted/for-alice");
        Assert.Equal("for all", await root.ReadAnonymouslyAsync("/granted/for-all"));
        Assert.Null(await root.ReadAnonymouslyAsync("/granted/for-alice"));
        Assert.Equal(["alice", "alice", "FULL_CONTROL"], (await alice.CallAsync("GET /granted/by-alice?acl")).ValuesOf("ID", "Permission"));
    }
}
