using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Dashboard.Pages;

public sealed class OverviewTests : BunitContext
{
    [Fact]
    public async Task A_site_that_is_about_to_expire_is_shown_with_its_date_and_remedy()
    {
        await using WalrusNetwork network = await StartAsync();
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        CollectionFile[] files = [CollectionFile.FromBytes("index.html", [1])];
        PublishedCollection published = await walrus.Collections.PublishAsync(files, new() { Epochs = 8 });
        await walrus.Sites.CreateAsync(published.Id, "demo");

        IRenderedComponent<Overview> page = await ShowAsync("A site expires soon");

        Assert.Equal("The site \"demo\" expires in 8 days", page.Find(".shortage h3").TextContent);
        Assert.Equal("9 Jan 2026", page.Find(".shortage time").TextContent);
        Assert.Equal($"walrus keep {published.Id} --for 1y", page.Find(".remedy pre").TextContent);
        Assert.DoesNotContain("No alerts", page.Markup, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wiped_nodes_do_not_count_as_holding_data_although_they_respond()
    {
        await using WalrusNetwork network = await StartAsync();
        await network.Client.StoreAsync(new byte[1000], epochs: 5);
        await Task.WhenAll(network.Nodes.Select(static node => node.HealAsync()));

        // The wiped nodes stay empty, because the fourth node has too few shards to repair them.
        WalrusTestNode[] wiped = [.. network.Nodes.Take(3)];
        await Task.WhenAll(wiped.Select(static node => node.StopAsync()));
        await Task.WhenAll(wiped.Select(static async node => await node.Store.DropAllAsync(CancellationToken.None)));
        await Task.WhenAll(wiped.Select(static node => node.StartAsync()));

        IRenderedComponent<Overview> page = await ShowAsync("Some data may be lost");

        string held = $"{network.Nodes[3].Weight} of 10 shards hold their data";
        Assert.Equal(held, page.Find(".gauge text").TextContent);
        Assert.Equal("All 4 nodes are up. 3 nodes are missing data. Reads may fail.", page.Find(".sentence").TextContent);
        string status = await network.Gateway.GetStringAsync(new Uri("/v1/network/status", UriKind.Relative));
        Assert.Contains(held, status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_network_in_memory_does_not_call_its_data_safe()
    {
        await using WalrusNetwork network = await StartAsync();

        IRenderedComponent<Overview> page = await ShowAsync("Your data is intact, but a restart loses it");

        Assert.Empty(page.FindAll("#disks"));
    }

    private async Task<WalrusNetwork> StartAsync()
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(1) });
        Services.AddParts(network.Services(0), new DashboardOptions(GatewayPort: null));
        this.AddAuthorization();
        return network;
    }

    private async Task<IRenderedComponent<Overview>> ShowAsync(string headline)
    {
        NetworkWatch watch = Services.GetRequiredService<NetworkWatch>();
        NetworkView view = await watch.LookAsync();
        await Until(headline, async () => (view = await watch.LookAsync()).Health.Headline == headline, () => view.Health.ToString());
        return Render<Overview>(page => page.AddCascadingValue(view));
    }
}
