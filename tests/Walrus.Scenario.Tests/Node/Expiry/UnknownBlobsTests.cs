using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Expiry;

/// <summary>
/// Tests that nodes delete expired and deleted blobs, but keep unknown blobs for a while in case a newer ledger is restored.
/// </summary>
public sealed class UnknownBlobsTests
{
    private static readonly BlobId Unknown = new(new Bytes32(Content.Of(1, 32)));

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_blob_that_the_ledger_does_not_know_is_kept_for_two_epochs()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 1, Seed = 51 });
        await NodeMonitor.EventuallyAllAttestAsync(network);
        ISliverStore store = network.Nodes[0].Store;
        BlobId expiring = (await network.Client.StoreAsync(Content.Of(2, 500), epochs: 1)).BlobId;
        await store.PutMetadataAsync(Unknown, Content.Of(3, 100), Test);

        await network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the node swept its store", () => store.FindEnd(Unknown) is not null && store.ListSlivers(expiring).Count == 0);
        Epoch noticed = network.Clock.Read().Epoch;
        Assert.Equal(noticed.Plus(2), store.FindEnd(Unknown));
        Assert.True(store.ContainsMetadata(Unknown));

        await network.Clock.AdvanceEpochsAsync(1, Test);
        Assert.True(store.ContainsMetadata(Unknown));
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the node deleted it", () => !store.ContainsMetadata(Unknown));
    }
}
