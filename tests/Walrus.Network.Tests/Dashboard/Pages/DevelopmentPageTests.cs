using AngleSharp.Dom;
using Bunit;
using Walrus.Dashboard.Pages;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class DevelopmentPageTests(LiveNetwork live) : PageContext(live, isDevelopment: true), IClassFixture<LiveNetwork>
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_page_can_stop_a_node_and_inject_a_fault()
    {
        IRenderedComponent<DevelopmentPage> page = await ShowAsync<DevelopmentPage>();
        await page.Find("button[aria-label='Stop node-7']").ClickAsync(new());
        await page.WaitForAssertionAsync(
            () => Assert.Equal("Stopping node-7: done.", page.Find("[role=status]").TextContent.Trim()), Limit);
        Walrus.Runtime.Contracts.INodeControlGrain node = ((IGrainFactory)Live.Network.Services(0).GetService(typeof(IGrainFactory))!)
            .GetGrain<Walrus.Runtime.Contracts.INodeControlGrain>("node-7");
        Assert.False(await node.IsRunningAsync());
        await Live.Network.Nodes[7].StartAsync();

        IElement[] choices = [.. page.FindAll("select")];
        await choices[0].ChangeAsync("node-8");
        await page.FindAll("select")[1].ChangeAsync("wipe");
        await page.Find("form").SubmitAsync(EventArgs.Empty);
        await page.WaitForAssertionAsync(
            () => Assert.Equal("Disk wipe on node-8: done.", page.Find("[role=status]").TextContent.Trim()), Limit);
    }
}

[Collection(nameof(DashboardCollection))]
public sealed class DevelopmentPageOfOthersTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task The_page_has_no_buttons_without_development_controls() =>
        Assert.Empty((await ShowAsync<DevelopmentPage>()).FindAll("button"));
}
