using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Scenario.Tests.Runtime.Challenges;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Challenges;

public sealed class BalancedChallengeTests
{
    [Fact]
    public async Task A_node_that_missed_a_publication_catches_up_and_passes_and_one_that_discards_its_columns_fails()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Shards = 100, Seed = 81 });
        await NodeMonitor.EventuallyAllAttestAsync(network);
        WalrusTestNode late = network.Nodes[2], cheat = network.Nodes[7];
        await late.StopAsync();

        CollectionFile[] files = [CollectionFile.FromBytes("index.html", GatewayFixture.Bytes(1, 50_000))];
        PublishedCollection site = await network.Walrus.Collections.PublishAsync(files, new() { Encoding = EncodingType.Balanced });
        BlobId[] blobs = [.. (await network.Walrus.Collections.OpenAsync(site.Id)).Blobs];
        BlobId pack = Assert.Single(blobs, blob => network.Ledger.Read(machine => machine.EncodingOf(blob)) == EncodingType.Balanced);
        Assert.Empty(late.Store.ListSlivers(pack));

        await late.StartAsync();
        await Until("the node has rebuilt its columns", () => late.Store.ListSlivers(pack).Count == 10);

        // Stop a minute before the first round, so that the node does not heal before it answers.
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(44));
        await cheat.Store.DeleteBlobAsync(pack);
        await network.Clock.AdvanceEpochsAsync(1);

        ChallengeSettled settled = Assert.Single(Settlements.Of(network));
        Assert.Equal([cheat.Id], from member in settled.Members where !member.Unproven.IsEmpty select member.Node);
        Assert.Equal([cheat.Id], network.Ledger.Read(static machine => machine.Challenge.Failing.ToArray()));
    }
}
