using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class OverviewTests(Browser browser, Network network)
{
    private static readonly LocatorAssertionsToHaveTextOptions Soon = new() { Timeout = 30_000 };

    [Fact]
    public async Task The_overview_updates_when_nodes_stop_and_epochs_change()
    {
        await using IAsyncDisposable repair = network.RepairAfterwards();
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/");
        ILocator headline = window.Page.Locator("h1"), sentence = window.Page.Locator(".sentence"),
            epoch = window.Page.Locator(".ring .big");
        await Expect(sentence).ToHaveTextAsync("All 10 nodes are up. Reads and writes work.", Soon);
        await Expect(headline).ToHaveTextAsync("Your data is intact, but a disk failure can lose it", Soon);

        for (int node = 0; node < 3; node++)
            await network.StopNodeAsync(node);
        await Expect(sentence).ToHaveTextAsync("3 of 10 nodes are down. Reads and writes work.", Soon);
        await Expect(headline).ToHaveTextAsync("One more failed node stops writes", Soon);
        await Expect(window.Page.Locator(".cause .headline")).ToContainTextAsync("3 nodes are down");
        await network.StopNodeAsync(3);
        await Expect(headline).ToHaveTextAsync("Writes are unavailable", Soon);
        await Expect(window.Page.Locator(".cause")).ToHaveCountAsync(1);
        Assert.Empty(await window.InspectAsync("outage"));
        for (int node = 0; node < 4; node++)
            await network.StartNodeAsync(node);
        await Expect(sentence).ToHaveTextAsync("All 10 nodes are up. Reads and writes work.", Soon);
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        await network.StopNodeAsync(0);
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        await network.StartNodeAsync(0);
        await Expect(headline).ToHaveTextAsync("Your data is intact, but a disk failure can lose it", Soon);

        int before = int.Parse(await epoch.TextContentAsync() ?? "", CultureInfo.InvariantCulture);
        await network.AdvanceEpochAsync();
        await Expect(epoch).ToHaveTextAsync($"{before + 1}", Soon);

        await window.GoAsync("/incidents");
        await Expect(window.Page.Locator(".course").First).ToContainTextAsync("It began again.", new() { Timeout = 30_000 });
        Assert.Empty(await window.InspectAsync("incidents"));
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task On_a_phone_the_menu_is_one_button_and_charts_show_their_values()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard, width: 390, height: 844);
        await window.GoAsync("/");
        IPage page = window.Page;
        await Expect(page.Locator(".epoch")).ToBeInViewportAsync(new() { Ratio = 1 });
        await Expect(page.Locator(".epoch .ending")).ToContainTextAsync(new Regex(@"Epoch \d+ ends .* UTC"));
        await Expect(page.Locator(".attention")).ToBeInViewportAsync();
        Assert.Empty(await window.FindBarriersAsync());
        Assert.Equal(0, await window.OverflowAsync());
        await page.GetByRole(AriaRole.Link, new() { Name = "1h" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Link, new() { Name = "1h" })).ToHaveAttributeAsync("aria-current", "true");
        // The server takes its first sample a few seconds after it starts, so wait for a chart that has data.
        await page.Locator("figure:has-text('Stored data') .plot:not(:has(span))").HoverAsync();
        await Expect(page.Locator(".chart-tooltip")).ToHaveTextAsync(new Regex(@"\d\d:\d\d:\d\d UTC\s*user data .*B\s*encoded .*B$"));

        ILocator nodes = page.GetByRole(AriaRole.Link, new() { Name = "Nodes", Exact = true });
        await Expect(nodes).ToBeHiddenAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Menu" }).ClickAsync();
        await nodes.ClickAsync();
        await Expect(page.Locator("h1")).ToHaveTextAsync("Nodes");
        await Expect(nodes).ToBeHiddenAsync();
        await page.GetByRole(AriaRole.Navigation, new() { Name = "Nodes" }).GetByText("Incidents").ClickAsync();
        await Expect(page.Locator("h1")).ToHaveTextAsync("Incidents");

        await window.GoAsync("/epochs");
        await Expect(page.Locator(".title .ending")).ToBeInViewportAsync(new() { Ratio = 1 });
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task The_gateway_root_redirects_browsers_to_the_dashboard_and_returns_404_to_other_clients()
    {
        using HttpClient client = new(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = network.Gateway.BaseAddress };
        Assert.Equal(HttpStatusCode.NotFound, (await client.GetAsync(new Uri("/", UriKind.Relative))).StatusCode);
        client.DefaultRequestHeaders.Accept.ParseAdd("text/html");
        using HttpResponseMessage moved = await client.GetAsync(new Uri("/", UriKind.Relative));
        Assert.Equal((HttpStatusCode.Redirect, network.Dashboard), (moved.StatusCode, moved.Headers.Location));
    }
}
