using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Shards;

/// <summary>Tests how a network with production rules handles a host that stays offline.</summary>
public sealed class KeptNodeTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_host_that_is_gone_for_ten_epochs_does_not_fill_a_nearly_full_cluster()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 5, Shards = 20, KeepsShards = true });
        BlobId blob = (await network.Client.StoreAsync(Content.Of(1, 200_000), epochs: 30)).BlobId;
        await NodeMonitor.EventuallyAllHoldAsync(network, blob);
        ulong share = network.Ledger.Read(static machine => machine.UsedCapacity) / 5;
        foreach (WalrusTestNode node in network.Nodes)
            await node.VoteAsync(new NodeVotes(100, 2000, 0, share * 100 / 85));
        WalrusTestNode gone = network.Nodes[4];
        await gone.StopAsync();

        await network.Clock.AdvanceEpochsAsync(10, Test);

        Assert.All(network.Nodes, static node => Assert.Equal((4, 8), (node.Weight, (int)node.Store.GetStatistics().Slivers)));
        Assert.Equal(0ul, LastReward(network, gone));
        BlobId later = (await network.Client.StoreAsync(Content.Of(2, 1000), epochs: 5)).BlobId;

        await gone.Store.DropAllAsync(Test);
        await gone.StartAsync();
        await NodeMonitor.EventuallyAllAttestAsync(network);
        await NodeMonitor.AssertServesAsync(network, gone.Index, blob);
        await NodeMonitor.AssertServesAsync(network, gone.Index, later);
        await network.Clock.AdvanceEpochsAsync(1, Test);
        Assert.NotEqual(0ul, LastReward(network, gone));
        Assert.Equal(4, gone.Weight);
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task A_cluster_of_ten_with_room_heals_itself()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Shards = 31, KeepsShards = true });
        CompactBlob blob = await CompactBlob.StoreAsync(network.Gateway, 100_000);
        await network.Nodes[9].StopAsync();

        await network.Clock.AdvanceEpochsAsync(4, Test);

        Assert.Equal(0, network.Nodes[9].Weight);
        await NodeMonitor.EventuallyAllHoldAsync(network, blob.Id);
    }

    private static ulong LastReward(WalrusNetwork network, WalrusTestNode node)
    {
        ObjectId id = node.Id;
        return network.Ledger.Read(machine => machine.Events(0, int.MaxValue).Select(static item => item.Body)
            .OfType<EpochRewardsPaid>().Last().Rewards.Single(reward => reward.Node == id).Amount);
    }
}
