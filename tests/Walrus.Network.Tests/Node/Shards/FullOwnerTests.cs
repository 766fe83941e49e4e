using Walrus.Core.Identifiers;
using Walrus.Grains.Nodes;
using Walrus.Grains.Tests.Networks;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Node.Tests.Shards;

public sealed class FullOwnerTests
{
    private volatile bool _isFull;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_node_attests_without_a_gained_shard_whose_former_owner_keeps_it()
    {
        FaultyDevice disk = new(new MemoryDevice(), operation =>
            _isFull && operation is { Kind: DeviceOperationKind.Write, Length: > 1000 } ? new(DeviceFaultKind.NoSpace) : default);
        Queue<ISliverStore> stores = new([await EmbeddedSliverStore.OpenAsync(disk, null, cancellationToken: Test)]);
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new()
        {
            Nodes = 4,
            Shards = 12,
            CreateStore = () => stores.TryDequeue(out ISliverStore? first) ? first : new MemorySliverStore(),
        });
        BlobId blob = (await network.Client.StoreAsync(Content.Of(1, 50_000), epochs: 20)).BlobId;
        await NodeMonitor.EventuallyAllHoldAsync(network, blob);
        WalrusTestNode full = network.Nodes[0];
        _isFull = true;
        await network.Holder.StakeAsync(full, 190_000_000_000_000_000);
        await PassEpochAsync();
        ShardIndex gained = NodeMonitor.HealerOf(full).Repair.Plan.Gained.Single();
        WalrusTestNode former = network.Nodes.Single(node => node.Store.HoldsPair(blob, gained));

        await PassEpochAsync();
        await PassEpochAsync();
        Assert.True(former.Store.HoldsPair(blob, gained));

        _isFull = false;
        await Until("the node is complete", () => NodeMonitor.HealerOf(full).Backlog == 0);
        await PassEpochAsync();
        Assert.Equal((true, false), (full.Store.HoldsPair(blob, gained), former.Store.HoldsPair(blob, gained)));

        async Task PassEpochAsync()
        {
            await network.Clock.AdvanceEpochsAsync(1, Test);
            await NodeMonitor.EventuallyAllAttestAsync(network);
        }
    }
}
