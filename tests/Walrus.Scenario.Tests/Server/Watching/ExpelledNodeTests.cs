using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Cli.Support;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Nodes;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Watching;

public sealed class ExpelledNodeTests : BunitContext
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private static CancellationToken Cancel => Xunit.TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_expelled_node_is_brought_back_by_its_start_button_and_the_command_that_the_status_names()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 5, Shards = 10 });
        WalrusNetwork network = await live.GetAsync();
        await network.Client.StoreAsync(new byte[1000], epochs: 20);
        await network.Nodes[4].StopAsync();
        await network.Clock.AdvanceEpochsAsync(3, Cancel);
        string[] add = ["node", "add", "http://node-4.test", "--keys", live.WriteKeys()];

        Assert.Equal(
            "was expelled, because it failed at least two storage challenges in a row. "
                + "Make sure that it runs, and repair what made it fail. "
                + "Once the committee of epoch 5 is chosen, run `walrus node add http://node-4.test --keys DIR`.",
            FindIdleness(network));
        (await live.RunAsync(add)).AssertFails(1, "cannot be in the next committee", "Run this again once that committee is chosen");

        await PressStartAsync(network);
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Contains("Repair what made it fail. Then run `walrus node add ", FindIdleness(network), StringComparison.Ordinal);
        Assert.Matches(@"is now a candidate again.*\s+It gets 2 of 10 shards .* when epoch 6 begins", (await live.RunAsync(add)).Out);
        Assert.Null(FindIdleness(network));

        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(2, network.Nodes[4].Weight);
    }

    private static string? FindIdleness(WalrusNetwork network)
    {
        LocalNode node = network.Services(0).GetRequiredService<LocalNodes>().All[4];
        return network.Ledger.Read(machine => NodeProblems.FindIdleness(machine, node));
    }

    private async Task PressStartAsync(WalrusNetwork network)
    {
        Services.AddParts(network.Services(0), new DashboardOptions(GatewayPort: null) { IsDevelopment = true });
        this.AddAuthorization().SetAuthorized("developer").SetRoles(Owners.Role);
        NetworkView view = await Services.GetRequiredService<NetworkWatch>().LookAsync();
        IRenderedComponent<DevelopmentPage> page = Render<DevelopmentPage>(builder => builder.AddCascadingValue(view));

        await (await page.WaitForElementAsync("button[aria-label='Start node-4']", Limit)).ClickAsync(new());

        await page.WaitForAssertionAsync(
            () => Assert.Equal("Starting node-4: done.", page.Find("[role=status]").TextContent.Trim()), Limit);
    }
}
