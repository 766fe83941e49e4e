using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster;

/// <summary>Checks that every acknowledged blob can be read back, regardless of which processes were killed in the meantime.</summary>
[Suite(Suite.Crashes)]
[Needs(Tool.Postgres, Tool.Redis, Tool.Shell)]
public sealed class ProcessLossTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    [Theory]
    [InlineData(Membership.Postgres)]
    [InlineData(Membership.Redis)]
    [InlineData(Membership.Sqlite)]
    public async Task Acknowledged_blobs_survive_when_nodes_and_the_orderer_are_killed(Membership membership)
    {
        await using ServerCluster cluster =
            await ServerCluster.StartAsync(new ClusterPlan(membership, Nodes: 4, Shards: 100), postgres, redis);
        using LossCampaign campaign =
            new(cluster, new LossPlan { Blobs = 24, LargestBlob = 300_000, AtOnce = 1, Uploads = 3, Kills = 2, Seed = 11 }, output);
        await campaign.RunAsync();
    }
}

/// <summary>
/// The long version of the test, with ten nodes and up to f shards offline at once. The short version covers the other membership stores.
/// </summary>
[Suite(Suite.Crashes)]
[Needs(Tool.Postgres, Tool.Shell)]
public sealed class ProcessLossCampaign(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    [Fact]
    public async Task Two_hundred_blobs_survive_when_nodes_and_the_orderer_are_killed()
    {
        await using ServerCluster cluster =
            await ServerCluster.StartAsync(new ClusterPlan(Membership.Postgres, Nodes: 10, Shards: 100), postgres, redis);
        LossPlan plan = new() { Blobs = 200, LargestBlob = 20_000_000, AtOnce = 3, Uploads = 4, Kills = 12, Seed = 5 };
        using LossCampaign campaign = new(cluster, plan, output);
        await campaign.RunAsync();
    }
}
