using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Nodes;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing.Compact;
using Walrus.Node.Shards;
using Walrus.Storage.Slivers;
using Walrus.Testing;
using NodeVotes = Walrus.Ledger.Committees.NodeVotes;

namespace Walrus.Scenario.Tests.Node.Shards;

public sealed class CompactMovesTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public void A_confirmation_outlasts_the_deletion_of_a_shard_but_not_its_return()
    {
        ShardIndex shard = new(3);
        ColumnHandover handover = new();
        handover.Track(ShardPlan.Of(previous: [], current: [], stored: [shard]), nextEventPosition: 1);
        handover.Confirm(handover.Unconfirmed);
        handover.Track(ShardPlan.Of(previous: [], current: [], stored: []), nextEventPosition: 2);
        Assert.True(handover.IsConfirmed(shard));
        handover.Track(ShardPlan.Of(previous: [], current: [shard], stored: []), nextEventPosition: 3);
        Assert.False(handover.IsConfirmed(shard));
    }

    [Fact]
    public async Task Columns_move_by_transfer_and_former_owners_keep_them_until_all_attest_and_the_new_owner_confirms()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Newcomers = 1, Shards = 31 });
        CompactBlob blob = await CompactBlob.StoreAsync(network.Gateway, 100_000);
        WalrusTestNode newcomer = network.Nodes[^1];
        await newcomer.RegisterAsync(new NodeVotes(100, 2000, 0, 1UL << 36));
        await network.Holder.StakeAsync(newcomer, 200_000_000_000_000_000);
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await NodeMonitor.EventuallyAllAttestAsync(network);
        await NodeMonitor.AssertServesAsync(network, newcomer.Index, blob.Id);
        Assert.Equal(0, network.Services(0).GetRequiredService<CompactRecovery>().Decodes);

        CommitteeSnapshot committee = NodeMonitor.Committee(network);
        SliverKey column = new(blob.Id, NodeMonitor.Member(network, newcomer.Index).Shards[0], Axis.Primary);
        WalrusTestNode former = network.Nodes.Single(node => node.Name == committee.Previous!.HolderOf(column.Shard).Name);
        WalrusTestNode absent = network.Nodes.First(node => node != former);
        ColumnHandover handover = NodeMonitor.HealerOf(former).Handover;
        await absent.StopAsync();
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the handover waits for the absent node", () => handover.Obstacle?.Contains($"{absent.Name} does not") == true);

        // The former owner's columns disappear for a while, as they do when one of its disks is unmounted.
        Dictionary<SliverKey, byte[]> unmounted = [];
        foreach (SliverKey key in handover.Unconfirmed.Select(old => column with { Shard = old.Index }))
        {
            using IMemoryOwner<byte>? stored = await former.Store.ReadSliverAsync(key, Test);
            Assert.NotNull(stored);
            unmounted[key] = stored.Memory.ToArray();
            await former.Store.DeleteSliverAsync(key, Test);
        }

        await newcomer.Store.DeleteSliverAsync(column, Test);
        await absent.StartAsync();
        await Until("the handover waits for the blob", () => handover.Obstacle?.Contains($"{blob.Id}") == true);
        Assert.False(handover.IsConfirmed(column.Shard));
        foreach ((SliverKey key, byte[] bytes) in unmounted)
            await former.Store.PutSliverAsync(key, bytes, Test);

        // The current owners are left with one column too few, so readers and healers need a former owner.
        var others = network.Nodes.SkipLast(1).SelectMany(node => NodeMonitor.Member(network, node.Index).Shards, ValueTuple.Create);
        foreach ((WalrusTestNode node, ShardIndex shard) in others.Take(committee.Parameters.MaxFaulty))
            Assert.True(await node.Store.DeleteSliverAsync(column with { Shard = shard }, Test));
        await blob.AssertReadsAsync(network.Gateway);

        NodeMonitor.HealerOf(newcomer).Add(blob.Id);
        await NodeMonitor.EventuallyAllHoldAsync(network, blob.Id);
        await Until("the former owner has deleted the column", () => !former.Store.ContainsSliver(column));
    }
}
