using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Publishing;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Publishing;

/// <summary>
/// The gateway responds as soon as the blob is certified. The blob must stay readable even if the rest of the upload fails.
/// </summary>
public sealed class EarlyResponseTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_blob_survives_losing_the_gateway_and_f_signers_right_after_the_response()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 16, Silos = 1, Seed = 560 });
        WalrusTestNode late = network.Nodes[3];
        TaskCompletionSource<HttpResponseMessage?> inFlight = new();
        TestPublisher gateway = new(
            network,
            request => request.RequestUri!.Host == $"{late.Name}.test" ? inFlight.Task : Task.FromResult<HttpResponseMessage?>(null),
            new BlobUploaderOptions { BackgroundTimeout = TimeSpan.FromSeconds(30) });
        byte[] bytes = GatewayFixture.Bytes(56, 30_000);
        BlobId blob = Assert.IsType<PublishOutcome.NewlyCreated>(await gateway.StoreAsync(bytes)).Blob.BlobId;

        // From now on, this gateway's pending uploads fail. The reads use the network's own gateway.
        inFlight.SetException(new HttpRequestException(HttpRequestError.ConnectionError, "The gateway has ended."));
        await network.Nodes[0].StopAsync();
        Assert.Equal(bytes, await network.Client.ReadAsync(blob));

        await Until("the late node has its slivers", () => late.Store.ListSlivers(blob).Count >= 2 * late.Weight);
        await network.Nodes[1].StopAsync();
        Assert.Equal(bytes, await network.Client.ReadAsync(blob));
    }
}
