using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests how an open page behaves when it loses the connection to the server.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class ConnectionTests(Browser browser, Network network)
{
    private const float Soon = 60_000;

    // Computes the contrast ratio from the relative luminance, as defined by WCAG 2.1.
    private const string Contrast = """
        notice => {
          const light = colour => {
            const [r, g, b] = colour.match(/[\d.]+/g).map(part => part / 255).map(part => part <= .04045 ? part / 12.92 : ((part + .055) / 1.055) ** 2.4);
            return .2126 * r + .7152 * g + .0722 * b + .05;
          };
          const { color, backgroundColor } = getComputedStyle(notice), both = [light(color), light(backgroundColor)];
          return Math.max(...both) / Math.min(...both);
        }
        """;

    [Fact]
    public async Task A_disconnected_page_shows_no_green_status_and_reconnects_when_the_server_returns()
    {
        await using IAsyncDisposable repair = network.RepairAfterwards();
        List<Window> windows = [];
        foreach ((ColorScheme scheme, int width) in new[] { (ColorScheme.Dark, 1440), (ColorScheme.Light, 390) })
        {
            Window window = await browser.OpenAsync(network.Dashboard, scheme, width, forgivesNetwork: true);
            windows.Add(window);
            await window.GoAsync("/");
            await Expect(window.Page.Locator("h1")).ToContainTextAsync("Your data is intact", new() { Timeout = Soon });
            Assert.NotEqual(0, await window.CountGreenAsync());
        }

        await network.EndAsync();
        foreach (Window window in windows)
        {
            ILocator notice = window.Page.GetByRole(AriaRole.Alert);
            await Expect(notice).ToContainTextAsync("Connection lost", new() { Timeout = Soon });
            await Expect(notice).ToBeInViewportAsync();
            await Expect(window.Page.GetByText("Live", new() { Exact = true })).ToBeHiddenAsync();
            Assert.Equal(0, await window.CountGreenAsync());
            Assert.InRange(await notice.EvaluateAsync<double>(Contrast), 4.5, 21);
            Assert.Empty(await window.FindCutsAsync());
        }

        await network.StartAsync();
        foreach (Window window in windows)
        {
            await Expect(window.Page.Locator(Window.Live)).ToBeVisibleAsync(new() { Timeout = Soon });
            await Expect(window.Page.Locator("h1")).ToContainTextAsync("Your data is intact", new() { Timeout = Soon });
            await window.DisposeAsync();
        }
    }
}
