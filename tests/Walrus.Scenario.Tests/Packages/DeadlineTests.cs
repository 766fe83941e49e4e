using Walrus.Gateway.Development;
using Walrus.Network.Support.S3;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages;

public sealed class DeadlineTests
{
    [Fact]
    public async Task A_compact_store_in_a_test_network_outlasts_a_pause_of_a_node()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        // Slow down a node enough to miss the production deadlines, but not those of a test network. Do not use WalrusTestNode.InjectAsync
        // here, because it turns on the production deadlines.
        await bucket.Service<INodeControls>().InjectAsync(1, new NodeFault(NodeFaultKind.Slow), CancellationToken.None);

        await bucket.PutSizesAsync(200_000);

        Assert.Equal("compact", await bucket.FindEncodingAsync("200000"));
    }

    [Fact]
    public async Task A_node_that_the_test_slows_down_causes_a_fallback_as_on_a_real_server()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        await network.Nodes[1].InjectAsync(TestFault.Slow);

        await bucket.PutSizesAsync(200_000);

        Assert.Equal("full", await bucket.FindEncodingAsync("200000"));
    }
}
