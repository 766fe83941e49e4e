using Microsoft.Playwright;
using Walrus.Client.Ledger;

namespace Walrus.System.Tests.Browser;

/// <summary>
/// Checks every page in light and dark mode, at desktop and phone widths. If WALRUS_SCREENSHOTS is set to a folder, screenshots are saved
/// there.
/// </summary>
[Suite(Suite.Dashboard)]
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class PageTests(Browser browser, Network network)
{
    private const int Phone = 390, Desk = 1440;
    private const string LongName = "storage-node-of-the-very-large-data-centre-in-the-north-of-the-country-rack-17";

    private static readonly (ColorScheme, int)[] Looks =
        [(ColorScheme.Light, Desk), (ColorScheme.Dark, Desk), (ColorScheme.Light, Phone), (ColorScheme.Dark, Phone)];

    private static readonly string? Pictures = Environment.GetEnvironmentVariable("WALRUS_SCREENSHOTS");

    [Fact]
    public async Task Every_page_is_accessible_and_has_no_clipped_content()
    {
        await using IAsyncDisposable repair = network.RepairAfterwards();
        (string Name, string Path)[] pages = await Site.FillAsync(network);
        List<string> findings = [];
        await network.StopNodeAsync(7);
        foreach ((ColorScheme scheme, int width) in Looks)
        {
            await using Window window = await browser.OpenAsync(network.Dashboard, scheme, width);
            foreach ((string name, string path) in pages)
            {
                string place = $"{name}, {scheme}, {width} wide";
                await window.GoAsync(path);
                findings.AddRange((await window.FindBarriersAsync()).Select(barrier => $"{place}: {barrier}"));
                if (await window.OverflowAsync() is > 0 and int hidden)
                    findings.Add($"{place}: {hidden} pixels too wide");
                findings.AddRange((await window.FindCutsAsync()).Select(cut => $"{place}: {cut}"));
                if (Pictures is { } folder)
                    await window.Page.ScreenshotAsync(new()
                    {
                        Path = Path.Combine(
                            folder, $"dashboard-{name}-{scheme.ToString().ToLowerInvariant()}{(width == Phone ? "-phone" : "")}.png"),
                        FullPage = true,
                    });
                await window.RenameAsync("node-4", LongName);
                if (await window.OverflowAsync() is > 0 and int stretched)
                    findings.Add($"{place}, with a long name: {stretched} pixels too wide");
                findings.AddRange((await window.FindCutsAsync()).Select(cut => $"{place}, with a long name: {cut}"));
            }

            findings.AddRange(window.Complaints);
        }

        Assert.True(findings.Count == 0, string.Join(Environment.NewLine, findings.Distinct()));
    }

    [Fact]
    public async Task Every_page_stays_live_through_node_failures_challenges_and_epoch_changes()
    {
        await using IAsyncDisposable repair = network.RepairAfterwards();
        (string Name, string Path)[] pages = await Site.FillAsync(network);
        List<Window> windows = [];
        foreach ((string _, string path) in pages)
        {
            windows.Add(await browser.OpenAsync(network.Dashboard));
            await windows[^1].GoAsync(path);
        }

        await network.StopNodeAsync(2);
        await network.AdvanceAsync(TimeSpan.FromMinutes(36));
        await network.AdvanceEpochAsync();
        await network.StartNodeAsync(2);
        ulong height = (await new LedgerClient(network.Gateway).GetInfoAsync()).HeadHeight;
        foreach (Window window in windows)
        {
            await window.WaitForBlockAsync(height);
            Assert.Empty(window.Complaints);
            await window.DisposeAsync();
        }
    }
}
