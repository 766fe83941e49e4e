using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.Browser.Tests;

/// <summary>Tests keyboard navigation.</summary>
public sealed class KeyboardTests(Browser browser, Network network)
{
    [Fact]
    public async Task The_first_key_leads_into_the_page_and_not_through_the_menu()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/nodes");
        await Expect(window.Page.Locator("h1")).ToBeFocusedAsync();
        await window.Page.Keyboard.PressAsync("Tab");
        await Expect(window.Page.Locator("main .scroll")).ToBeFocusedAsync();
        await window.Page.GetByText("Skip to the content").PressAsync("Enter");
        await Expect(window.Page.Locator("main")).ToBeFocusedAsync();
    }

    [Fact]
    public async Task Light_and_dark_are_switched_and_remembered()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/");
        ILocator root = window.Page.Locator("html");
        await Expect(root).ToHaveAttributeAsync("data-theme", "light");
        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Switch between light and dark" }).PressAsync("Enter");
        await Expect(root).ToHaveAttributeAsync("data-theme", "dark");
        await window.GoAsync("/epochs");
        await Expect(root).ToHaveAttributeAsync("data-theme", "dark");
    }
}
