using System.Net;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Gateway;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Aggregating;

/// <summary>Tests that a blob that at least one honest node denies returns 451 for both reads and writes (HTTP API 4.2, 5.1).</summary>
public sealed class DeniedBlobTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_denied_blob_returns_451()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 9 });
        WalrusTestNode proposer = network.Nodes[0];
        await proposer.SubmitAsync(
            new ProposeChange(proposer.Id, new GovernedChange.Activate(Feature.DeniedBlobsEnd), network.Clock.Read().Epoch.Plus(2)));
        foreach (WalrusTestNode node in network.Nodes)
            await node.SubmitAsync(
                new VoteOnChange(node.Id, network.Ledger.Read(static machine => machine.Proposals().Single().Id), Support: true));
        await network.Clock.AdvanceEpochsAsync(2, Test);

        byte[] bytes = GatewayFixture.Bytes(91, 500);
        StoredBlob blob = await network.Client.StoreAsync(bytes, epochs: 5);
        await network.Holder.SubmitAsync(new DeleteDeniedBlob(TestCertificate.Of(network, new DenyListedBlobDeletedMessage(blob.BlobId))));
        await network.Ledger.CatchUpAsync(Test);
        using HttpResponseMessage read = await network.Gateway.GetAsync(new Uri($"/v1/blobs/{blob.BlobId}", UriKind.Relative), Test);
        await GatewayCalls.AssertErrorAsync(read, HttpStatusCode.UnavailableForLegalReasons, "FORBIDDEN_BLOB");
        using HttpResponseMessage stored =
            await network.Gateway.PutAsync(new Uri("/v1/blobs", UriKind.Relative), new ByteArrayContent(bytes), Test);
        Assert.Equal(HttpStatusCode.UnavailableForLegalReasons, stored.StatusCode);
    }

    [Fact]
    public async Task A_blob_that_the_nodes_block_returns_451()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 11 });
        StoredBlob blob = await network.Client.StoreAsync(GatewayFixture.Bytes(92, 500), epochs: 5);
        ErrorEnvelope blocked =
            new(ErrorStatus.UnavailableForLegalReasons, StorageNodeReason.ForbiddenBlob.WireName(), ErrorDomains.Storage, "blocked");
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            network, look: _ => new HttpResponseMessage(HttpStatusCode.UnavailableForLegalReasons)
            {
                Content = new ByteArrayContent(blocked.ToJsonUtf8()) { Headers = { { "Content-Type", WalrusJson.MediaType } } },
            });
        foreach (string path in (string[])[$"/v1/blobs/{blob.BlobId}", $"/v1/blobs/{blob.BlobId}/byte-range?start=0&length=1",
            $"/v1alpha/blobs/{blob.BlobId}/stream", $"/v1alpha/blobs/concat?ids={blob.BlobId}"])
        {
            using HttpResponseMessage read = await gateway.Http.GetAsync(new Uri(path, UriKind.Relative), Test);
            await GatewayCalls.AssertErrorAsync(read, HttpStatusCode.UnavailableForLegalReasons, "FORBIDDEN_BLOB");
        }
    }
}
