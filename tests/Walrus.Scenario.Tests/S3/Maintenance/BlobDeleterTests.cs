using Walrus.Core.Identifiers;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class BlobDeleterTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task An_unknown_blob_object_stays_while_a_locked_version_needs_its_bytes(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutSizesAsync(100_000);

        // Simulate a ledger that was restored to a time before the version was locked. The ledger then does not know the blob's object id.
        await ChangeRowsAsync(bucket, "UPDATE blob SET object_id = blob_id, locked_epoch = 10 WHERE bucket <> 0");
        await bucket.WaitAsync(minutes: 10);
        await ChangeRowsAsync(bucket, "UPDATE blob SET bucket = (SELECT id FROM bucket) WHERE size = 0");
        await bucket.WaitAsync(minutes: 60);
        DateTimeOffset? saved = (await bucket.GetStatusAsync()).LastSnapshot;
        await bucket.WaitAsync(minutes: 45);

        Assert.Equal(saved, (await bucket.GetStatusAsync()).LastSnapshot);
        await bucket.AssertSizesAsync("full", 100_000);
        await bucket.DeleteAsync("100000");
        await bucket.WaitAsync(minutes: 50);
        Assert.Empty(bucket.OwnedBlobs());
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Wrong_rows_delete_neither_an_object_nor_the_last_snapshot(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutSizesAsync(100_000);
        await bucket.WaitAsync(minutes: 25);

        await ChangeRowsAsync(bucket, "UPDATE blob SET live = 0, released = 1, state = 1");
        await GiveUpAllAsync(bucket);

        await RestoreAsync(bucket);
        await bucket.AssertSizesAsync("full", 100_000);
    }

    [Theory, InlineData("rewrite"), InlineData("lock"), InlineData("encrypt")]
    public async Task The_source_of_a_move_is_not_given_up_for_a_snapshot(string move)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: move == "encrypt");
        await bucket.PutSizesAsync(20_000, 20_001, 20_002);
        await bucket.WaitAsync(minutes: 5);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        BlobId source = Assert.Single(bucket.OwnedBlobs()).BlobId;

        await bucket.DeleteAsync("20001");
        await bucket.DeleteAsync("20002");
        if (move == "lock")
            (await (await bucket.EnableLockAsync()).RetainAsync("20000", days: 5)).Is("200");
        else if (move == "encrypt")
            await bucket.PutAsync("?acl", [], "x-amz-acl: private");
        await bucket.WaitAsync(minutes: 2);
        Assert.DoesNotContain($"{source}", (await bucket.LocateAsync("20000")).BlobIds);
        await GiveUpAllAsync(bucket);

        await RestoreAsync(bucket);
        await bucket.AssertSizesAsync("full", 20_000);
    }

    private static Task ChangeRowsAsync(TestBucket bucket, string update) =>
        bucket.Service<CatalogDatabase>().WriteAsync(db => db.Execute(update), CancellationToken.None);

    /// <summary>Frees as much space as possible, as the server does when a snapshot does not fit.</summary>
    private static Task GiveUpAllAsync(TestBucket bucket) =>
        Until("nothing is left to free", async () => !await bucket.Service<CatalogSnapshots>().ReclaimAsync(CancellationToken.None));

    private static async Task RestoreAsync(TestBucket bucket)
    {
        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
    }
}
