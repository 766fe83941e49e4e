using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using static Walrus.Network.Support.S3.Keys;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>Tests that a request cannot use parameters or headers to get around its access key's policy.</summary>
public sealed class KeyConditionTests(Networks networks)
{
    [Fact]
    public async Task A_prefix_satisfies_a_condition_only_in_a_listing()
    {
        TestBucket root = await networks.CreateBucketAsync();
        string statement = $$$"""
            {"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::{{{root.Name}}}",
             "Condition": {"StringLike": {"s3:prefix": ["", "public/*"]} } }
            """;
        TestBucket app = await root.WithKeyAsync(new(Policy: Policy(statement)));

        foreach (string listing in (string[])["GET ?prefix=public/", "GET ?versions&prefix=public/", "GET ?uploads&prefix=public/"])
            (await app.SendAsync(listing)).Is("200");
        foreach (string other in (string[])["GET ?walrus&prefix=public/", "DELETE ?policy&prefix=public/", "DELETE ?prefix=public/"])
            (await app.SendAsync(other)).Is("403 AccessDenied");

        (await app.SendAsync("GET ?list-type=2")).Is("200");
        foreach (string other in (string[])["GET ?acl", "DELETE ?policy", "DELETE ?lifecycle"])
            (await app.SendAsync(other)).Is("403 AccessDenied");
    }

    [Fact]
    public async Task A_new_bucket_cannot_have_settings_that_the_policy_denies()
    {
        const string All = "arn:aws:s3:::*", Tags = "<Tags><Tag><Key>a</Key><Value>b</Value></Tag></Tags>";
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket app = await root.WithKeyAsync(new(Policy: Policy(
            Statement("Allow", "CreateBucket", All), Statement("Deny", "PutBucketTagging", All),
            Statement("Deny", "PutBucketOwnershipControls", All))));
        string creation = $"PUT /{root.Name}-new";

        (await app.SendAsync(creation, $"<CreateBucketConfiguration>{Tags}</CreateBucketConfiguration>".ToUtf8())).Is("403 AccessDenied");
        (await app.SendAsync(creation, headers: "x-amz-object-ownership: BucketOwnerEnforced")).Is("403 AccessDenied");
        (await app.SendAsync(creation)).Is("200");
    }
}
