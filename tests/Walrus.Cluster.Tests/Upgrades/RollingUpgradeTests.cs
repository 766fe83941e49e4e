using Walrus.Client.Ledger;
using Walrus.Cluster.Tests.Deployments;
using Walrus.Cluster.Tests.Security;
using Walrus.Servers;

namespace Walrus.Cluster.Tests.Upgrades;

/// <summary>
/// The processes of a cluster are replaced by those of this release one by one, while clients store and read and epochs end.
/// </summary>
[Trait("Category", "Campaign")]
public sealed class RollingUpgradeTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    private const string FirstRelease = "bfb3fe5";
    private const string SecondRelease = "ced25bd";
    private const string ThirdRelease = "3e60afb";
    private const string LastRelease = "cdbf60f0";

    private static readonly TimeSpan Epoch = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(Membership.Postgres)]
    [InlineData(Membership.Redis)]
    public Task From_the_first_release(Membership membership) => UpgradeAsync(FirstRelease, membership, gatewaysFirst: false);

    [Theory]
    [InlineData(Membership.Postgres, false)]
    [InlineData(Membership.Redis, true)]
    public Task From_the_second_release(Membership membership, bool gatewaysFirst) =>
        UpgradeAsync(SecondRelease, membership, gatewaysFirst);

    [Theory]
    [InlineData(Membership.Postgres, false)]
    [InlineData(Membership.Redis, true)]
    public Task From_the_third_release(Membership membership, bool gatewaysFirst) => UpgradeAsync(ThirdRelease, membership, gatewaysFirst);

    [Fact]
    public Task From_the_last_release_nodes_first() => UpgradeAsync(LastRelease, Membership.Postgres, gatewaysFirst: false);

    [Fact]
    public Task From_the_last_release_gateways_first() => UpgradeAsync(LastRelease, Membership.Redis, gatewaysFirst: true);

    [Theory]
    [InlineData(ThirdRelease)]
    [InlineData(LastRelease)]
    public async Task From_an_earlier_release_and_then_to_TLS(string release)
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

    private async Task UpgradeAsync(string release, Membership membership, bool gatewaysFirst)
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
