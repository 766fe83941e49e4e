using Bunit;
using Walrus.Dashboard.Pages;
using Walrus.Network.Support.Dashboard.Views;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class EconomyTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task Figures_link_to_the_blocks_that_changed_them()
    {
        IRenderedComponent<Economy> page = await ShowAsync<Economy>();
        Assert.All(page.FindAll("a.source"), static link =>
            Assert.StartsWith("ledger/blocks/", link.GetAttribute("href"), StringComparison.Ordinal));
        Assert.Equal(11, page.FindAll("[aria-labelledby=prices] a.source").Count);
    }

    [Fact]
    public async Task Tiny_amounts_are_shown_in_FROST()
    {
        IRenderedComponent<Economy> page = await ShowAsync<Economy>();
        Assert.Contains(" FROST", page.FindAll(".figures b small").Select(static unit => unit.TextContent));
        Assert.DoesNotContain(page.FindAll(".figures b"), static amount => amount.TextContent.StartsWith("0.00", StringComparison.Ordinal));
        Assert.Equal(
            ["Storage (FROST)", "Write (FROST)", "Read (FROST)"],
            page.FindAll("[aria-labelledby=prices] thead th").Skip(2).Take(3).Select(static heading => heading.TextContent));
    }

    [Fact]
    public async Task The_calculator_shows_a_result_immediately_and_explains_invalid_input()
    {
        IRenderedComponent<Economy> page = await ShowAsync<Economy>();
        Assert.Contains("Active from", page.Find("[aria-labelledby=calculator] .facts").TextContent, StringComparison.Ordinal);
        await page.Find("input[inputmode=decimal]").InputAsync("0.5");
        Assert.Contains("at least 1 WAL", page.Find("[aria-labelledby=calculator] .state").TextContent, StringComparison.Ordinal);
        await page.Find("input[inputmode=decimal]").InputAsync("lots");
        Assert.Contains("Enter an amount", page.Find("[aria-labelledby=calculator] .state").TextContent, StringComparison.Ordinal);
        await page.Find("input[inputmode=decimal]").InputAsync("18400000000");
        Assert.Contains("too large", page.Find("[aria-labelledby=calculator] .state").TextContent, StringComparison.Ordinal);
        await page.Find("input[inputmode=decimal]").InputAsync("1,000");
        Assert.Contains("Active from", page.Find("[aria-labelledby=calculator] .facts").TextContent, StringComparison.Ordinal);
    }
}
