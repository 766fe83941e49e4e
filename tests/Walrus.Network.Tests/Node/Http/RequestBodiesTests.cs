using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Http;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests that all incoming request bodies share one memory budget (HTTP API 2.2).</summary>
[Collection(NodeCollection.Name)]
public sealed class RequestBodiesTests(NodeFixture fixture)
{
    [Fact]
    public async Task A_request_gets_429_when_the_body_memory_is_exhausted()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        string path = NodeApi.Sliver(blob.Id, pair, Axis.Primary);
        byte[] sliver = blob.SliverBytes(pair, Axis.Primary);
        await using ServedNode node = await ServedNode.StartAsync(
            fixture.NodeOf(fixture.Member), new StorageNodeApiOptions { BodyMemory = sliver.Length, BodyMemoryWait = TimeSpan.Zero });
        TaskCompletionSource writing = new(), written = new();
        node.Store.Before = _ =>
        {
            writing.TrySetResult();
            return written.Task;
        };
        Task<NodeAnswer> first = node.Api.PutAsync(path, sliver);
        Assert.Same(writing.Task, await Task.WhenAny(writing.Task, first));
        NodeAnswer second = await node.Api.PutAsync(path, sliver);
        second.AssertPlainText(429, "the storage node is receiving too many requests; please try again later");
        Assert.Equal("1", second.RetryAfter);
        written.SetResult();
        Assert.Equal(201, (await first).Code);
        Assert.Equal(200, (await node.Api.PutAsync(path, sliver)).Code);
    }
}
