using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Nodes;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Watching;

public sealed class KeptNodeStatusTests
{
    [Fact]
    public async Task A_node_that_keeps_its_shards_is_not_told_that_it_loses_them()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12, KeepsShards = true });
        await network.Client.StoreAsync(new byte[1000], epochs: 20);
        await network.Nodes[3].StopAsync();
        await network.Clock.AdvanceEpochsAsync(4, TestContext.Current.CancellationToken);

        LocalNode node = network.Services(0).GetRequiredService<LocalNodes>().All[3];
        string? idleness = network.Ledger.Read(machine => NodeProblems.FindIdleness(machine, node));
        Assert.Contains("keeps its shards", idleness, StringComparison.Ordinal);

        NetworkMoment moment = new() { Now = DateTimeOffset.UnixEpoch, Ledger = network.Ledger.Read(LedgerFacts.Of) };
        string notices = string.Join(' ', Notices.Of(moment).Select(static notice => notice.Text));
        Assert.Contains("node-3 keeps its shards", notices, StringComparison.Ordinal);
        Assert.DoesNotContain("left out", notices, StringComparison.Ordinal);

        await network.Nodes[3].StartAsync();
        await Until("the node has no problem", () => network.Ledger.Read(machine => NodeProblems.FindIdleness(machine, node)) is null);
    }
}
