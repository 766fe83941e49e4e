using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.Scenario.Tests.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

public sealed class CompactBucketTests(Networks networks)
{
    private static readonly StorePlan CompactUpload = new(StorePurpose.Upload, BucketEncoding.Compact);

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Objects_of_every_size_are_compact_and_survive_the_loss_of_the_database_and_of_a_node(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        int[] sizes = [1, .. Enumerable.Range(4000, 9), 100_000, 2_000_000];
        await bucket.PutSizesAsync(sizes);
        await bucket.WaitAsync(minutes: 20);

        Assert.Equal(4, bucket.OwnedBlobs().Length);
        Assert.InRange(bucket.ChargedBytes(), sizes.Sum(), 1.6 * sizes.Sum());
        Assert.Equal("17", (await bucket.GetAsync("4000")).Headers["x-walrus-blob-offset"]);
        Assert.DoesNotContain(bucket.OwnedBlobs(snapshots: true), blob => blob.EncodingType != EncodingType.RS2);

        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        Assert.InRange((await bucket.DescribeAsync()).Space!.CompactBytes, sizes.Sum(), 1.01 * sizes.Sum());
        Assert.Empty(await bucket.VerifyAsync());
        await network.Nodes[0].StopAsync();
        await bucket.AssertSizesAsync("compact", sizes);
        Assert.Contains("1 at risk", await bucket.VerifyAsync());
    }

    [Fact]
    public async Task A_put_falls_back_while_a_node_is_frozen_and_is_converted_afterwards()
    {
        FreezingTransport transport = new();
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Epoch = TimeSpan.FromDays(30), Transport = transport });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        await bucket.PutSizesAsync(100_000);

        transport.Frozen = WalrusNetwork.UrlOf(1);
        await bucket.PutSizesAsync(100_001, 100_002);

        Assert.Equal(0, bucket.Service<BlobAccount>().SpareBytes);
        Assert.Equal("full", await bucket.FindEncodingAsync("100001"));
        Assert.Contains("node-1", (await bucket.GetStatusAsync()).Fallback, StringComparison.Ordinal);

        transport.Thaw.SetResult();
        await WaitForAllNodesAsync(bucket);
        await bucket.AssertSizesAsync("compact", 100_000, 100_001, 100_002);
        Assert.Null((await bucket.GetStatusAsync()).Fallback);
    }

    [Fact]
    public async Task A_put_falls_back_even_if_its_compact_registration_cannot_be_deleted()
    {
        FreezingTransport transport = new();
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Epoch = TimeSpan.FromDays(30), Transport = transport });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        BlobAccount account = bucket.Service<BlobAccount>();
        MemoryBlobSource file = new(TestBucket.Bytes(100));
        BlobEncoder encoder = new(bucket.Service<BlobSizes>().Parameters) { EncodingType = EncodingType.Compact };
        BlobId compact = encoder.ComputeMetadata(file).BlobId;
        Lazy<Task> deletion = new(() => account.SubmitAsync([new DeleteBlob(Assert.Single(bucket.OwnedBlobs()).Id)], default));
        transport.Refuses = async request =>
        {
            bool isCompact = request.RequestUri!.AbsolutePath.Contains($"{compact}", StringComparison.Ordinal);
            if (isCompact)
                await deletion.Value;
            return isCompact;
        };

        Placement[] stored = await bucket.Service<BlobWriter>().StoreAsync([file], CompactUpload, default);

        Assert.True(deletion is { IsValueCreated: true, Value.IsCompletedSuccessfully: true });
        Assert.Equal(BucketEncoding.Full, stored[0].Encoding);
        Assert.Equal(TestBucket.Bytes(100), await network.Client.ReadAsync(stored[0].Location.Blob));
    }

    [Fact]
    public async Task A_lasting_fallback_is_reported_until_the_node_is_back()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        await network.Nodes[3].StopAsync();
        await bucket.PutSizesAsync(1000, 1001, 100_000);

        await bucket.WaitAsync(minutes: 5);
        Assert.Equal(["s3_compact_fallback"], bucket.Problems());
        await bucket.AssertSizesAsync("full", 1000, 1001, 100_000);

        await network.Nodes[3].StartAsync();
        await WaitForAllNodesAsync(bucket);
        await bucket.AssertSizesAsync("compact", 1000, 1001, 100_000);
        Assert.Empty(bucket.Problems());
    }

    [Fact]
    public async Task A_conversion_that_a_node_refuses_is_reported_only_as_a_fallback()
    {
        FreezingTransport transport = new();
        ConcurrentQueue<string> log = [];
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Epoch = TimeSpan.FromDays(30), Transport = transport, Log = log.Enqueue });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        transport.Refuses = static request =>
            Task.FromResult(request.Method == HttpMethod.Put && request.RequestUri!.Authority == WalrusNetwork.UrlOf(1).Authority);
        await bucket.PutSizesAsync(100_000);

        await Until("a conversion has failed", async () =>
        {
            await bucket.WaitAsync(minutes: 1);
            return log.Any(static line => line.Contains("The S3 task 'convert' failed.", StringComparison.Ordinal));
        });
        await bucket.WaitAsync(minutes: 1);

        Assert.Equal(["s3_compact_fallback"], bucket.Problems());
    }

    [Fact]
    public async Task Three_nodes_get_full_blobs_even_if_new_buckets_are_compact()
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 3, Shards = 12, S3Settings = new() { Encoding = BucketEncoding.Compact } });
        TestBucket bucket = await TestBucket.CreateAsync(network);

        await bucket.PutSizesAsync(100_000);

        Assert.Equal("compact", (await bucket.DescribeAsync()).Encoding);
        await bucket.AssertSizesAsync("full", 100_000);
        Assert.Contains("4 of 12 shards", (await bucket.GetStatusAsync()).Fallback, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Versions_in_compliance_mode_are_full_before_the_request_returns_and_stay_full()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await network.CreateBucketAsync("bucket", "compact")).EnableLockAsync();
        await bucket.PutSizesAsync(1000, 1001);
        await bucket.WaitAsync(minutes: 5);

        (await bucket.RetainAsync("1001", days: 5)).Is("200");
        Dictionary<string, byte[]> objects = await bucket.LockInEveryWayAsync(days: 5);

        foreach (int minutes in new[] { 0, 5 })
        {
            await bucket.WaitAsync(minutes);
            await bucket.AssertSizesAsync("compact", 1000);
            await bucket.AssertSizesAsync("full", 1001);
            foreach ((string key, byte[] bytes) in objects.Where(static pair => pair.Value.Length > 0))
            {
                await bucket.AssertHoldsAsync(key, bytes);
                Assert.Equal("full", await bucket.FindEncodingAsync(key));
            }
        }
    }

    [Fact]
    public async Task A_copy_shares_its_bytes_only_with_a_bucket_of_the_same_encoding()
    {
        TestBucket full = await networks.CreateBucketAsync();
        TestBucket source = await full.Network.CreateBucketAsync(networks.NewName(), "compact");
        TestBucket other = await full.Network.CreateBucketAsync(networks.NewName(), "compact");
        await source.PutSizesAsync(100_000);

        await other.PutAsync("100000", [], $"x-amz-copy-source: {source.Name}/100000");
        await full.PutAsync("100000", [], $"x-amz-copy-source: {source.Name}/100000");

        Assert.Equal((await source.LocateAsync("100000")).BlobIds, (await other.LocateAsync("100000")).BlobIds);
        await full.AssertSizesAsync("full", 100_000);
    }

    [Fact]
    public async Task Invalid_and_unauthorized_changes_of_encoding_are_rejected()
    {
        TestBucket root = await networks.CreateBucketAsync(), user = await root.WithNewKeyAsync($"bucket={root.Name}");

        (await root.SendAsync("PUT /new-bucket", headers: "x-walrus-encoding: small")).Is("400 InvalidArgument");
        (await root.SendAsync("PUT ", headers: "x-walrus-encoding: compact")).Is("409 BucketAlreadyOwnedByYou");
        (await root.SendAsync($"PUT /_walrus/encodings/{root.Name}")).Is("400 InvalidArgument");
        (await root.SendAsync("PUT /_walrus/encodings/missing?encoding=full")).Is("404 NoSuchBucket");
        (await user.SendAsync($"PUT /_walrus/encodings/{root.Name}?encoding=compact")).Is("403 AccessDenied");
        Assert.Null(DeclaredBucket.TryParseList("photos+encoding=small"));
        Assert.Null(DeclaredBucket.TryParseList("photos+encoding=full+encoding=compact"));
    }

    [Fact]
    public async Task A_declared_bucket_keeps_its_encoding_until_another_is_declared()
    {
        TestBucket bucket = await networks.CreateBucketAsync() with { Name = networks.NewName() };
        foreach ((string settings, string expected) in
            new[] { ("+encoding=compact", "compact"), ("+versioning", "compact"), ("+public+encoding=full", "full") })
        {
            DeclaredBuckets declared = ActivatorUtilities.CreateInstance<DeclaredBuckets>(bucket.Network.Services(0));
            await declared.ApplyAsync(DeclaredBucket.TryParseList(bucket.Name + settings)![0], CancellationToken.None);
            Assert.Equal(expected, (await bucket.DescribeAsync()).Encoding);
        }
    }

    internal static async Task WaitForAllNodesAsync(TestBucket bucket)
    {
        ColumnStores columns = bucket.Service<ColumnStores>();
        await Until("the node is known to be back", async () => await columns.FindObstacleAsync(BucketEncoding.Compact, default) is null);
        await bucket.WaitAsync(minutes: 5);
    }
}
