using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Placement;

namespace Walrus.Network.Tests.Runtime.Placement;

public sealed class NodePinnedTests(NetworkFixture fixture) : IClassFixture<NetworkFixture>
{
    [Fact]
    public async Task Node_and_sliver_grains_are_placed_on_the_silo_that_hosts_their_node()
    {
        IManagementGrain management = fixture.Network.Cluster.Client.GetGrain<IManagementGrain>(0);
        for (int index = 0; index < 10; index++)
        {
            ISliverGrain sliver =
                fixture.Network.Cluster.Client.GetGrain<ISliverGrain>(SliverGrainKey.Of($"node-{index}", new ShardIndex(index)));
            await sliver.RecheckAsync(blob: default);
            SiloAddress expected = fixture.Network.Services(index % 4).GetRequiredService<ILocalSiloDetails>().SiloAddress;
            Assert.Equal(expected, await management.GetActivationAddress(sliver));
        }
    }

    [Fact]
    public async Task Call_to_a_node_that_no_silo_hosts_fails_immediately()
    {
        INodeGrain nobody = fixture.Network.Cluster.Client.GetGrain<INodeGrain>("node-77");
        NodeUnavailableException refused = await Assert.ThrowsAsync<NodeUnavailableException>(() => nobody.ReportAsync());
        Assert.Equal("node-77", refused.Node);
    }

    [Fact]
    public void Cluster_reports_the_nodes_that_it_hosts()
    {
        for (int silo = 0; silo < 4; silo++)
        {
            ClusterNodes cluster = fixture.Network.Services(silo).GetRequiredService<ClusterNodes>();
            Assert.All(Enumerable.Range(0, 10), index => Assert.True(cluster.Hosts($"node-{index}")));
            Assert.All(["node-77", "node-1/3", "node", "", "far-0"], other => Assert.False(cluster.Hosts(other)));
        }
    }

    [Theory]
    [InlineData("node-3/17", "node-3", 17)]
    [InlineData("a/b/0", "a/b", 0)]
    public void Sliver_key_round_trips_the_node_and_shard(string key, string node, int shard)
    {
        Assert.Equal((node, new ShardIndex(shard)), SliverGrainKey.Parse(key));
        Assert.Equal(key, SliverGrainKey.Of(node, new ShardIndex(shard)));
    }

    [Theory]
    [InlineData("node-3")]
    [InlineData("/3")]
    [InlineData("node-3/x")]
    [InlineData("node-3/70000")]
    public void Malformed_sliver_keys_are_rejected(string key) => Assert.Throws<FormatException>(() => SliverGrainKey.Parse(key));
}
