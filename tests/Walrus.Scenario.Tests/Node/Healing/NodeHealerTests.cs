using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

public sealed class NodeHealerTests
{
    // A blob can become certified just after the healer has checked its status. The blob is then queued again while the healer is still
    // processing it, so the healer must process it a second time.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_blob_queued_again_during_healing_is_processed_again(bool fresh)
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 8, Silos = 1, Seed = 61, CreateStore = GatedStore.CreateStore });
        LocalNode node = network.Services(0).GetRequiredService<LocalNodes>().Get("node-0");
        NodeHealer healer = NodeMonitor.HealerOf(network.Nodes[0]);
        ShardRow[] rows = [.. NodeMonitor.Member(network, 0).Shards.Select(node.Shards.Open)];
        BlobId blob = new(Enumerable.Repeat((byte)7, 32).ToArray());
        Action<BlobId> again = fresh ? healer.AddFresh : healer.Add;
        int checks = 0;

        // The blob starts out missing from one shard. During the healer's first attempt, mark it as missing from a second shard. Only
        // another attempt can clear the new mark.
        rows[0].AddMissing(blob);
        ((GatedStore)node.Store).BeforeListing = () =>
        {
            if (++checks > 1)
                return;
            rows[1].AddMissing(blob);
            again(blob);
        };
        healer.Add(blob);

        await Until("the queue is empty", () => healer.Backlog == 0);
        Assert.Equal(2, checks);
        Assert.Empty(node.Shards.Lacking(blob));
    }
}
