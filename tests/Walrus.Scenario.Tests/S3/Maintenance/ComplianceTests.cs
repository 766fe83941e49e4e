using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.Scenario.Tests.Gateway;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests how compliance-mode locks appear on the ledger. An epoch has 30 days unless a test specifies otherwise.</summary>
public sealed class ComplianceTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Every_locking_operation_creates_permanent_blobs_before_responding(Database database)
    {
        TestBucket bucket = await (await networks.CreateBucketAsync(database, isPublic: true)).EnableLockAsync();
        Dictionary<string, byte[]> objects = await bucket.LockInEveryWayAsync(days: 300);
        await bucket.PutAsync("governed", TestBucket.Bytes(70_000), Locks.Header(300, "GOVERNANCE"));

        foreach ((string key, byte[] bytes) in objects)
        {
            S3ReceiptBody receipt = await bucket.GetReceiptAsync(key);
            Assert.All(receipt.Blobs.Concat(receipt.Records), blob => Assert.Equal(11u, bucket.PermanentEpochsOf(blob)));
            await bucket.AssertHoldsAsync(key, bytes);
        }

        // A small file shares one blob with its record, and is encrypted even in a public bucket.
        S3ReceiptBody small = await bucket.GetReceiptAsync("small");
        Assert.Equal(small.Records, small.Blobs);
        foreach (string key in new[] { "small", "later small", "later medium" })
        {
            byte[] blob = await bucket.Network.Client.ReadAsync(BlobId.Parse((await bucket.LocateAsync(key)).BlobIds[0]));
            Assert.Equal(-1, blob.AsSpan().IndexOf(objects[key].AsSpan(0, 16)));
        }

        Assert.Null(bucket.PermanentEpochsOf((await bucket.LocateAsync("governed")).BlobIds[0]));
        (await bucket.SendAsync("GET governed?walrus-receipt")).Is("400 InvalidRequest");
    }

    [Fact]
    public async Task Locked_blobs_are_paid_until_the_retention_date_and_never_rewritten()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("short", TestBucket.Bytes(70_000), Locks.Header(days: 1));
        await bucket.PutAsync("long", [1], Locks.Header(days: 3000));
        await Task.WhenAll(Enumerable.Range(0, 12).Select(file => bucket.PutAsync($"{file}", [(byte)file], Locks.Header(days: 40))));
        Assert.Equal([4u, 53u], await EpochsAsync("short", "long"));

        (await bucket.RetainAsync("short", days: 290)).Is("200");
        S3ReceiptBody extended = await bucket.GetReceiptAsync("short");
        Assert.Equal(2, extended.Records.Length);
        (await (bucket with { Key = null }).SendAsync("GET short?walrus-receipt")).Is("403 AccessDenied");
        Assert.All(extended.Blobs.Concat(extended.Records), blob => Assert.Equal(11u, bucket.PermanentEpochsOf(blob)));

        // If a lock exceeds the maximum lifetime, its blob stays paid for that maximum. After a lock ends, the blob is still paid for a few
        // epochs ahead, because its object still exists.
        string[] before = (await bucket.LocateAsync("0")).BlobIds;
        await network.Clock.AdvanceEpochsAsync(6);
        Assert.Equal([5u, 53u, 4u], await EpochsAsync("short", "long", "0"));
        Assert.Equal(before, (await bucket.LocateAsync("0")).BlobIds);
        Assert.Empty(await bucket.VerifyAsync());

        async Task<uint?[]> EpochsAsync(params string[] keys) =>
            await Task.WhenAll(keys.Select(async key => bucket.PermanentEpochsOf((await bucket.LocateAsync(key)).BlobIds[0])));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Maintenance_completes_and_repairs_a_lock_and_releases_it_after_expiry(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        string version = (await bucket.PutAsync("key", TestBucket.Bytes(1000))).Headers["x-amz-version-id"];

        // Simulate a lock from a release without records, or a crash right after the commit.
        await SetDateAsync("2200-01-01");
        await catalog.WriteAsync(static db => db.RunScriptAsync(LockTable.AddMissingRows), CancellationToken.None);
        Assert.Equal(["key at risk"], await bucket.VerifyAsync());
        await bucket.WaitAsync(minutes: 2);
        Assert.Empty(await bucket.VerifyAsync());
        BlobObject locked = Assert.Single(bucket.OwnedBlobs());
        Assert.False(locked.Deletable);

        await bucket.Service<BlobAccount>().SubmitAsync([new BurnBlob(locked.Id)], CancellationToken.None);
        Assert.Equal(["key at risk"], await bucket.VerifyAsync());
        await bucket.WaitAsync(minutes: 10);
        Assert.Empty(await bucket.VerifyAsync());
        Assert.Empty(bucket.Problems());
        Assert.Contains(bucket.OwnedBlobs(), blob => blob.BlobId == locked.BlobId);

        await SetDateAsync("2001-01-01");
        await catalog.WriteAsync(static db => db.Execute("UPDATE version_lock SET locked_until = 1"), CancellationToken.None);
        await bucket.WaitAsync(minutes: 60);
        Assert.Equal(locked.BlobId, Assert.Single(bucket.OwnedBlobs()).BlobId);
        await bucket.AssertHoldsAsync("key", TestBucket.Bytes(1000));
        await bucket.DeleteAsync($"key?versionId={version}");
        await bucket.WaitAsync(minutes: 60);
        Assert.Empty(bucket.OwnedBlobs());

        Task SetDateAsync(string date) => catalog.WriteAsync(
            db => db.Execute(
                "UPDATE object SET attributes = $1", $$$"""{"Retention":{"Mode":"Compliance","Until":"{{{date}}}T00:00:00Z"}}"""),
            CancellationToken.None);
    }

    [Fact]
    public async Task No_request_locks_a_blocked_blob()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutSizesAsync(400_000);
        string source = "x-amz-copy-source: bucket/400000", upload = await bucket.StartUploadAsync("parts", Locks.Header(days: 1));
        string tag = (await bucket.PutAsync($"parts?uploadId={upload}&partNumber=1", [], source)).All("ETag")[0];
        await BlockAsync(network, BlobId.Parse((await bucket.LocateAsync("400000")).BlobIds[0]));

        (await bucket.RetainAsync("400000", days: 1)).Is("403 AccessDenied");
        (await bucket.SendAsync("PUT copy", [], $"{Locks.Header(days: 1)}|{source}")).Is("403 AccessDenied");
        (await bucket.CompleteAsync("parts", upload, [(1, tag)])).Is("403 AccessDenied");

        Assert.Equal(["400000"], (await bucket.GetAsync("?versions")).All("Key"));
        (await bucket.SendAsync("GET 400000?retention")).Is("404 NoSuchObjectLockConfiguration");

        static async Task BlockAsync(WalrusNetwork network, BlobId blob)
        {
            await JointVote.AdoptAsync(
                [.. network.Nodes.Select(static node => node.Id)], new GovernedChange.Activate(Feature.DeniedBlobsEnd),
                (id, command) => network.Nodes.Single(node => node.Id == id).SubmitAsync(command));
            await network.Clock.AdvanceEpochsAsync(2, CancellationToken.None);
            await network.Holder.SubmitAsync(new DeleteDeniedBlob(TestCertificate.Of(network, new DenyListedBlobDeletedMessage(blob))));
            await network.Ledger.CatchUpAsync(CancellationToken.None);
        }
    }

    [Fact]
    public async Task A_repeated_request_is_not_told_that_the_version_of_another_is_its_own()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("unlocked", [1]);
        await Task.WhenAll(network.Nodes[0].StopAsync(), network.Nodes[1].StopAsync());
        string repeated = $"{Locks.Header(days: 1)}|amz-sdk-request: attempt=2; max=5";
        Reply older = (await bucket.SendAsync("PUT key", [1], Locks.Header(days: 1))).Is("403 LockNotEnforced");

        Reply sameSize = (await bucket.SendAsync("PUT key", [2], repeated)).Is("403 LockNotEnforced");
        Reply larger = (await bucket.SendAsync("PUT key", [3, 3], repeated)).Is("403 LockNotEnforced");

        Assert.Contains("This attempt has stored nothing", sameSize.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("do not store it again", sameSize.Text, StringComparison.Ordinal);
        Assert.NotEqual(older.All("VersionId")[0], larger.All("VersionId")[0]);
        await bucket.AssertHoldsAsync($"key?versionId={larger.All("VersionId")[0]}", [3, 3]);
    }

    [Fact]
    public async Task Lock_is_not_acknowledged_without_a_quorum()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("unlocked", [1]);
        await Task.WhenAll(network.Nodes[0].StopAsync(), network.Nodes[1].StopAsync());

        await bucket.PutAsync("unlocked", [2]);
        Reply[] replies = await Task.WhenAll(
            bucket.SendAsync("PUT locked", [3], Locks.Header(days: 1)), bucket.RetainAsync("unlocked", days: 1));
        Reply repeated = await bucket.SendAsync("PUT locked", [3], $"{Locks.Header(days: 1)}|amz-sdk-request: attempt=2; max=5");

        string version = Assert.Single((await bucket.GetAsync("?versions&prefix=locked")).All("VersionId"));
        Assert.All([replies[0], repeated], reply => Assert.Equal([version], reply.Is("403 LockNotEnforced").All("VersionId")));
        Assert.Contains("is stored and locked", replies[1].Is("403 LockNotEnforced").Text, StringComparison.Ordinal);

        await Task.WhenAll(network.Nodes[0].StartAsync(), network.Nodes[1].StartAsync());
        await bucket.WaitAsync(minutes: 5);
        foreach (string key in new[] { "locked", "unlocked" })
            Assert.NotNull(bucket.PermanentEpochsOf((await bucket.LocateAsync(key)).BlobIds[0]));
    }
}
