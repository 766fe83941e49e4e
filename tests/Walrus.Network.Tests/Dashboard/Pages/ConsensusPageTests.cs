using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Dashboard;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Pages;

public sealed class ConsensusPageTests : BunitContext
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly TestLedger _ledger = new(nodes: 4, shards: 100, epochMs: 3_600_000);

    public ConsensusPageTests() => _ledger.Sync();

    private ConsensusBody Troubled => new(
        Height: 12, Round: 0, Proposer: "node-0", IsStalled: false, FewestToHalt: 1,
        Members: [new(_ledger.IdOf(1), "node-1", 40, 0, 0, 1, IsPassedOver: true), new(_ledger.IdOf(0), "node-0", 20, 1, 1, 0, false)],
        RecentBlocks: [new(11, _ledger.NowMs, "node-0", 1, ["node-3", "node-0", "node-2"], ["node-1"])],
        DoubleVotes: [new(_ledger.IdOf(2), "<b>node-2</b>", 1, 9, 0, "precommit", ["aa", "bb"])]);

    [Fact]
    public void With_one_operator_the_page_shows_only_an_explanation()
    {
        IRenderedComponent<ConsensusPage> page = Show(_ledger.Take());
        Assert.StartsWith("One operator orders this ledger", page.Find("header p").TextContent, StringComparison.Ordinal);
        Assert.Empty(page.FindAll(".card"));
    }

    [Fact]
    public void The_page_shows_proposers_voters_failed_rounds_and_evidence()
    {
        IRenderedComponent<ConsensusPage> page = Show(_ledger.Take() with { Consensus = Troubled });

        Assert.Equal(["12", "node-0", "1", "1"], Texts(page, ".figures b"));
        Assert.Equal(
            ["node-0", "now", "20", "1", "1", "0", "node-1", "skipped", "40", "0", "0", "1"],
            Texts(page, "section[aria-labelledby=members] tbody tr > *"));
        Assert.Equal(["node-0", "1", "node-0, node-2 and node-3", "node-1"], Texts(page, "section[aria-labelledby=decided] td")[1..]);
        Assert.StartsWith(
            "<b>node-2</b> signed two different precommits for block 9", Texts(page, "[aria-labelledby=evidence] .state")[0],
            StringComparison.Ordinal);
        Assert.Equal(["aa", "bb"], Texts(page, "details .id"));
    }

    [Fact]
    public void The_page_reports_a_stalled_committee()
    {
        IRenderedComponent<ConsensusPage> page = Show(_ledger.Take() with { Consensus = Troubled with { IsStalled = true } });
        Assert.Contains("cannot decide block 12", page.Find("header p").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void The_overview_warns_of_double_votes_and_of_a_node_that_can_halt_the_ledger()
    {
        Assert.Equal(2, Notices.Of(_ledger.Take() with { Consensus = Troubled }).Count(static notice => notice.Link == "consensus"));
        Assert.DoesNotContain(
            Notices.Of(_ledger.Take() with { Consensus = Troubled with { FewestToHalt = 2, DoubleVotes = [] } }),
            static notice => notice.Link == "consensus");
    }

    [Fact, Scenario]
    public async Task The_consensus_and_status_pages_show_the_committee_of_a_multi_operator_network()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Operators = 4, Shards = 12 });
        await network.Client.StoreAsync("hello, committee"u8.ToArray(), epochs: 1);
        Services.AddParts(network.Services(0), new DashboardOptions(GatewayPort: null));
        NetworkView view = await Services.GetRequiredService<NetworkWatch>().LookAsync().WaitAsync(Limit);

        IRenderedComponent<ConsensusPage> page = Show(view.Moment);
        Assert.Equal("2", Texts(page, ".figures b")[^1]);
        Assert.Equal(["node-0", "node-1", "node-2", "node-3"], Texts(page, "section[aria-labelledby=members] tbody th"));
        Assert.NotEmpty(page.FindAll("section[aria-labelledby=decided] tbody tr"));

        IRenderedComponent<StatusPage> status = Render<StatusPage>(parameters => parameters.AddCascadingValue(view));
        Assert.Matches(@"the committee node-\d proposes next", (await status.WaitForElementAsync(".figures", Limit)).TextContent);
    }

    private static string[] Texts(IRenderedComponent<ConsensusPage> page, string selector) =>
        [.. page.FindAll(selector).Select(static element => element.TextContent.Trim())];

    private IRenderedComponent<ConsensusPage> Show(NetworkMoment moment) =>
        Render<ConsensusPage>(parameters => parameters.AddCascadingValue(new NetworkView(moment)));
}
