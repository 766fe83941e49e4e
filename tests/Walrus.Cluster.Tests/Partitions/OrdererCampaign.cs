using Walrus.Cluster.Tests.Hosts;
using Walrus.Servers.Hosts;

namespace Walrus.Cluster.Tests.Partitions;

/// <summary>However the orderer is cut off, another process takes over, and no process restarts more than once.</summary>
[Trait("Category", "Campaign")]
public sealed class OrdererCampaign
{
    private static readonly TimeSpan ResumeLimit = TimeSpan.FromSeconds(30);

    // Long enough for a process in a crash loop to exit twice.
    private static readonly TimeSpan CutDuration = TimeSpan.FromSeconds(70);

    [Fact]
    public Task Cut_from_all() => RunAsync(CutFromAllAsync);

    [Fact]
    public Task Cut_from_its_peers() => RunAsync(static (cluster, orderer) => HostNetwork.CutAsync(orderer, cluster.Members));

    [Fact]
    public Task Cut_from_the_database() =>
        RunAsync(static (cluster, orderer) => HostNetwork.CutAsync(orderer, cluster.Database.Host), mayRestart: false);

    [Fact]
    public Task Cut_inbound() => RunAsync(static (cluster, orderer) => orderer.DropFromAsync([.. cluster.Members, cluster.Database.Host]));

    [Fact]
    public Task Cut_outbound_to_its_peers() =>
        RunAsync(static (cluster, orderer) => Task.WhenAll(cluster.Members.Select(peer => peer.DropFromAsync(orderer))));

    [Fact]
    public async Task Processes_that_start_together_agree_on_one()
    {
        await using Trial trial = await Trial.StartAsync(new HostPlan { StartsAtOnce = true });
        await trial.FinishAsync();
    }

    /// <summary>The client stays connected, to ask for the host's health.</summary>
    internal static Task CutFromAllAsync(HostCluster cluster, TestHost host) =>
        HostNetwork.CutAsync(host, [.. cluster.Members, cluster.Database.Host]);

    /// <summary>Cuts the orderer off, and checks that stores resume in time and that the log names it. Returns its host.</summary>
    internal static async Task<TestHost> CutOrdererAsync(Trial trial, Func<HostCluster, TestHost, Task> cut, TimeSpan duration)
    {
        HostCluster cluster = trial.Cluster;
        TestHost orderer = null!;
        await trial.UntilAsync("a process orders", ResumeLimit, async () => (orderer = (await cluster.FindOrdererAsync())!) is not null);
        TimeSpan start = trial.Load.Now;
        await cut(cluster, orderer);
        Trial.Note($"cut {orderer}");
        await Trial.LastAsync(duration);

        TestHost[] gateways = [.. cluster.Gateways.Where(gateway => gateway != orderer)];
        TimeSpan gap = gateways.Max(gateway => trial.Load.LongestGap(RequestKind.StoreBlob, gateway, start));
        Trial.Note($"stores resumed after {gap.TotalSeconds:0.0} s; {await cluster.FindOrdererAsync()} orders");
        Assert.InRange(gap, TimeSpan.Zero, ResumeLimit);
        // On a busy machine, its restart may not be over yet.
        await trial.UntilAsync(
            $"{orderer.Name} reports a problem",
            TimeSpan.FromMinutes(1),
            async () => (await trial.HealthOfAsync(orderer)).Split('\n')[0] is "Degraded" or "Unhealthy");
        Assert.All(gateways, gateway => Assert.Contains(trial.LogOf(gateway), line => NamesOrderer(line, orderer)));
        return orderer;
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
