using Walrus.Ledger.Commands;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Contracts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Networks;

public sealed class StoreAndReadTests(NetworkFixture fixture) : IClassFixture<NetworkFixture>
{
    private readonly WalrusNetwork _network = fixture.Network;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1024)]
    [InlineData(300_000)]
    public async Task A_stored_blob_can_be_read_back(int length)
    {
        byte[] bytes = Content.Of(length, length);
        StoredBlob stored = await _network.Client.StoreAsync(bytes, epochs: 2);
        Assert.Equal(bytes, await _network.Client.ReadAsync(stored.BlobId));
    }

    [Fact]
    public async Task Storing_a_permanent_blob_twice_creates_one_object()
    {
        byte[] bytes = Content.Of(101, 5_000);
        StoredBlob first = await _network.Client.StoreAsync(bytes, epochs: 5, permanent: true);
        StoredBlob second = await _network.Client.StoreAsync(bytes, epochs: 3, permanent: true);
        Assert.NotNull(first.Object);
        Assert.Null(second.Object);
        Assert.Equal(first.BlobId, second.BlobId);
        Assert.Equal(first.EndEpoch, second.EndEpoch);
    }

    [Fact]
    public async Task Storing_a_deletable_blob_twice_creates_two_objects()
    {
        byte[] bytes = Content.Of(102, 5_000);
        StoredBlob first = await _network.Client.StoreAsync(bytes);
        StoredBlob second = await _network.Client.StoreAsync(bytes);
        Assert.Equal(first.BlobId, second.BlobId);
        Assert.NotEqual(first.Object, second.Object);
    }

    [Fact]
    public async Task Concurrently_stored_blobs_can_all_be_read_back()
    {
        byte[][] contents = [.. Enumerable.Range(0, 8).Select(i => Content.Of(200 + i, 2_000 + 777 * i))];
        StoredBlob[] stored = await Task.WhenAll(contents.Select(bytes => _network.Client.StoreAsync(bytes)));
        for (int i = 0; i < contents.Length; i++)
            Assert.Equal(contents[i], await _network.Client.ReadAsync(stored[i].BlobId));
    }

    [Fact]
    public async Task Nodes_drop_a_blob_when_its_last_object_is_deleted()
    {
        byte[] bytes = Content.Of(104, 5_000);
        StoredBlob first = await _network.Client.StoreAsync(bytes, epochs: 5, owner: _network.Holder.Address);
        StoredBlob second = await _network.Client.StoreAsync(bytes, epochs: 5, owner: _network.Holder.Address);
        await _network.Holder.SubmitAsync(new DeleteBlob(first.Object!.Value));
        Assert.Equal(bytes, await _network.Client.ReadAsync(first.BlobId));
        await _network.Holder.SubmitAsync(new DeleteBlob(second.Object!.Value));
        await Until(
            "every node dropped it",
            () => _network.Nodes.All(node => !node.Store.ContainsMetadata(first.BlobId)
                && node.Store.ListSlivers(first.BlobId).Count == 0));
    }

    [Fact]
    public async Task Every_node_holds_its_sliver_pairs_of_a_stored_blob()
    {
        StoredBlob stored = await _network.Client.StoreAsync(Content.Of(103, 40_000));
        await NodeMonitor.EventuallyAllHoldAsync(_network, stored.BlobId);
        foreach (WalrusTestNode node in _network.Nodes)
        {
            NodeReport report = await node.ReportAsync();
            Assert.Single(report.Shards);
            Assert.Equal(2, node.Store.ListSlivers(stored.BlobId).Count);
        }
    }
}
