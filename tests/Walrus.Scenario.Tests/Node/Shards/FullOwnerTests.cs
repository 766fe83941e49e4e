using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Shards;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Shards;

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
            Nodes = 5,
            Shards = 20,
            CreateStore = () => stores.TryDequeue(out ISliverStore? first) ? first : new MemorySliverStore(),
        });
        BlobId blob = (await network.Client.StoreAsync(Content.Of(1, 50_000), epochs: 20)).BlobId;
        await NodeMonitor.EventuallyAllHoldAsync(network, blob);
        (WalrusTestNode full, WalrusTestNode former) = (network.Nodes[0], network.Nodes[4]);
        _isFull = true;
        ulong firstStake = (ulong)(network.Nodes.Count + former.Index);
        await former.SubmitAsync(new RequestWithdrawal(ObjectIds.Derive(NetworkId.Of(network.LedgerGenesis).Bytes, firstStake)));
        await PassEpochAsync();
        ShardIndex gained = NodeMonitor.HealerOf(full).Repair.Plan.Gained.Single();

        await PassEpochAsync();
        await PassEpochAsync();
        await Until("the former owner has deleted its other shards", () => former.Store.ListSlivers(blob).Count <= 2);
        Assert.True(former.Store.HoldsPair(blob, gained));
        await network.Gateway.WaitForAsync("the status lists it", status => status.Nodes.Any(node => node.Name == former.Name));

        _isFull = false;
        await Until("the node is complete", () => NodeMonitor.HealerOf(full).Backlog == 0);
        Assert.True(full.Store.HoldsPair(blob, gained));
        await PassEpochAsync();
        await Until("the former owner has deleted the shard", () => !former.Store.HoldsPair(blob, gained));

        async Task PassEpochAsync()
        {
            await network.Clock.AdvanceEpochsAsync(1, Test);
            await NodeMonitor.EventuallyAllAttestAsync(network);
        }
    }
}
