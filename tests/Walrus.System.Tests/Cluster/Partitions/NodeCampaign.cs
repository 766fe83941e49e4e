using System.Net;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Partitions;

/// <summary>Tests a storage node that is partitioned from the network or moves to a new address.</summary>
[Suite(Suite.Partitions)]
[Collection(Trial.OneAtATime)]
[Needs(Tool.Hosts, Tool.Postgres)]
public sealed class NodeCampaign
{
    [Fact]
    public async Task A_node_partitioned_from_its_peers_serves_slivers_before_and_after_it_restarts()
    {
        await using Trial trial = await Trial.StartAsync();
        HostCluster cluster = trial.Cluster;
        TestHost node = cluster.Nodes[^1];
        string blob = trial.Load.Blobs.First();
        Uri sliver = await FindSliverAsync(trial, node, blob);
        string held = (await trial.GetAsync(sliver)).Text;

        await HostNetwork.CutAsync(node, cluster.Members);
        await trial.UntilReportedAsync(node, "peer_unreachable");
        Assert.Equal((HttpStatusCode.OK, held), await trial.GetAsync(sliver));
        await trial.UntilAsync("it exits", () => Task.FromResult(cluster[node].Exits.Count == 1));
        await trial.UntilAsync("it serves again", async () => await trial.GetAsync(sliver) == (HttpStatusCode.OK, held));

        Assert.Contains("cluster_not_joined", await trial.HealthOfAsync(node), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await trial.GetAsync(new Uri(cluster.UrlOf(node), "/health/ready"))).Status);
        Uri confirmation = new(cluster.UrlOf(node), $"/v1/blobs/{blob}/confirmation/permanent");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await trial.GetAsync(confirmation)).Status);
        await Trial.HoldAsync(
            TimeSpan.FromSeconds(40), async () => Assert.Equal((HttpStatusCode.OK, held), await trial.GetAsync(sliver)));
        await trial.FinishAsync(node);
    }

    [Fact]
    public async Task A_fully_partitioned_node_reports_degraded_health()
    {
        await using Trial trial = await Trial.StartAsync();
        TestHost node = trial.Cluster.Nodes[^1];
        TimeSpan start = trial.Load.Now;
        await OrdererCampaign.CutFromAllAsync(trial.Cluster, node);
        foreach (string problem in new[] { "peer_unreachable", "membership_unreadable", "ledger_stalled", "no_quorum" })
            await trial.UntilReportedAsync(node, problem);
        await trial.UntilReportedAsync(trial.Cluster.Gateways[0], "nodes_down");

        Assert.StartsWith("Degraded", await trial.HealthOfAsync(node), StringComparison.Ordinal);
        foreach (TestHost gateway in trial.Cluster.Gateways)
            trial.ReportPause("a node is cut off", RequestKind.StoreBlob, gateway, start, TimeSpan.FromSeconds(30));
        await trial.FinishAsync(node);
    }

    [Fact]
    public async Task A_node_with_a_new_address_becomes_reachable_within_the_same_epoch()
    {
        await using Trial trial = await Trial.StartAsync();
        HostCluster cluster = trial.Cluster;
        TestHost node = cluster.Nodes[^1];
        await node.ChangeAddressAsync();
        await cluster[node].KillAsync();
        cluster[node].Environment["Orleans__Endpoints__AdvertisedIPAddress"] = $"{node.Address}";
        cluster[node].Start();
        await cluster.WaitUntilReadyAsync(node);
        foreach (TestHost gateway in cluster.Gateways)
            await trial.UntilReportedAsync(gateway, "nodes_down");

        await cluster.RunAsync(cluster.Client, $"walrus node move {node.Name} {cluster.UrlOf(node)} --keys {cluster.KeysFolder}");
        await trial.UntilAsync("the gateways reach it", async () =>
            (await Task.WhenAll(cluster.Gateways.Select(trial.HealthOfAsync))).All(static health => !health.Contains("nodes_down")));
        await trial.FinishAsync(node);
    }

    /// <summary>Returns the URL of a sliver that the node holds.</summary>
    private static async Task<Uri> FindSliverAsync(Trial trial, TestHost node, string blob)
    {
        Uri[] slivers = [.. Enumerable.Range(0, new HostPlan().Shards)
            .Select(pair => new Uri(trial.Cluster.UrlOf(node), $"/v1/blobs/{blob}/slivers/{pair}/primary"))];
        int found = -1;
        await trial.UntilAsync($"{node.Name} holds a sliver", async () =>
        {
            var answers = await Task.WhenAll(slivers.Select(sliver => trial.GetAsync(sliver)));
            return (found = Array.FindIndex(answers, static answer => answer.Status == HttpStatusCode.OK)) >= 0;
        });
        return slivers[found];
    }
}
