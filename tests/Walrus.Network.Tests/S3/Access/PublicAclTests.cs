using Microsoft.Extensions.DependencyInjection;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Network.Tests.S3.Access;

public sealed class PublicAclTests(Networks networks)
{
    private const string Block = "?publicAccessBlock", Root = "PublicAccessBlockConfiguration", Denied = "403 AccessDenied";

    [Theory]
    [InlineData("x-amz-acl: public-read", true)]
    [InlineData("x-amz-grant-read: uri=http://acs.amazonaws.com/groups/global/AllUsers", false)]
    public async Task A_private_bucket_ignores_public_ACLs_until_its_owner_allows_them(string acl, bool deletesBlock)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", [1], acl);
        (await bucket.SendLinkAsync("key")).Is(Denied);

        // Writing the default back changes nothing.
        Reply shown = await bucket.GetAsync(Block);
        Assert.Equal(["true"], shown.All("IgnorePublicAcls"));
        await bucket.PutAsync(Block, shown.Body);
        (await bucket.SendLinkAsync("key")).Is(Denied);

        await (deletesBlock ? bucket.DeleteAsync(Block) : bucket.SetAsync(Block, Root, "<IgnorePublicAcls>false</IgnorePublicAcls>"));

        (await bucket.SendLinkAsync("key")).Is("200");
        (await bucket.SendAsync($"GET {Block}")).Is(deletesBlock ? $"404 NoSuch{Root}" : "200");
    }

    [Theory, Scenario]
    [InlineData(null, "200")]
    [InlineData(true, Denied)]
    public async Task The_upgrade_allows_public_ACLs_once_and_only_where_they_are_in_use(bool? ignoresAll, string outcome)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket used = await TestBucket.CreateAsync(network, "used"), other = await TestBucket.CreateAsync(network, "other");
        await used.PutAsync("key", [1], "x-amz-acl: public-read");
        CatalogDatabase catalog = network.Services(0).GetRequiredService<CatalogDatabase>();
        await catalog.WriteAsync(
            static db => db.Execute("DELETE FROM bucket_setting WHERE id = $1", NoteRows.PublicAcls), CancellationToken.None);

        await PublicAclUpgrade.ApplyAsync(catalog, new S3Settings { IgnoresPublicAcls = ignoresAll });
        await other.PutAsync("key", [1], "x-amz-acl: public-read");
        await PublicAclUpgrade.ApplyAsync(catalog, new S3Settings());

        (await used.SendLinkAsync("key")).Is(outcome);
        (await other.SendLinkAsync("key")).Is(Denied);
    }
}
