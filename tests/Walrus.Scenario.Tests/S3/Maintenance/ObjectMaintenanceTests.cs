using System.Net;
using System.Security.Cryptography;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class ObjectMaintenanceTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Lifecycle_rules_delete_matching_versions_unless_they_are_locked(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network) with { Name = "locked" };
        await bucket.PutAsync("", [], "x-amz-bucket-object-lock-enabled: true");
        string[] old = ["logs/expired", "logs/untagged", "other", "history", "history", "history", "history", "held", "held", "held"];
        foreach ((int index, string key) in old.Index())
            await bucket.PutAsync(
                key, [(byte)index], index switch { 0 or 2 => "x-amz-tagging: kind=log", 7 => "x-amz-object-lock-legal-hold: ON", _ => "" });
        await bucket.DeleteAsync("only a marker");
        await bucket.StartUploadAsync("abandoned");
        await AgeAsync(bucket, days: 3);
        await bucket.PutAsync("logs/young", [1], "x-amz-tagging: kind=log");
        await bucket.StartUploadAsync("recent");

        await bucket.SetAsync("?lifecycle", "LifecycleConfiguration", """
            <Rule><ID>logs</ID><Status>Enabled</Status><Expiration><Days>2</Days></Expiration>
                <Filter><And><Prefix>logs/</Prefix><Tag><Key>kind</Key><Value>log</Value></Tag></And></Filter></Rule>
            <Rule><Status>Disabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>
            <Rule><Status>Enabled</Status><Filter/><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
                <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions>
                </NoncurrentVersionExpiration>
                <AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule>
            """);
        await bucket.WaitAsync(minutes: 1);

        Assert.Equal(["held", "history", "logs/untagged", "logs/young", "other"], await bucket.ListAsync());
        Assert.Equal(
            ["held", "held", "held", "history", "history", "logs/expired", "logs/expired", "logs/untagged", "logs/young", "other"],
            (await bucket.GetAsync("?versions")).All("Key"));
        Assert.Equal(["recent"], (await bucket.GetAsync("?uploads")).All("Key"));
        Assert.EndsWith(
            "00:00:00 GMT\", rule-id=\"logs\"", (await bucket.GetAsync("logs/young")).Headers["x-amz-expiration"],
            StringComparison.Ordinal);
        Assert.Empty(await bucket.VerifyAsync());
    }

    [Theory]
    [InlineData(
        "<Status>Enabled</Status><Filter><Suffix>.log</Suffix></Filter><Expiration><Days>1</Days></Expiration>", "400 MalformedXML",
        "Suffix")]
    [InlineData("<Status>Enabled</Status><Expiration><Days>0</Days></Expiration>", "400 InvalidArgument", "Days")]
    [InlineData("<Status>Enabled</Status><Expiration><Date>2030-01-01T12:00:00Z</Date></Expiration>", "400 InvalidArgument", "midnight")]
    [InlineData("<Status>Enabled</Status>", "400 InvalidRequest", "does nothing")]
    [InlineData("<Status>Enabled</Status><Transition/>", "501 NotImplemented", "transitions")]
    public async Task Unsupported_lifecycle_rule_is_rejected(string rule, string outcome, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        Reply reply = await bucket.SendAsync(
            "PUT ?lifecycle", $"<LifecycleConfiguration><Rule>{rule}</Rule></LifecycleConfiguration>".ToUtf8());

        Assert.Contains(words, reply.Is(outcome).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("?acl")]
    [InlineData("key?acl")]
    public async Task Object_that_becomes_private_is_encrypted_and_its_plaintext_blob_is_deleted(string target)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: true);
        byte[] bytes = TestBucket.Bytes(70_000);
        string etag =
            (await bucket.PutAsync("key", bytes)).Headers["ETag"], plain = $"/v1/blobs/{(await bucket.LocateAsync("key")).BlobIds[0]}";
        Assert.Equal(bytes, await network.Gateway.GetByteArrayAsync(plain));

        await bucket.PutAsync(target, [], "x-amz-acl: private");
        (await (bucket with { Key = null }).SendAsync("GET key")).Is("403 AccessDenied");
        await bucket.WaitAsync(minutes: 50);

        Assert.Equal(HttpStatusCode.NotFound, (await network.Gateway.GetAsync(plain)).StatusCode);
        Reply reply = await bucket.GetAsync("key");
        Assert.Equal((etag, "AES256"), (reply.Headers["ETag"], reply.Headers["x-amz-server-side-encryption"]));
        Assert.Equal(bytes, reply.Body);
        Assert.Empty(await bucket.Service<CatalogDatabase>().QueryAsync(BucketTable.ListWalkedBucketsAsync));
    }

    [Theory]
    [InlineData(Database.Sqlite, false, "")]
    [InlineData(Database.Postgres, true, "", Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData(Database.Sqlite, true, "x-amz-acl: public-read")]
    public async Task Deleted_public_file_is_purged_from_a_quilt_with_private_files(Database database, bool hasVersions, string acl)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: true);
        if (hasVersions)
            await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        for (int index = 0; index < 4; index++)
            await bucket.PutAsync($"private {index}", TestBucket.Bytes(1000, index), "x-amz-acl: private");
        byte[] bytes = TestBucket.Bytes(1001);
        Reply stored = await bucket.PutAsync("public", bytes, acl);
        await bucket.WaitAsync(minutes: 5);
        string file = $"/v1/blobs/by-quilt-patch-id/{(await bucket.GetAsync("public")).Headers["x-walrus-quilt-patch-id"]}";
        Assert.Equal(bytes, await network.Gateway.GetByteArrayAsync(file));

        await bucket.DeleteAsync("public");
        foreach (int hours in new[] { 1, 6, 1 })
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(hours));

        Assert.Equal(HttpStatusCode.NotFound, (await network.Gateway.GetAsync(file)).StatusCode);
        await bucket.AssertHoldsAsync("private 0", TestBucket.Bytes(1000));
        if (hasVersions)
            await bucket.AssertHoldsAsync($"public?versionId={stored.Headers["x-amz-version-id"]}", bytes);
    }

    [Fact]
    public async Task Object_with_a_customer_key_requires_that_key_after_copying_and_packing()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: true);
        byte[] bytes = TestBucket.Bytes(3000);
        await bucket.PutAsync("key", bytes, KeyHeaders(1));
        await bucket.PutAsync("copy", [], $"x-amz-copy-source: bucket/key|{KeyHeaders(1, "x-amz-copy-source")}|{KeyHeaders(2)}");
        await bucket.WaitAsync(minutes: 5);

        Assert.Equal(bytes, (await bucket.GetAsync("key", KeyHeaders(1))).Body);
        Assert.Equal(bytes, (await bucket.GetAsync("copy", KeyHeaders(2))).Body);
        (await bucket.SendAsync("GET key")).Is("400 InvalidRequest");
        (await bucket.SendAsync("GET key", headers: KeyHeaders(2))).Is("400 InvalidArgument");
        (await bucket.SendAsync("PUT loot", headers: "x-amz-copy-source: bucket/key")).Is("400 InvalidRequest");

        // The server's own key cannot decrypt the extent.
        Extent extent = (await bucket.Service<CatalogDatabase>().QueryAsync(
            static db => db.LookUpAsync("", "bucket", "key", withExtent: true))).FirstExtent!;
        Assert.ThrowsAny<CryptographicException>(() => bucket.Service<S3Setup>().Key.Open("extent", extent.SealedKey));

        static string KeyHeaders(int seed, string prefix = "x-amz")
        {
            (string name, byte[] key) = ($"{prefix}-server-side-encryption-customer", TestBucket.Bytes(32, seed));
            return $"{name}-algorithm: AES256|{name}-key: {Convert.ToBase64String(key)}|{name}-key-MD5: {new CustomerKey(key).Md5}";
        }
    }

    /// <summary>Backdates the objects, because they use the machine's clock, which a test cannot advance.</summary>
    internal static Task AgeAsync(TestBucket bucket, int days) => bucket.Service<CatalogDatabase>().WriteAsync(
        db =>
        {
            long age = (long)TimeSpan.FromDays(days).TotalMilliseconds;
            db.Execute("UPDATE object SET modified = modified - $1", age);
            db.Execute("UPDATE object_version SET modified = modified - $1, superseded = superseded - $1", age);
            db.Execute("UPDATE upload SET created = created - $1", age);
        },
        CancellationToken.None);
}
