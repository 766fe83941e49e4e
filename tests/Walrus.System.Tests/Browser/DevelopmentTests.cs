using Microsoft.Playwright;
using Walrus.Support.Servers;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class DevelopmentTests(Browser browser, Network network)
{
    [Fact]
    public async Task The_page_can_stop_and_start_a_node_and_advance_the_clock()
    {
        await using IAsyncDisposable repair = network.RepairAfterwards();
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/development");
        IPage page = window.Page;
        ILocator sentence = page.Locator(".health > p").First, status = page.Locator("main > [role=status]");
        await page.GetByRole(AriaRole.Button, new() { Name = "Stop node-2" }).ClickAsync();
        await Expect(sentence).ToHaveTextAsync("1 of 10 nodes is down. Reads and writes work.", new() { Timeout = 30_000 });
        await page.GetByRole(AriaRole.Button, new() { Name = "Start node-2" }).ClickAsync();
        await Expect(sentence).ToHaveTextAsync("All 10 nodes are up. Reads and writes work.", new() { Timeout = 30_000 });

        int epoch = await network.EpochAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Next epoch" }).ClickAsync();
        await Expect(status).ToContainTextAsync("Advancing to the next epoch: done.", new() { Timeout = 60_000 });
        Assert.Equal(epoch + 1, await network.EpochAsync());
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task On_a_phone_the_result_of_a_control_appears_in_view()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard, width: 390, height: 844);
        await window.GoAsync("/development");

        await window.Page.GetByLabel("Fault").Last.SelectOptionAsync("none");
        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Inject" }).ClickAsync();

        ILocator result = window.Page.Locator("main > [role=status]");
        await Expect(result).ToContainTextAsync("No fault on node-0: done.");
        await Expect(result).ToBeInViewportAsync(new() { Ratio = 1 });
        Assert.Empty(await window.InspectAsync("development"));
    }

    [Fact]
    public async Task A_request_with_a_foreign_host_gets_no_control_buttons()
    {
        using HttpClient client = new() { BaseAddress = network.Dashboard };
        using HttpRequestMessage request = new(HttpMethod.Get, "/development");
        request.Headers.Host = "walrus.example";
        using HttpResponseMessage answer = await client.SendAsync(request);
        string page = await answer.Content.ReadAsStringAsync();
        Assert.Contains("Only a browser on the server", page, StringComparison.Ordinal);
        Assert.DoesNotContain("Stop node-2", page, StringComparison.Ordinal);
        Assert.Contains("Stop node-2", await client.GetStringAsync(new Uri("/development", UriKind.Relative)), StringComparison.Ordinal);
    }

    /// <summary>The proxy also forwards the WebSocket connection, which carries the live updates and the button clicks.</summary>
    [Fact]
    [Needs(Tool.Nginx)]
    public async Task A_browser_behind_a_proxy_gets_live_updates_but_no_control_buttons()
    {
        await using NginxServer nginx = await NginxServer.StartAsync(
            network.Dashboard,
            "proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; "
                + "proxy_set_header Connection upgrade; proxy_set_header X-Forwarded-For $remote_addr;");
        Uri dashboard = new UriBuilder(network.Dashboard) { Port = nginx.Url.Port }.Uri;
        await using Window window = await browser.OpenAsync(dashboard);
        await window.Page.GotoAsync($"{dashboard.ToString().TrimEnd('/')}/development");
        await window.Page.WaitForSelectorAsync(Window.Live);
        await Expect(window.Page.Locator("main")).ToContainTextAsync("Only a browser on the server");
        await Expect(window.Page.GetByRole(AriaRole.Button, new() { Name = "Stop node-2" })).ToHaveCountAsync(0);
    }
}
