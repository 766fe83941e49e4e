using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class EconomyTests(Browser browser, Network network)
{
    [Fact]
    public async Task The_calculator_evaluates_a_stake_and_a_figure_links_to_its_block()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/economy");
        IPage page = window.Page;
        await page.GetByLabel("Amount (WAL)").FillAsync("400000000");
        await page.GetByRole(AriaRole.Combobox).SelectOptionAsync("node-6");
        await Expect(page.Locator("[aria-labelledby=calculator] .facts")).ToContainTextAsync("(+");
        await page.GetByLabel("Amount (WAL)").FillAsync("0.1");
        await Expect(page.Locator("[aria-labelledby=calculator] .state")).ToContainTextAsync("at least 1 WAL");
        await page.Locator("a.source").First.ClickAsync();
        await Expect(page.Locator("h1")).ToContainTextAsync("Block ");
        Assert.Empty(window.Complaints);
    }
}
