using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.S3;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests which blobs of S3 count for the margin and for a rebuild.</summary>
public sealed class UnneededBlobTests(Networks networks) : IAsyncDisposable
{
    private WalrusNetwork _network = null!;
    private TestBucket _bucket = null!;
    private BlobId _compact;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private NeededBlobs Needed => _bucket.Service<NeededBlobs>();

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_converted_blob_stops_counting_but_keeps_its_grace_period(Database database)
    {
        await StartAsync(database);
        await AssertCompactCountsAsync();

        await ConvertAsync();

        Assert.Equal(EncodingType.Balanced, await FindWeakestAsync());
        Assert.False(await Needed.IncludeAsync(_compact, Test));
        Assert.True(await Needed.IncludeAsync(await LocateAsync(), Test));
        Assert.True(_bucket.Service<BlobAccount>().IsCertified(_compact));
    }

    [Fact]
    public async Task The_blob_of_a_deleted_object_counts_while_the_last_snapshot_lists_the_object()
    {
        await StartAsync();
        await _bucket.DeleteAsync("file");
        await AssertCompactCountsAsync();

        await _bucket.Service<CatalogSnapshots>().TakeAsync(Test);

        Assert.Equal(EncodingType.RS2, await FindWeakestAsync());
    }

    [Fact]
    public async Task A_converted_blob_counts_until_the_hold_of_a_backup_ends()
    {
        await StartAsync(length: 1000);
        S3HoldBody hold = (await _bucket.SendAsync("POST /_walrus/holds?seconds=100000")).Is("200").Json(S3Json.Default.S3HoldBody);
        await ConvertAsync();
        await AssertCompactCountsAsync();

        await _bucket.DeleteAsync($"/_walrus/holds/{hold.Id}");
        await _bucket.Service<CatalogSnapshots>().TakeAsync(Test);

        Assert.Equal(EncodingType.Balanced, await FindWeakestAsync());
    }

    [Fact]
    public async Task A_compact_blob_of_another_account_counts_at_once()
    {
        await StartAsync();
        await ConvertAsync();
        Assert.Equal(EncodingType.Balanced, await FindWeakestAsync());

        WalrusBlob other = await _network.Walrus.StoreAsync(TestBucket.Bytes(1000), new() { Encoding = EncodingType.Compact }, Test);

        Assert.Equal(EncodingType.Compact, _network.Ledger.Read(Needed.WeakestEncoding));
        Assert.Equal(EncodingType.Compact, await FindWeakestAsync());
        Assert.True(await Needed.IncludeAsync(other.BlobId, Test));
    }

    [Theory]
    [InlineData("restored")]
    [InlineData("outdated")]
    public async Task Every_blob_counts_while_the_database_is_in_doubt(string doubt)
    {
        await StartAsync();
        await ConvertAsync();
        Assert.Equal(EncodingType.Balanced, await FindWeakestAsync());
        await _network.Services(0).Job("s3_maintenance").StopAsync(Test);

        await _bucket.Service<CatalogDatabase>().WriteAsync(Change, Test);
        if (doubt == "outdated")
        {
            SnapshotLink? newest = await _bucket.Service<SnapshotIndex>().FindNewestAsync(Test);
            await Assert.ThrowsAsync<S3Exception>(() => _bucket.Service<CatalogFence>().CheckAsync(newest));
        }

        await AssertCompactCountsAsync();

        void Change(SqlSession db)
        {
            if (doubt == "restored")
                SnapshotState.RecordRestored(db);
            else
                db.Execute("UPDATE state SET snapshot_number = snapshot_number - 1");
        }
    }

    [Fact]
    public async Task Only_the_snapshots_on_which_the_last_one_builds_count()
    {
        await StartAsync();
        await _bucket.Service<CatalogSnapshots>().TakeFullAsync(Test);
        await _bucket.Service<CatalogSnapshots>().TakeAsync(Test);

        List<SnapshotLink> heads = await _bucket.Service<SnapshotIndex>().ListHeadsAsync(Test);
        bool[] counts = await Task.WhenAll(heads.TakeLast(3).Select(head => Needed.IncludeAsync(head.Blob.BlobId, Test)));

        Assert.Equal([false, true, true], counts);
    }

    [Fact]
    public async Task The_healer_gives_up_a_lost_blob_only_if_nothing_needs_it()
    {
        await StartAsync();
        await ConvertAsync();
        BlobId balanced = await LocateAsync();
        foreach (WalrusTestNode node in _network.Nodes)
        {
            await node.Store.DeleteBlobAsync(_compact, Test);
            await node.Store.DeleteBlobAsync(balanced, Test);
        }

        NodeHealer healer = NodeMonitor.HealerOf(_network.Nodes[0]);
        ShardTable shards = _bucket.Service<LocalNodes>().All[0].Shards;
        ShardIndex shard = healer.Repair.Cursor.Shards[0];
        healer.Recheck(shard, _compact);
        healer.Recheck(shard, balanced);

        await Until("the healer has given up one blob", () => healer.Backlog == 1);
        Assert.Empty(shards.Lacking(_compact));
        Assert.Contains(shard, shards.Lacking(balanced));
    }

    private async Task StartAsync(Database database = Database.Sqlite, int length = 100_000)
    {
        _network = await networks.StartAsync(database);
        _bucket = await _network.CreateBucketAsync("bucket", "compact");
        await _bucket.PutAsync("file", TestBucket.Bytes(length));
        await _bucket.WaitAsync(minutes: 5);
        await _bucket.Service<CatalogSnapshots>().TakeAsync(Test);
        _compact = await LocateAsync();
    }

    /// <summary>Converts the bucket well before the next snapshot is due by its period.</summary>
    private async Task ConvertAsync()
    {
        await _bucket.SetEncodingAsync("balanced");
        await _bucket.WaitAsync(minutes: 10);
        Assert.Equal("balanced", await _bucket.FindEncodingAsync("file"));
    }

    private async Task<BlobId> LocateAsync() => BlobId.Parse((await _bucket.LocateAsync("file")).BlobIds[0]);

    private async Task<EncodingType> FindWeakestAsync()
    {
        await _network.Services(0).Job("s3_unneeded_blobs").SettleAsync(Test);
        return _network.Ledger.Read(Needed.WeakestEncoding);
    }

    private async Task AssertCompactCountsAsync()
    {
        Assert.Equal(EncodingType.Compact, await FindWeakestAsync());
        Assert.True(await Needed.IncludeAsync(_compact, Test));
    }
}
