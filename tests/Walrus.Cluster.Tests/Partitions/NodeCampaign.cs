using System.Net;
using Walrus.Cluster.Tests.Hosts;
using Walrus.Servers.Hosts;

namespace Walrus.Cluster.Tests.Partitions;

/// <summary>A storage node that is cut off, or moves.</summary>
[Trait("Category", "Campaign")]
public sealed class NodeCampaign
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_node_without_its_peers_serves_slivers_before_and_after_its_restart()
    {
        await using Trial trial = await Trial.StartAsync();
        HostCluster cluster = trial.Cluster;
        TestHost node = cluster.Nodes[^1];
        string blob = trial.Load.Blobs.First();
        Uri sliver = await FindSliverAsync(trial, node, blob);
        string held = (await trial.GetAsync(sliver)).Text;

        await HostNetwork.CutAsync(node, cluster.Members);
        await trial.UntilReportedAsync(node, "peer_unreachable", Limit);
        Assert.Equal((HttpStatusCode.OK, held), await trial.GetAsync(sliver));
        await trial.UntilAsync("it exits", Limit, () => Task.FromResult(cluster[node].Exits.Count == 1));
        await trial.UntilAsync("it serves again", Limit, async () => await trial.GetAsync(sliver) == (HttpStatusCode.OK, held));

        Assert.Contains("cluster_not_joined", await trial.HealthOfAsync(node), StringComparison.Ordinal);
        Uri confirmation = new(cluster.UrlOf(node), $"/v1/blobs/{blob}/confirmation/permanent");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await trial.GetAsync(confirmation)).Status);
        for (int i = 0; i < 8; i++)
        {
            await Trial.LastAsync(TimeSpan.FromSeconds(5));
            Assert.Equal((HttpStatusCode.OK, held), await trial.GetAsync(sliver));
        }

        await trial.FinishAsync(node);
    }

    /// <summary>Returns the URL of a sliver that the node holds.</summary>
    private static async Task<Uri> FindSliverAsync(Trial trial, TestHost node, string blob)
    {
        Uri[] slivers = [.. Enumerable.Range(0, new HostPlan().Shards)
            .Select(pair => new Uri(trial.Cluster.UrlOf(node), $"/v1/blobs/{blob}/slivers/{pair}/primary"))];
        int found = -1;
        await trial.UntilAsync($"{node.Name} holds a sliver", Limit, async () =>
        {
            var answers = await Task.WhenAll(slivers.Select(sliver => trial.GetAsync(sliver)));
            return (found = Array.FindIndex(answers, static answer => answer.Status == HttpStatusCode.OK)) >= 0;
        });
        return slivers[found];
    }
}
