using Microsoft.Playwright;

namespace Walrus.System.Tests.Browser;

/// <summary>A single instance of Debian's Chromium that all tests share.</summary>
public sealed class Browser : IAsyncLifetime
{
    // Use the headless shell, because the full browser starts an extra renderer for each window's toolbar. Both have the same engine.
    internal const string Chromium = "/usr/bin/chromium-headless-shell";

    /// <summary>A name of this machine that the browser takes for another machine's.</summary>
    internal const string RemoteHost = "remote.test";

    // Disable the browser's background services, so that the only network traffic comes from the pages.
    private static readonly string[] Flags =
    [
        "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
        "--disable-background-networking", "--disable-component-update", "--disable-sync",
        $"--host-resolver-rules=MAP {RemoteHost} 127.0.0.1",
    ];

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>The program that starts the browser.</summary>
    internal string Program { get; init; } = Chromium;

    public async ValueTask InitializeAsync()
    {
        // The default of 5 s is too short on a busy machine.
        Assertions.SetDefaultExpectTimeout(30_000);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = Program, Args = Flags });
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is { } browser)
            await browser.DisposeAsync();
        _playwright?.Dispose();
    }

    /// <summary>Opens a window in a new browser context that has no stored state.</summary>
    public async Task<Window> OpenAsync(
        Uri address, ColorScheme scheme = ColorScheme.Light, int width = 1440, int height = 900, bool forgivesNetwork = false)
    {
        IBrowserContext context = await _browser!.NewContextAsync(new()
        {
            BaseURL = address.ToString(),
            // The tests use their own certificate authority.
            IgnoreHTTPSErrors = address.Scheme == Uri.UriSchemeHttps,
            ColorScheme = scheme,
            ViewportSize = new() { Width = width, Height = height },
            ReducedMotion = ReducedMotion.Reduce,
        });
        return new Window(context, await context.NewPageAsync(), forgivesNetwork);
    }
}

/// <summary>These tests run sequentially, because they share one network and stop its nodes.</summary>
[CollectionDefinition(nameof(BrowserCollection))]
public sealed class BrowserCollection : ICollectionFixture<Browser>, ICollectionFixture<Network>;
