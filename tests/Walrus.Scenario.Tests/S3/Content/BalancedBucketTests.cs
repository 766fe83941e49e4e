using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.S3;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Scenario.Tests.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

public sealed class BalancedBucketTests(Networks networks)
{
    // With eight nodes and 64 shards, a store needs 52 shards, so one node may be absent. A read needs 31.
    private static readonly WalrusNetworkOptions EightNodes = new() { Nodes = 8, Shards = 64, Epoch = TimeSpan.FromDays(30) };

    [Fact]
    public async Task Puts_stay_balanced_without_one_of_eight_nodes_and_fall_back_without_two()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(EightNodes);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "balanced");
        await network.Nodes[0].StopAsync();
        await bucket.PutSizesAsync(1000, 1001, 100_000);
        await bucket.WaitAsync(minutes: 5);
        await bucket.AssertSizesAsync("balanced", 1000, 1001, 100_000);
        Assert.Empty(bucket.Problems());

        await network.Nodes[1].StopAsync();
        await bucket.PutSizesAsync(100_001);
        await bucket.WaitAsync(minutes: 5);
        await bucket.AssertSizesAsync("full", 100_001);
        Assert.Equal(["s3_compact_fallback"], bucket.Problems());
        Assert.Contains("52 of the 64 shards", (await bucket.GetStatusAsync()).BalancedFallback, StringComparison.Ordinal);

        await network.Nodes[1].StartAsync();
        ColumnStores columns = bucket.Service<ColumnStores>();
        await Until("the node is known to be back", async () => await columns.FindObstacleAsync(BucketEncoding.Balanced, default) is null);
        await bucket.WaitAsync(minutes: 5);
        Assert.Empty(bucket.Problems());
        foreach (WalrusTestNode node in network.Nodes.Skip(5))
            await node.StopAsync();
        await bucket.AssertSizesAsync("balanced", 1000, 1001, 100_000, 100_001);
    }

    [Fact]
    public async Task A_frozen_node_is_awaited_once_and_gets_its_columns_when_it_is_back()
    {
        FreezingTransport transport = new();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(EightNodes with { Transport = transport });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "balanced");
        transport.Frozen = WalrusNetwork.UrlOf(1);

        await bucket.PutSizesAsync(100_000, 100_001);

        BlobId blob = BlobId.Parse(Assert.Single((await bucket.LocateAsync("100001")).BlobIds));
        Assert.Equal(EncodingType.Balanced, network.Ledger.Read(machine => machine.EncodingOf(blob)));
        transport.Thaw.SetResult();
        await Until("the node has its columns", () => network.Nodes[1].Store.ListSlivers(blob).Count == 8);
        await bucket.AssertSizesAsync("balanced", 100_000, 100_001);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_bucket_is_converted_between_any_two_encodings(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        int[] sizes = [1000, 1001, 100_000];
        await bucket.PutSizesAsync(sizes);
        await bucket.WaitAsync(minutes: 5);

        foreach (string encoding in (string[])["balanced", "full", "balanced", "compact"])
        {
            await bucket.SetEncodingAsync(encoding);
            await bucket.WaitAsync(minutes: 5);
            await bucket.AssertSizesAsync(encoding, sizes);
            S3SpaceBody space = (await bucket.DescribeAsync()).Space!;
            Assert.Equal((0, encoding == "balanced" ? space.SumBytes() : 0), (space.ConvertingBytes, space.BalancedBytes));
        }
    }

    [Theory]
    [InlineData("compact", "balanced", "balanced")]
    [InlineData("balanced", "compact", "balanced")]
    [InlineData("balanced", "full", "full")]
    [InlineData("full", "balanced", "full")]
    public async Task Shared_bytes_get_the_stronger_encoding_of_their_buckets(string both, string changed, string expected)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket source = await network.CreateBucketAsync("source", both), copy = await network.CreateBucketAsync("copy", both);
        await source.PutSizesAsync(100_000);
        await copy.PutAsync("100000", [], "x-amz-copy-source: source/100000");

        await source.SetEncodingAsync(changed);
        await source.WaitAsync(minutes: 5);

        await source.AssertSizesAsync(expected, 100_000);
        await copy.AssertSizesAsync(expected, 100_000);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Large_locked_versions_are_permanent_balanced_blobs_that_a_restore_finds(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await (await network.CreateBucketAsync("bucket", "balanced")).EnableLockAsync();
        Dictionary<string, byte[]> objects = await bucket.LockInEveryWayAsync(days: 100);
        await AssertLockedAsync();

        await LockedRestoreTests.DestroyBlobsAsync(bucket);
        await SnapshotTests.LoseDatabaseAsync(bucket);
        Reply reply = await bucket.SendAsync("POST /_walrus/restore-locked", "{}"u8.ToArray());
        S3LockedRestoreBody result = reply.Is("200").Json(S3Json.Default.S3LockedRestoreBody);
        Assert.Equal((objects.Count, 0, 0), (result.Versions, result.Unpaid, result.Failed));

        // By then, the blobs' first registrations have ended.
        await network.Clock.AdvanceEpochsAsync(9);
        await AssertLockedAsync(isStillLocked: false);
        Assert.Empty(await bucket.VerifyAsync());

        async Task AssertLockedAsync(bool isStillLocked = true)
        {
            foreach ((string key, byte[] bytes) in objects)
                await bucket.AssertHoldsAsync(key, bytes);
            foreach (string key in isStillLocked ? (string[])["medium", "large", "later medium", "later large", "parts"] : [])
            {
                Assert.Equal((key, "balanced"), (key, await bucket.FindEncodingAsync(key)));
                Assert.All((await bucket.LocateAsync(key)).BlobIds, blob => Assert.NotNull(bucket.PermanentEpochsOf(blob)));
            }
        }
    }

    [Theory]
    [InlineData("balanced", "compact", "full")]
    [InlineData("compact", "balanced", "balanced")]
    public async Task A_lock_before_a_conversion_follows_the_new_encoding(string before, string after, string expected)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await network.CreateBucketAsync("bucket", before)).EnableLockAsync();
        await bucket.PutSizesAsync(400_000);

        await bucket.SetEncodingAsync(after);
        (await bucket.RetainAsync("400000", days: 5)).Is("200");

        await bucket.AssertSizesAsync(expected, 400_000);
        Assert.NotNull(bucket.PermanentEpochsOf(Assert.Single((await bucket.LocateAsync("400000")).BlobIds)));
    }

    [Fact]
    public async Task A_locked_put_that_finds_no_room_leaves_no_version()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(EightNodes with { NodeCapacity = 40 << 20 });
        TestBucket bucket = await (await network.CreateBucketAsync("bucket", "balanced")).EnableLockAsync();
        int stored = 0;
        while ((int)(await bucket.SendAsync($"PUT /bucket/{stored}", TestBucket.Bytes(4_000_000), Locks.Header(days: 5))).Status == 200)
            stored++;

        Assert.InRange(stored, 1, 4);
        Assert.Equal(404, (int)(await bucket.SendAsync($"HEAD /bucket/{stored}")).Status);
    }

    [Fact]
    public async Task Without_two_of_eight_nodes_a_new_lock_is_full_and_a_later_one_is_refused_until_they_are_back()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(EightNodes);
        TestBucket bucket = await (await network.CreateBucketAsync("bucket", "balanced")).EnableLockAsync();
        await bucket.PutSizesAsync(400_000);
        await network.Nodes[0].StopAsync();
        await network.Nodes[5].StopAsync();

        await bucket.PutAsync("400001", TestBucket.Bytes(400_001), Locks.Header(days: 5));
        Assert.Equal(503, (int)(await bucket.RetainAsync("400000", days: 5)).Status);

        (await bucket.SendAsync("GET 400000?retention")).Is("404 NoSuchObjectLockConfiguration");
        await bucket.AssertSizesAsync("full", 400_001);
        await network.Nodes[0].StartAsync();
        await Until("the lock is accepted", async () =>
        {
            await bucket.WaitAsync(minutes: 5);
            return (await bucket.RetainAsync("400000", days: 5)).Status == 200;
        });
        Assert.NotNull(bucket.PermanentEpochsOf((await bucket.LocateAsync("400000")).BlobIds[0]));
        await bucket.AssertSizesAsync("balanced", 400_000);
    }
}
