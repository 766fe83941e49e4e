using Bunit;
using Walrus.Dashboard.Pages;
using Walrus.Testing;

namespace Walrus.Dashboard.Tests.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class StatusPageTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task The_page_shows_nodes_processes_and_funds()
    {
        IRenderedComponent<StatusPage> page = await ShowAsync<StatusPage>(until: "table");
        Assert.Equal(10, page.FindAll("[aria-labelledby=storage] tbody tr").Count);
        Assert.Equal("1.5", page.Find("[data-label=Release]").TextContent);
        Assert.Matches(@"node, gateway[\s\S]*gateway .* WAL", page.Find("[aria-labelledby=processes] tbody tr").TextContent);
        Assert.Contains("outlook", page.FindAll("[aria-labelledby=jobs] tbody th").Select(static name => name.TextContent));
        Assert.Contains("survive", page.Find("header .margin").TextContent, StringComparison.Ordinal);
        Assert.Matches(@"Stored: .*\s+On disk: .* on 10 nodes\.\s+There is room for about \d", page.Find("header").TextContent);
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
