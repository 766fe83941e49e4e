using System.Text.Json;
using Walrus.Cluster.Tests.Deployments;
using Walrus.Servers;

namespace Walrus.Cluster.Tests.Upgrades;

/// <summary>The processes of a cluster are replaced by those of this release one by one, while clients store and read and epochs end.</summary>
[Trait("Category", "Campaign")]
public sealed class RollingUpgradeTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    private const string FirstRelease = "bfb3fe5";
    private const string SecondRelease = "ced25bd";
    private const string LastRelease = "3e60afb";

    private static readonly TimeSpan Epoch = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(Membership.Postgres)]
    [InlineData(Membership.Redis)]
    public Task From_the_first_release(Membership membership) => UpgradeAsync(FirstRelease, membership, gatewaysFirst: false);

    [Theory]
    [InlineData(Membership.Postgres, false)]
    [InlineData(Membership.Redis, true)]
    public Task From_the_second_release(Membership membership, bool gatewaysFirst) => UpgradeAsync(SecondRelease, membership, gatewaysFirst);

    [Fact]
    public Task From_the_last_release_nodes_first() => UpgradeAsync(LastRelease, Membership.Postgres, gatewaysFirst: false);

    [Fact]
    public Task From_the_last_release_gateways_first() => UpgradeAsync(LastRelease, Membership.Redis, gatewaysFirst: true);

    /// <summary>Clients notice only that a gateway is away.</summary>
    private async Task UpgradeAsync(string release, Membership membership, bool gatewaysFirst)
    {
        string old = await ReleasedServer.BuildAsync(release);
        // An old and a new gateway then compete for nonces, and two new ones share them under an old orderer.
        ClusterPlan plan = new(membership, Nodes: 4, Shards: 22) { Server = old, Epoch = Epoch, SharesAccount = gatewaysFirst };
        await using ServerCluster cluster = await ServerCluster.StartAsync(plan, postgres, redis);
        cluster.Server = ClusterPlan.PresentServer;
        ClientLoad load = new(cluster, writers: 2, readers: 2, seed: 3);
        Task running = load.RunAsync();
        await (gatewaysFirst ? ReplaceGatewaysAsync() : ReplaceNodesAsync());
        await (gatewaysFirst ? ReplaceNodesAsync() : ReplaceGatewaysAsync());
        load.End();
        await running;
        Say($"{load.Writes} blobs stored, {load.Reads} read, {load.Failed.Count} attempts at a gateway that was away");
        for (int gateway = 0; gateway < cluster.Gateways; gateway++)
            await load.ReadAllAsync(gateway);
        await VerifyLedgerAsync(cluster.Gateway(0).BaseAddress!);

        async Task ReplaceNodesAsync()
        {
            for (int node = 0; node < cluster.Nodes; node++)
                Assert.Empty(await ReplaceAsync($"node {node}", () => cluster.StopNodeAsync(node), () => cluster.StartNodeAsync(node)));
        }

        async Task ReplaceGatewaysAsync()
        {
            for (int gateway = 0; gateway < cluster.Gateways; gateway++)
            {
                IEnumerable<FailedAttempt> failed = await ReplaceAsync($"gateway {gateway}", () => cluster.StopGatewayAsync(gateway), () => cluster.StartGatewayAsync(gateway));
                Assert.All(failed, attempt => Assert.True(attempt.Gateway == gateway && attempt.WasNotAnswered, attempt.ToString()));
            }
        }

        async Task<IEnumerable<FailedAttempt>> ReplaceAsync(string process, Func<Task> stop, Func<Task> start)
        {
            (int writes, int reads, int failed) = (load.Writes, load.Reads, load.Failed.Count);
            Say($"stop {process}");
            await stop();
            Say($"start {process} of this release");
            await start();
            await UntilRepairedAsync(cluster);
            await load.UseEveryGatewayAsync();
            Say($"{process} has what it missed; meanwhile {load.Writes - writes} blobs stored, {load.Reads - reads} read");
            foreach (IGrouping<string, FailedAttempt> kind in load.Failed.Skip(failed).GroupBy(static attempt => $"gateway {attempt.Gateway}: {attempt.Failure.Message}"))
                output.WriteLine($"    {kind.Count()} attempts, {kind.Key}");
            foreach (int gateway in load.Failed.Skip(failed).Where(static attempt => !attempt.WasNotAnswered).Select(static attempt => attempt.Gateway).Distinct())
                output.WriteLine($"    log of gateway {gateway}:\n{string.Join('\n', cluster.OutputOf(gateway))}");
            // A client that did not get through ends the load.
            if (running.IsFaulted)
                await running;
            return load.Failed.Skip(failed);
        }

        void Say(string what) => output.WriteLine($"{load.Elapsed.TotalSeconds:F1} s: {what}");
    }

    /// <summary>The next process may go when no shard of any node lacks a sliver.</summary>
    private static async Task UntilRepairedAsync(ServerCluster cluster)
    {
        using HttpClient http = new();
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(3));
        using PeriodicTimer look = new(TimeSpan.FromMilliseconds(200));
        for (int node = 0; node < cluster.Nodes; node++)
        {
            while (!await IsWholeAsync(new Uri(cluster.NodeUrl(node), "/v1/health")))
                await look.WaitForNextTickAsync(limit.Token);
        }

        async Task<bool> IsWholeAsync(Uri health)
        {
            using HttpResponseMessage answer = await http.GetAsync(health, limit.Token);
            if (!answer.IsSuccessStatusCode)
                return false;
            using JsonDocument json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(limit.Token));
            JsonElement shards = json.RootElement.GetProperty("success").GetProperty("data").GetProperty("shardSummary");
            return shards.GetProperty("owned").GetInt32() == shards.GetProperty("ownedShardStatus").GetProperty("ready").GetInt32();
        }
    }

    /// <summary>This release executes every block again, also those that the earlier one ordered, and comes to the same hashes.</summary>
    private static async Task VerifyLedgerAsync(Uri gateway)
    {
        ToolRun run = await ToolRun.OfAsync("dotnet", Path.Combine(AppContext.BaseDirectory, "walrus.dll"), "verify", "ledger", gateway.ToString().TrimEnd('/'));
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
    }
}
