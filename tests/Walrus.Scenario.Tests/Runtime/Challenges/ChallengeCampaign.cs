using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Ledger.Events;
using Walrus.Scenario.Tests.Grains.Networks.Load;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>Runs twenty consecutive epochs, each with a storage challenge, while clients store and read blobs.</summary>
[Suite(Suite.Epochs)]
public sealed class ChallengeCampaign
{
    private const int Epochs = 20;
    private const int WipedIn = 10;
    private const int Wiped = 3;
    private static readonly TimeSpan Each = TimeSpan.FromSeconds(3);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Honest_nodes_are_paid_for_every_shard_and_a_wiped_node_is_not()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 2, Seed = 79 });
        MixedLoad load = new(network, new LoadPlan { WritesPerSecond = 5, ReadsPerSecond = 25, Seed = 79 }, TimeProvider.System);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(Test);
        Task running = load.RunAsync(stop.Token);
        try
        {
            for (int epoch = 1; epoch <= Epochs; epoch++)
            {
                using PeriodicTimer timer = new(Each);
                await timer.WaitForNextTickAsync(Test);
                if (epoch == WipedIn)
                    await WipeBeforePauseAsync(network);
                await network.Clock.AdvanceEpochsAsync(1, Test);
                if (epoch == WipedIn)
                    await RecoverUnpaidAsync(network);
                else
                    Settlements.AssertAllProven(network, "under load");
            }
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        TestContext.Current.TestOutputHelper?.WriteLine(load.Describe());
        Assert.Empty(load.FailedReads);
        Assert.True(load.Reads > 0 && load.Writes > 0);
    }

    /// <summary>Wipes a node just before the challenge, so that it has no time to recover its data.</summary>
    private static async Task WipeBeforePauseAsync(WalrusNetwork network)
    {
        ulong pause = network.Ledger.Read(static machine => machine.ChallengeSchedule)!.PauseMs(0);
        await network.Clock.AdvanceAsync(DateTimeOffset.FromUnixTimeMilliseconds((long)pause) - network.Clock.Read().Now, Test);
        await network.Nodes[Wiped].Store.DropAllAsync(Test);
    }

    /// <summary>
    /// Asserts that the wiped node was not paid, and then restores its data. The challenge revealed only a sample of the lost data, so this
    /// method injects a second wipe that the node detects and fully recovers from.
    /// </summary>
    private static async Task RecoverUnpaidAsync(WalrusNetwork network)
    {
        AssertWipedUnpaid(network);
        WalrusTestNode node = network.Nodes[Wiped];
        await node.InjectAsync(new NodeFault(NodeFaultKind.Wipe));
        BlobId[] blobs = [.. network.Ledger.Read(static machine => machine.CertifiedBlobs(0, 10_000)).Select(static blob => blob.BlobId)];
        await Until("the node has its slivers again", () => blobs.All(blob => node.Store.ListSlivers(blob).Count == 2 * node.Weight));
    }

    private static void AssertWipedUnpaid(WalrusNetwork network)
    {
        ChallengeSettled settled = Settlements.Of(network).Last();
        Assert.True(settled.Applied);
        ChallengeOutcome failed = Assert.Single(settled.Members, static member => !member.Unproven.IsEmpty);
        Assert.Equal(network.Nodes[Wiped].Id, failed.Node);
        Assert.True(failed.Forfeited > 0);
    }
}
