using System.Security.Cryptography;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using static Walrus.Network.Support.S3.Keys;

namespace Walrus.Network.Tests.S3.Access;

/// <summary>Tests the properties of stored access keys.</summary>
public sealed class AccessKeyTests(Networks networks)
{
    private const string Denied = "403 AccessDenied";

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_chosen_id_is_unique_and_can_be_reused_with_other_limits_after_a_deletion(Database database)
    {
        TestBucket root = await networks.CreateBucketAsync(database);
        S3KeyOrder order = new("Zoë's app", $"{root.Name}+app%20", "pässword with spaces", Buckets: [root.Name]);
        TestBucket application = await root.WithKeyAsync(order);
        Assert.Equal(new S3Credentials(order.AccessKey!, order.SecretKey!), application.Key);
        await application.PutAsync("key", [1]);

        string generated = (await root.WithNewKeyAsync("")).Key!.AccessKey;
        foreach (string taken in (string[])[order.AccessKey!, generated, root.Key!.AccessKey])
            (await root.OrderKeyAsync(new(AccessKey: taken))).Is("409 EntityAlreadyExists");
        Reply list = await root.GetAsync("/_walrus/keys");
        Assert.Equal("Zoë's app", list.Json(S3Json.Default.S3KeyBodyArray).Single(key => key.AccessKey == order.AccessKey).Name);
        Assert.DoesNotContain("secretKey", list.Text, StringComparison.Ordinal);

        // Delete the key directly in the database, as another gateway would, so that this gateway is not notified.
        await root.Service<CatalogDatabase>().WriteAsync(db => db.TryDeleteKeyAsync(order.AccessKey!), CancellationToken.None);
        (await application.SendAsync("GET key")).Is("403 InvalidAccessKeyId");
        await root.WithKeyAsync(order with { ReadOnly = true });
        await application.AssertHoldsAsync("key", [1]);
        (await application.SendAsync("PUT key", [2])).Is(Denied);
        await root.DeleteAsync($"/_walrus/keys/{order.AccessKey}");
        (await application.SendAsync("GET key")).Is("403 InvalidAccessKeyId");
    }

    [Fact]
    public async Task A_key_for_several_buckets_uses_their_objects_and_nothing_else()
    {
        TestBucket first = await networks.CreateBucketAsync(), second = await networks.CreateBucketAsync();
        TestBucket other = await networks.CreateBucketAsync();
        (string id, string secret) = await first.Network.S3.CreateKeyAsync([first.Name, second.Name]);
        S3Credentials key = new(id, secret);

        await (first with { Key = key }).PutAsync("key", [1]);
        await (second with { Key = key }).PutAsync("key", [], $"x-amz-copy-source: {first.Name}/key");
        (await (other with { Key = key }).SendAsync("GET ")).Is(Denied);
        (await (second with { Key = key }).SendAsync("DELETE ?policy")).Is(Denied);
        Assert.Equivalent(new[] { first.Name, second.Name }, (await (first with { Key = key }).GetAsync("/")).All("Name"), strict: true);
        await Assert.ThrowsAsync<ArgumentException>(() => first.Network.S3.CreateKeyAsync(buckets: []));
    }

    [Fact]
    public async Task A_key_cannot_cover_the_buckets_of_two_users()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket foreign = await root.WithNewKeyAsync($"user={root.Name}") with { Name = networks.NewName() };
        await foreign.PutAsync("", []);

        Reply refusal = (await root.OrderKeyAsync(new(Buckets: [root.Name, foreign.Name]))).Is("400 InvalidArgument");

        Assert.Contains($"belongs to '{root.Name}'", refusal.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"bucket": "photos"}""", "$.bucket")]
    [InlineData("""{"buckets": []}""", "list of buckets")]
    [InlineData("""{"buckets": ["photos", null]}""", "Invalid bucket name")]
    [InlineData("""{"accessKey": "a/b/c"}""", "without spaces, commas and slashes")]
    [InlineData("""{"secretKey": "hidden"}""", "8 to 1024 characters")]
    [InlineData("""{"name": "two\nlines"}""", "visible characters")]
    [InlineData("""{"policy": ""}""", "not valid JSON")]
    [InlineData("""{"expires": "2020-01-31T12:00:00Z"}""", "2020-01-31 12:00 UTC, which has passed")]
    [InlineData("null", "must be an object")]
    public async Task An_invalid_property_is_refused_with_its_cause(string body, string cause)
    {
        Reply refusal = await (await networks.CreateBucketAsync()).SendAsync("PUT /_walrus/keys", body.ToUtf8());

        Assert.Equal(400, refusal.Status);
        Assert.Contains(cause, refusal.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refusal.Text, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Earlier_releases_can_find_and_decrypt_only_the_keys_that_they_can_enforce(Database database)
    {
        TestBucket root = await networks.CreateBucketAsync(database);
        S3KeyOrder[] extended =
        [
            new(Name: "app"), new(AccessKey: root.Name), new(SecretKey: "a long secret"), new(Buckets: ["one", "two"]),
            new(Policy: Policy(Statement("Allow", "*", "*"))), new(Expires: DateTimeOffset.UtcNow.AddDays(1)),
        ];
        CatalogDatabase catalog = root.Service<CatalogDatabase>();
        MasterKey master = root.Service<S3Setup>().Key;

        S3Credentials plain = (await root.WithKeyAsync(new(User: "admin", Buckets: [root.Name], ReadOnly: true))).Key!;
        Assert.Equal(plain.SecretKey.ToUtf8(), master.Open($"access key {plain.AccessKey}", (await FindAsync(plain.AccessKey))!));
        foreach (S3KeyOrder order in extended)
        {
            string id = (await root.WithKeyAsync(order)).Key!.AccessKey;
            byte[]? box = await FindAsync($"/{id}");
            Assert.Null(await FindAsync(id));
            Assert.All([id, $"/{id}"], name => Assert.ThrowsAny<CryptographicException>(() => master.Open($"access key {name}", box!)));
        }

        Task<byte[]?> FindAsync(string name) =>
            catalog.QueryAsync(db => db.FindAsync("SELECT secret FROM access_key WHERE name = $1", static row => (byte[])row[0], name));
    }
}
