using Walrus.Ledger.Objects;
using Walrus.Testing;

namespace Walrus.S3.Tests.Content;

public sealed class SlowNodeTests(Networks networks)
{
    [Theory]
    [InlineData(100_000, false)]
    [InlineData(5000, true)]
    public async Task A_put_is_answered_only_when_a_slow_node_has_its_full_blobs(int length, bool isLocked)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("first", [1]);
        await network.Nodes[^1].InjectAsync(TestFault.Slow);

        await bucket.PutAsync("key", TestBucket.Bytes(length), isLocked ? Locks.Header(days: 2) : "");

        BlobObject stored = Assert.Single(bucket.OwnedBlobs());
        Assert.All(network.Nodes, node => Assert.NotEmpty(node.Store.ListSlivers(stored.BlobId)));
    }
}
