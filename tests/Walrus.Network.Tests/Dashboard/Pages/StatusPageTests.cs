using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Pages;
using Walrus.Runtime.Operations.Health;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class StatusPageTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task The_page_shows_nodes_processes_and_funds()
    {
        IRenderedComponent<StatusPage> page = await ShowAsync<StatusPage>(until: "table");
        Assert.Equal(10, page.FindAll("[aria-labelledby=storage] tbody tr").Count);
        // A test network's nodes state no release, so the ledger knows only that of its newest rule.
        Assert.Equal("2.0", page.Find("[data-label=Release]").TextContent);
        Assert.Matches(@"node, gateway[\s\S]*gateway .* WAL", page.Find("[aria-labelledby=processes] tbody tr").TextContent);
        Assert.Contains("outlook", page.FindAll("[aria-labelledby=jobs] tbody th").Select(static name => name.TextContent));
        Assert.Contains("survive", page.Find("header .margin").TextContent, StringComparison.Ordinal);
        Assert.Matches(@"Stored: .*\s+On disk: .* on 10 nodes\.\s+There is room for about \d", page.Find("header").TextContent);
    }

    [Fact, Scenario]
    public async Task The_page_shows_a_problem_by_its_title()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12, Silos = 1 });
        Services.AddParts(network.Services(0), new DashboardOptions(GatewayPort: 31415));
        await network.Nodes[3].StopAsync();
        HealthRegistry health = network.Services(0).GetRequiredService<HealthRegistry>();
        await Until("the stop is noticed", () => health.Check().Any(static active => active.Problem.Name == "node_stopped"));

        IRenderedComponent<StatusPage> page = await ShowAsync<StatusPage>(until: "table");

        string problems = page.Find("[aria-labelledby=problems]").TextContent;
        Assert.Contains(": node-3 is stopped. See its log for details.", problems, StringComparison.Ordinal);
    }

    [Fact, Scenario]
    public async Task The_page_shows_warnings_about_shards()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 2, Shards = 10, OpenNetwork = true });
        Services.AddParts(network.Services(0), new DashboardOptions(GatewayPort: 31415));

        IRenderedComponent<StatusPage> page = await ShowAsync<StatusPage>(until: "table");

        Assert.Contains("2 nodes share 10 shards", page.Find("[aria-labelledby=problems]").TextContent, StringComparison.Ordinal);
    }
}
