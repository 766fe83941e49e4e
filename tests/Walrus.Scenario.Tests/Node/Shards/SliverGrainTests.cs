using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Shards;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Shards;

public sealed class SliverGrainTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;
    private LocalNode _node = null!;
    private SliverKey _sliver;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private IGrainFactory Factory => _network.Services(0).GetRequiredService<IGrainFactory>();

    private ISliverGrain Shard => Factory.GetGrain<ISliverGrain>(SliverGrainKey.Of(_node.Name, _sliver.Shard));

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12, Seed = 62 });
        _node = _network.Services(0).GetRequiredService<LocalNodes>().Get("node-0");
        await NodeMonitor.EventuallyAllAttestAsync(_network);
        BlobId blob = (await _network.Client.StoreAsync(new byte[3000], epochs: 5, permanent: true)).BlobId;
        await NodeMonitor.EventuallyAllHoldAsync(_network, blob);
        _sliver = new SliverKey(blob, NodeMonitor.Member(_network, 0).Shards[0], Axis.Primary);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Healthy_shard_grains_are_activated_only_by_a_challenge()
    {
        await NodeMonitor.AssertServesAsync(_network, 0, _sliver.Blob);
        Assert.Equal(3, (await NodeMonitor.Client(_network, 0).GetHealthAsync(detailed: true, Test)).ShardSummary.Ready);
        Assert.Equal(0, await CountActivationsAsync());

        await _network.Clock.AdvanceEpochsAsync(1, Test);

        Assert.Equal(12, await CountActivationsAsync());
        Assert.NotNull(_node.Shards.Find(_sliver.Shard)?.FindResponse(new Epoch(1), round: 0)?.Answers);
    }

    [Fact]
    public async Task A_shard_remembers_missing_slivers_across_activations_and_recovers_them()
    {
        await _network.Nodes[0].StopAsync();
        await _node.Store.DeleteSliverAsync(_sliver, Test);
        await Shard.RecheckAsync(_sliver.Blob);
        await Shard.AsReference<Orleans.Core.Internal.IGrainManagementExtension>().DeactivateOnIdle();
        // A second report must neither hide the loss nor count it twice.
        await Shard.RecheckAsync(_sliver.Blob);
        Assert.Equal(new ShardReport(_sliver.Shard, ShardStatus.InRecovery, 1), _node.ReportOf(_sliver.Shard));

        await _network.Nodes[0].StartAsync();

        await Until("the shard has recovered", () => _node.Shards.Lacking(_sliver.Blob).Length == 0);
        await NodeMonitor.AssertServesAsync(_network, 0, _sliver.Blob);
    }

    [Fact]
    public async Task A_shard_that_is_being_deleted_rejects_writes_and_confirmations()
    {
        using PooledBytes bytes = await NodeMonitor.GetAsync(_network, _sliver);
        SliverPairIndex pair = NodeMonitor.Committee(_network).Parameters.PairOf(_sliver.Shard, _sliver.Blob);
        INodeGrain node = Factory.GetGrain<INodeGrain>(_node.Name);
        Assert.Equal(ConfirmationRefusal.None, (await node.ConfirmAsync(_sliver.Blob, deletableObject: null)).Refusal);

        _node.Shards.Open(_sliver.Shard).Phase = ShardPhase.Deleting;

        StorageNodeRefusedException refused = await Assert.ThrowsAsync<StorageNodeRefusedException>(
            async () => await NodeMonitor.Client(_network, 0).PutSliverAsync(_sliver.Blob, pair, _sliver.Axis, bytes.Memory, Test));
        Assert.Equal(StorageNodeReason.ShardNotAssigned, refused.Reason);
        Assert.Equal(ConfirmationRefusal.MissingSlivers, (await node.ConfirmAsync(_sliver.Blob, deletableObject: null)).Refusal);
    }

    [Fact]
    public async Task A_shard_that_the_node_still_owns_is_not_deleted()
    {
        Assert.False(await Shard.ReleaseAsync(restored: default));

        Assert.True(_node.Store.ContainsSliver(_sliver));
        Assert.True(_node.Shards.TakesWrites(_sliver.Shard, NodeMonitor.Committee(_network)));
    }

    private async Task<int> CountActivationsAsync() =>
        (await Factory.GetGrain<IManagementGrain>(0).GetActiveGrains(Shard.GetGrainId().Type)).Count;
}
