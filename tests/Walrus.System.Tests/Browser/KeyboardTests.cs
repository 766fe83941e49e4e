using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests keyboard navigation.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class KeyboardTests(Browser browser, Network network)
{
    [Fact]
    public async Task The_first_tab_press_moves_into_the_content_and_skips_the_menu()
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
    public async Task The_arrow_keys_move_through_the_grid_of_epochs()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/epochs");
        await Expect(window.Page.Locator("h1")).ToBeFocusedAsync();
        await window.Page.Locator(".grid thead a").Last.PressAsync("ArrowDown");
        await Expect(window.Page.Locator(".grid tbody tr").First.Locator(".cell").Last).ToBeFocusedAsync();
        await window.Page.Keyboard.PressAsync("Enter");
        await Expect(window.Page.GetByText("This is the current epoch.")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task The_theme_can_be_switched_and_is_remembered()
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
