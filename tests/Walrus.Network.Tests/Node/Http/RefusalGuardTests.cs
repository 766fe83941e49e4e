using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Http;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests failures during a request: a cancelling client, a stopped node and a failing store.</summary>
[Collection(NodeCollection.Name)]
public sealed class RefusalGuardTests(NodeFixture fixture)
{
    private string Symbols => $"/v1/blobs/{fixture.Old.Id}/recoverySymbols?id={Pair}-0&proofAxis=primary";

    private SliverPairIndex Pair => fixture.PairOf(fixture.Member, fixture.Old);

    [Fact]
    public async Task A_cancelled_request_frees_its_slot_and_logs_no_error()
    {
        await using ServedNode node =
            await ServedNode.StartAsync(fixture.NodeOf(fixture.Member), new StorageNodeApiOptions { SymbolRequests = 1 });
        TaskCompletionSource reading = new();
        node.Store.Before = cancellation =>
        {
            reading.TrySetResult();
            return Task.Delay(Timeout.Infinite, cancellation);
        };
        using CancellationTokenSource client = new();
        Task<NodeAnswer> given = node.Api.GetAsync(Symbols, client.Token);
        Assert.Same(reading.Task, await Task.WhenAny(reading.Task, given));
        (await node.Api.GetAsync(Symbols)).AssertRefused(503, "UNAVAILABLE");
        await client.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => given);
        node.Store.Before = static _ => Task.CompletedTask;
        NodeAnswer answer;
        do
        {
            // The node detects the closed connection slightly later.
            answer = await node.Api.GetAsync(Symbols);
        }
        while (answer.Code == 503);
        Assert.Equal(200, answer.Code);
        Assert.Empty(node.Log);
    }

    [Fact]
    public async Task A_stopped_node_refuses_connections_and_fails_in_flight_confirmations()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        using NodeApi stopped = fixture.Api(fixture.Member);
        string path = $"/v1/blobs/{fixture.Old.Id}/confirmation/permanent";
        await fixture.NodeOf(fixture.Member).StopAsync();
        try
        {
            HttpRequestException refused = await Assert.ThrowsAsync<HttpRequestException>(() => stopped.GetAsync(path));
            Assert.Equal(HttpRequestError.ConnectionError, refused.HttpRequestError);
            (await node.Api.GetAsync(path))
                .AssertRefused(503, "UNAVAILABLE", "UNAVAILABLE", "part of this node is not responding; please try again later");
        }
        finally
        {
            await fixture.NodeOf(fixture.Member).StartAsync();
        }

        Assert.DoesNotContain(node.Log, static line => line.StartsWith("Error", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_unreachable_store_results_in_503()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        node.Store.Before = static _ => throw new StoreUnreachableException("the storage account");
        (await node.Api.GetAsync(NodeApi.Sliver(fixture.Old.Id, Pair, Axis.Primary))).AssertRefused(
            503, "UNAVAILABLE", "UNAVAILABLE", "part of this node is not responding; please try again later");
    }

    [Fact]
    public async Task An_unwritable_store_returns_503_without_logging_each_upload()
    {
        TestBlob blob = await fixture.WithMetadataAsync(), next = await fixture.WithMetadataAsync();
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        async Task<NodeAnswer> PutAsync(TestBlob item, Axis axis)
        {
            SliverPairIndex pair = fixture.PairOf(fixture.Member, item);
            return await node.Api.PutAsync(NodeApi.Sliver(item.Id, pair, axis), item.SliverBytes(pair, axis));
        }

        node.Store.Before = static _ => throw new StoreUnwritableException("a folder", "the disk is full");
        foreach (Axis axis in Enum.GetValues<Axis>())
            (await PutAsync(blob, axis))
                .AssertRefused(503, "UNAVAILABLE", "UNAVAILABLE", "the node's store takes no writes", """{"cause":"STORE_UNWRITABLE"}""");

        node.Store.Before = static _ => Task.CompletedTask;
        Assert.Equal(201, (await PutAsync(blob, Axis.Primary)).Code);
        node.Store.Before = static _ => throw new StoreUnwritableException("a folder", "the disk is full");
        Assert.Equal(503, (await PutAsync(next, Axis.Primary)).Code);
        Assert.Empty(node.Log);
    }
}
