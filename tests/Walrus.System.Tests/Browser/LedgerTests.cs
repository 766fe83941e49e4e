using System.Globalization;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class LedgerTests(Browser browser, Network network)
{
    [Fact]
    public async Task A_user_can_navigate_from_the_newest_block_to_a_past_state()
    {
        await network.StoreAsync(11);
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/ledger");
        IPage page = window.Page;
        await Expect(page.Locator(".blocks tbody tr:not(.folded)")).ToHaveCountAsync(20);
        await page.GetByRole(AriaRole.Link, new() { Name = "Older" }).ClickAsync();
        await Expect(page.Locator("h2").GetByText("Blocks", new() { Exact = true })).ToBeVisibleAsync();
        await page.Locator(".blocks tbody tr:not(.folded) th a").First.ClickAsync();
        await Expect(page.Locator("h1")).ToContainTextAsync("Block ");
        await page.GetByRole(AriaRole.Button, new() { Name = "Show state" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Row, new() { NameRegex = new("^Supply") })).ToBeVisibleAsync(new() { Timeout = 30_000 });

        await page.GetByLabel("Search", new() { Exact = true }).FillAsync("block 1");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("h1")).ToHaveTextAsync("Block 1");
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task A_malformed_query_gets_a_message_and_a_way_on()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/blobs?before=abc");
        await Expect(window.Page.Locator("main")).ToContainTextAsync("The value of “before” in this address must be a whole number.");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "Open the page without it." }).ClickAsync();
        await Expect(window.Page.Locator("h1")).ToHaveTextAsync("Blobs");
        await window.Page.GoBackAsync();
        await Expect(window.Page.Locator("h1")).ToHaveTextAsync("Invalid address");
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task New_blocks_appear_automatically()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/ledger");
        ILocator newest = window.Page.Locator(".blocks tbody tr:not(.folded) th").First;
        long before = long.Parse(await newest.TextContentAsync() ?? "", NumberStyles.AllowThousands, CultureInfo.InvariantCulture);
        await network.StoreAsync(1);
        await Expect(newest).Not.ToHaveTextAsync(before.ToString("N0", CultureInfo.InvariantCulture), new() { Timeout = 30_000 });
        Assert.Empty(window.Complaints);
    }
}
