using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Partitions;

/// <summary>
/// Checks that another process takes over after any kind of partition of the orderer, and that no process restarts more than once.
/// </summary>
[Suite(Suite.Partitions)]
[Collection(Trial.OneAtATime)]
[Needs(Tool.Hosts, Tool.Postgres)]
public sealed class OrdererCampaign
{
    // The partition lasts long enough for a process in a crash loop to exit twice.
    private static readonly TimeSpan CutDuration = TimeSpan.FromSeconds(70);

    [Fact]
    public Task Writes_resume_when_the_orderer_loses_its_peers_and_the_database() => RunAsync(CutFromAllAsync);

    [Fact]
    public Task Writes_resume_when_the_orderer_loses_its_peers() =>
        RunAsync(static (cluster, orderer) => HostNetwork.CutAsync(orderer, cluster.Members));

    [Fact]
    public Task Writes_resume_when_the_orderer_loses_the_database() =>
        RunAsync(static (cluster, orderer) => HostNetwork.CutAsync(orderer, cluster.Database.Host), mayRestart: false);

    [Fact]
    public Task Writes_resume_when_packets_to_the_orderer_are_dropped() =>
        RunAsync(static (cluster, orderer) => orderer.DropFromAsync([.. cluster.Members, cluster.Database.Host]));

    [Fact]
    public Task Writes_resume_when_packets_from_the_orderer_to_its_peers_are_dropped() =>
        RunAsync(static (cluster, orderer) => Task.WhenAll(cluster.Members.Select(peer => peer.DropFromAsync(orderer))));

    [Fact]
    public async Task Processes_that_start_together_agree_on_one_orderer()
    {
        await using Trial trial = await Trial.StartAsync(new HostPlan { StartsAtOnce = true });
        await trial.FinishAsync();
    }

    /// <summary>
    /// Partitions a host from the cluster and the database. The client stays connected so that it can query the host's health.
    /// </summary>
    internal static Task CutFromAllAsync(HostCluster cluster, TestHost host) =>
        HostNetwork.CutAsync(host, [.. cluster.Members, cluster.Database.Host]);

    /// <summary>
    /// Partitions the orderer, and checks that writes resume and that the gateways log its address. Returns the orderer's host.
    /// </summary>
    internal static async Task<TestHost> CutOrdererAsync(Trial trial, Func<HostCluster, TestHost, Task> cut, TimeSpan duration)
    {
        HostCluster cluster = trial.Cluster;
        TestHost orderer = null!;
        await trial.UntilAsync("a process orders", async () => (orderer = (await cluster.FindOrdererAsync())!) is not null);
        await cut(cluster, orderer);
        TimeSpan start = trial.Load.Now;
        Trial.Note($"cut {orderer}");

        TestHost[] gateways = [.. cluster.Gateways.Where(gateway => gateway != orderer)];
        await Task.WhenAll(trial.UntilServedAsync(start, gateways, RequestKind.StoreBlob), Trial.HoldAsync(duration, CheckExitsAsync));
        foreach (TestHost gateway in gateways)
            trial.ReportPause("the orderer is cut off", RequestKind.StoreBlob, gateway, start, TimeSpan.FromSeconds(30));
        await trial.UntilAsync(
            $"{orderer.Name} reports a problem",
            async () => (await trial.HealthOfAsync(orderer)).Split('\n')[0] is "Degraded" or "Unhealthy");
        Assert.All(gateways, gateway => Assert.Contains(trial.LogOf(gateway), line => NamesOrderer(line, orderer)));
        return orderer;

        Task CheckExitsAsync()
        {
            Assert.InRange(cluster[orderer].Exits.Count, 0, 1);
            return Task.CompletedTask;
        }
    }

    private static bool NamesOrderer(string line, TestHost orderer) =>
        line.Contains("orderer", StringComparison.Ordinal) && line.Contains($"{orderer.Address}", StringComparison.Ordinal);

    private static async Task RunAsync(Func<HostCluster, TestHost, Task> cut, bool mayRestart = true)
    {
        await using Trial trial = await Trial.StartAsync();
        TestHost orderer = await CutOrdererAsync(trial, cut, CutDuration);
        await trial.FinishAsync(mayRestart ? [orderer] : []);
    }
}
