using System.Buffers;
using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Transport;
using Walrus.Network.Support.S3;
using Walrus.Node.Healing;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>
/// These tests use ten shards. With the compact encoding, a read therefore requires seven slivers. With the full encoding, it requires four
/// primary or seven secondary slivers.
/// </summary>
public sealed class VerifierTests(Networks networks)
{
    private const int Size = 100_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_missing_column_counts_although_each_node_still_has_its_first(bool hasOfficialNodes)
    {
        INodeTransport transport = hasOfficialNodes ? new OfficialNodes() : new MemoryTransport();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Transport = transport });
        (TestBucket bucket, BlobId blob) = await PutAsync(network, "compact");
        foreach (WalrusTestNode node in network.Nodes)
        {
            Assert.DoesNotContain("key lost", await bucket.VerifyAsync());
            await node.Store.DeleteSliverAsync(node.Store.ListSlivers(blob)[^1]);
            Assert.Single(await bucket.VerifyAsync());
        }

        Assert.Equal(["key lost"], await bucket.VerifyAsync());
        Assert.Equal(["key lost"], await bucket.VerifyAsync(reads: true));
    }

    [Fact]
    public async Task A_full_blob_is_lost_only_when_neither_axis_has_enough_slivers()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        (TestBucket bucket, BlobId blob) = await PutAsync(network, "full");
        await DeleteAsync(Axis.Secondary, count: 3);
        Assert.Empty(await bucket.VerifyAsync());
        await DeleteAsync(Axis.Primary, count: 7);
        Assert.Equal(["key at risk"], await bucket.VerifyAsync());
        await DeleteAsync(Axis.Secondary, count: 1);
        Assert.Equal(["key lost"], await bucket.VerifyAsync());

        async Task DeleteAsync(Axis axis, int count)
        {
            foreach ((ISliverStore store, SliverKey key) in ListSlivers(network, blob).Where(held => held.Key.Axis == axis).Take(count))
                await store.DeleteSliverAsync(key);
        }
    }

    [Fact]
    public async Task Only_a_read_finds_damage_that_the_nodes_have_not_noticed()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        (TestBucket bucket, BlobId blob) = await PutAsync(network, "compact");
        await bucket.PutAsync("intact", TestBucket.Bytes(Size, seed: 1));
        foreach ((ISliverStore store, SliverKey key) in ListSlivers(network, blob).Take(4))
        {
            using IMemoryOwner<byte> stored = (await store.ReadSliverAsync(key))!;
            byte[] damaged = stored.Memory.ToArray();
            damaged[damaged.Length / 2] ^= 1;
            await store.DeleteSliverAsync(key);
            await store.PutSliverAsync(key, damaged);
        }

        Assert.Empty(await bucket.VerifyAsync());
        Assert.StartsWith("key ", Assert.Single(await bucket.VerifyAsync(reads: true)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reads_keep_their_rate_and_skip_copies_and_objects_that_are_deleted_meanwhile()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        (TestBucket bucket, _) = await PutAsync(network, "compact");
        await bucket.PutAsync("later", TestBucket.Bytes(Size, seed: 1));
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        Bucket row = await catalog.QueryAsync(db => db.GetBucketAsync(bucket.Name));
        AuditPage page = await new AuditPages(catalog).ListAsync(row).FirstAsync();
        Extent[] extents = [.. page.Entries.SelectMany(static entry => entry.AllExtents)];
        FakeTimeProvider time = new();
        ContentCheck check = new(catalog, bucket.Service<ContentReader>(), time, bytesPerSecond: Size / 10);

        Task reading = check.ReadAsync([extents[0], extents[0], extents[1]], TestContext.Current.CancellationToken);
        await Until("the first extent is read", () => check.ReadBytes > 0);
        time.Advance(TimeSpan.FromSeconds(9));
        await bucket.DeleteAsync("later");
        Assert.False(reading.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(2));
        await Until("the reads have ended", () => reading.IsCompleted);
        await reading;
        Assert.Equal(extents[0].Length, check.ReadBytes);
        Assert.Equal("key", Assert.Single(await page.ReloadAsync()).Key);
    }

    [Fact]
    public async Task The_files_of_a_pack_are_read_together()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        await bucket.PutSizesAsync(1000, 1001, 1002);
        await bucket.WaitAsync(minutes: 6);
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        AuditPage page = await new AuditPages(catalog).ListAsync(await catalog.QueryAsync(db => db.GetBucketAsync("bucket"))).FirstAsync();
        Extent[] extents = [.. page.Entries.SelectMany(static entry => entry.AllExtents)];
        FakeTimeProvider time = new();
        ContentCheck check = new(catalog, bucket.Service<ContentReader>(), time, bytesPerSecond: 1);

        // The clock stands still, so the pause after the first read does not end.
        Task reading = check.ReadAsync(extents, TestContext.Current.CancellationToken);
        await Until("a read has ended", () => check.ReadBytes > 0);

        Assert.Equal(extents.Sum(static extent => extent.Length), check.ReadBytes);
        time.Advance(TimeSpan.FromDays(1));
        await reading;
        Assert.All(extents, extent => Assert.Null(check.FindFailure(extent.Id)));
    }

    private static async Task<(TestBucket, BlobId)> PutAsync(WalrusNetwork network, string encoding)
    {
        TestBucket bucket = await network.CreateBucketAsync("bucket", encoding);
        await bucket.PutAsync("key", TestBucket.Bytes(Size));
        BlobId blob = BlobId.Parse(Assert.Single((await bucket.LocateAsync("key")).BlobIds));
        await Until("every node has its slivers", () => ListSlivers(network, blob).Length == (encoding == "full" ? 20 : 10));

        // Stop healing. A node that learns of the blob late would otherwise replace the slivers that a test deletes.
        foreach (WalrusTestNode node in network.Nodes)
            node.Services.GetRequiredService<BlobRebuilder>().Budget.Dispose();
        return (bucket, blob);
    }

    private static (ISliverStore Store, SliverKey Key)[] ListSlivers(WalrusNetwork network, BlobId blob) =>
        [.. from node in network.Nodes from key in node.Store.ListSlivers(blob) select (node.Store, key)];

    /// <summary>Simulates nodes with only the official API, which has no route for listing slivers.</summary>
    private sealed class OfficialNodes : INodeTransport
    {
        private readonly MemoryTransport _inner = new();

        public HttpMessageHandler HandlerFor(Uri nodeUrl) => new Handler { InnerHandler = _inner.HandlerFor(nodeUrl) };

        public void Configure(IWebHostBuilder web, HostedNode node) => _inner.Configure(web, node);

        public void Opened(HostedNode node, IServiceProvider application) => _inner.Opened(node, application);

        public void Closing(HostedNode node) => _inner.Closing(node);

        private sealed class Handler : DelegatingHandler
        {
            protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
                request.RequestUri!.AbsolutePath.EndsWith("/slivers/status", StringComparison.Ordinal)
                    ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound))
                    : base.SendAsync(request, cancellationToken);
        }
    }
}
