using Walrus.Client.Ledger;
using Walrus.Cluster.Tests.Deployments;
using Walrus.Cluster.Tests.Security;
using Walrus.Support.Servers;

namespace Walrus.Cluster.Tests.Upgrades;

/// <summary>Upgrades from release 1.0.0.</summary>
[Suite(Suite.Upgrades)]
public sealed class LastReleaseUpgradeTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
    : RollingUpgradeTests(postgres, redis, output)
{
    private const string Release = "cdbf60f0";

    [Fact]
    public Task Nodes_first() => UpgradeAsync(Release, Membership.Postgres, gatewaysFirst: false);

    [Fact]
    public Task Gateways_first() => UpgradeAsync(Release, Membership.Redis, gatewaysFirst: true);

    /// <summary>The release before it had no TLS.</summary>
    [Theory]
    [InlineData(Release)]
    [InlineData("3e60afb")]
    public Task And_then_to_TLS(string release) => UpgradeToTlsAsync(release);
}

/// <summary>Upgrades from the three builds of 0.1.0.</summary>
[Suite(Suite.Upgrades)]
public sealed class EarlyReleaseUpgradeTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
    : RollingUpgradeTests(postgres, redis, output)
{
    [Theory]
    [InlineData("bfb3fe5", Membership.Postgres, false)]
    [InlineData("bfb3fe5", Membership.Redis, false)]
    [InlineData("ced25bd", Membership.Postgres, false)]
    [InlineData("ced25bd", Membership.Redis, true)]
    [InlineData("3e60afb", Membership.Redis, true)]
    public Task One_process_at_a_time(string release, Membership membership, bool gatewaysFirst) =>
        UpgradeAsync(release, membership, gatewaysFirst);
}

/// <summary>Replaces a cluster's processes with this release one by one, while clients store and read and epochs end.</summary>
public abstract class RollingUpgradeTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    private static readonly TimeSpan Epoch = TimeSpan.FromMinutes(1);

    protected async Task UpgradeToTlsAsync(string release)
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

        // Silos with and without mutual TLS cannot talk to each other.
        cluster.Environment["Walrus__ClusterSecret"] = SecretCluster.NewSecret();
        await restart.RestartAllAtOnceAsync();
        await VerifyLedgerAsync(cluster.Gateway(0).BaseAddress!);
    }

    protected async Task UpgradeAsync(string release, Membership membership, bool gatewaysFirst)
    {
        // An old and a new gateway then compete for nonces, and two new ones share them under an old orderer.
        await using ServerCluster cluster = await StartAsync(release, membership, sharesAccount: gatewaysFirst);
        RollingRestart restart = new(cluster, output);
        await (gatewaysFirst ? restart.ReplaceGatewaysAsync() : restart.ReplaceNodesAsync());
        await (gatewaysFirst ? restart.ReplaceNodesAsync() : restart.ReplaceGatewaysAsync());
        await restart.EndAsync();
        await VerifyLedgerAsync(cluster.Gateway(0).BaseAddress!);
    }

    /// <summary>Starts a cluster of an earlier release, whose processes run this one after a restart.</summary>
    private async Task<ServerCluster> StartAsync(string release, Membership membership, bool sharesAccount)
    {
        string old = await ReleasedServer.BuildAsync(release);
        ClusterPlan plan = new(membership, Nodes: 4, Shards: 22) { Server = old, Epoch = Epoch, SharesAccount = sharesAccount };
        ServerCluster cluster = await ServerCluster.StartAsync(plan, postgres, redis);
        cluster.Server = ClusterPlan.PresentServer;
        return cluster;
    }

    /// <summary>This release executes every block again, also those that the earlier one ordered, and comes to the same hashes.</summary>
    private static async Task VerifyLedgerAsync(Uri gateway)
    {
        ToolRun run = await ToolRun.OfAsync(
            "dotnet", Path.Combine(AppContext.BaseDirectory, "walrus.dll"), "verify", "ledger", gateway.ToString().TrimEnd('/'));
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
    }
}
