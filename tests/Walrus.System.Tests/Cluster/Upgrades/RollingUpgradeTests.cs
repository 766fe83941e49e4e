using Walrus.Client.Ledger;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;
using Walrus.System.Tests.Cluster.Deployments;
using Walrus.System.Tests.Cluster.Security;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>Upgrades a cluster's processes one at a time, while clients store and read blobs and epochs change.</summary>
[Suite(Suite.Upgrades)]
[Collection(nameof(BusyClusterCollection))]
[Needs(Tool.Postgres, Tool.Redis, Tool.Shell)]
public sealed class RollingUpgradeTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    private static readonly TimeSpan Epoch = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(ReleasedServer.Release16, Membership.Postgres, false)]
    [InlineData(ReleasedServer.Release16, Membership.Redis, true)]
    public async Task A_cluster_keeps_working_during_a_rolling_upgrade(string release, Membership membership, bool gatewaysFirst)
    {
        // With a shared account, an old and a new gateway compete for nonces. Later, two new gateways share the nonces while the orderer
        // still runs the old release.
        await using ServerCluster cluster = await StartAsync(release, membership, sharesAccount: gatewaysFirst);
        RollingRestart restart = new(cluster, output);
        await (gatewaysFirst ? restart.ReplaceGatewaysAsync() : restart.ReplaceNodesAsync());
        await (gatewaysFirst ? restart.ReplaceNodesAsync() : restart.ReplaceGatewaysAsync());
        await restart.EndAsync();
        await VerifyLedgerAsync(cluster.Gateway(0).BaseAddress!);
    }

    [Theory]
    [InlineData(ReleasedServer.Release16)]
    public async Task An_upgraded_cluster_can_switch_to_TLS(string release)
    {
        await using ServerCluster cluster = await StartAsync(release, Membership.Postgres, sharesAccount: false);
        RollingRestart restart = new(cluster, output);
        await restart.ReplaceNodesAsync();
        await restart.ReplaceGatewaysAsync();

        cluster.Environment["Walrus__NodeTls"] = "true";
        await restart.ReplaceNodesAsync();
        await restart.EndAsync();
        LedgerInfo network = await new LedgerClient(cluster.Gateway(0)).GetInfoAsync(TestContext.Current.CancellationToken);
        Assert.All(network.Members, static member => Assert.Equal(("https", 33), (member.Url.Scheme, member.NetworkKey.Length)));

        // A silo with mutual TLS cannot communicate with a silo without it, so all silos must restart together.
        cluster.Environment["Walrus__ClusterSecret"] = SecretCluster.NewSecret();
        await restart.RestartAllAtOnceAsync();
        await VerifyLedgerAsync(cluster.Gateway(0).BaseAddress!);
    }

    /// <summary>Starts a cluster on an earlier release. Each process runs the current release after it is restarted.</summary>
    private async Task<ServerCluster> StartAsync(string release, Membership membership, bool sharesAccount)
    {
        string old = await ReleasedServer.BuildAsync(release);
        ClusterPlan plan = new(membership, Nodes: 4, Shards: 22) { Server = old, Epoch = Epoch, SharesAccount = sharesAccount };
        ServerCluster cluster = await ServerCluster.StartAsync(plan, postgres, redis);
        cluster.Server = ClusterPlan.PresentServer;
        return cluster;
    }

    /// <summary>
    /// Checks that the current release computes the same hashes when it replays every block, including the blocks that the earlier release
    /// ordered.
    /// </summary>
    private static async Task VerifyLedgerAsync(Uri gateway)
    {
        ToolRun run = await ToolRun.OfAsync(
            "dotnet", Path.Combine(AppContext.BaseDirectory, "walrus.dll"), "verify", "ledger", gateway.ToString().TrimEnd('/'));
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
    }
}
