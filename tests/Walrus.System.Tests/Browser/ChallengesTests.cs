using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class ChallengesTests(Browser browser, Network network)
{
    private static readonly LocatorAssertionsToHaveTextOptions Soon = new() { Timeout = 60_000 };

    [Fact]
    [Suite(Suite.Dashboard)]
    public async Task The_live_page_shows_that_a_node_with_fabricated_answers_is_refuted()
    {
        await using IAsyncDisposable repair = network.RepairAfterwards();
        await network.StoreAsync(3);
        await network.AdvanceEpochAsync();
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/challenges");
        int epoch = await network.EpochAsync();
        await Expect(window.Page.Locator("h1")).ToHaveTextAsync($"Storage challenge of epoch {epoch}", Soon);
        await network.InjectAsync(4, "answer-wrongly");
        await network.AdvanceAsync(TimeSpan.FromMinutes(58));
        await network.InjectAsync(4, "none");
        ILocator node = window.Page.Locator(".proofs tbody tr", new() { HasTextString = "node-4" });
        await Expect(node).ToContainTextAsync("answers refuted", new() { Timeout = 60_000 });
        await Expect(window.Page.Locator(".matrix tbody tr").First).ToBeVisibleAsync();
        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Verify this transcript" }).ClickAsync();
        await Expect(window.Page.Locator(".verdict")).ToContainTextAsync("Verified.", new() { Timeout = 60_000 });
        IDownload transcript = await window.Page.RunAndWaitForDownloadAsync(
            () => window.Page.GetByRole(AriaRole.Link, new() { Name = "Download" }).ClickAsync());
        Assert.Equal($"challenge-{epoch}.json", transcript.SuggestedFilename);

        await network.AdvanceEpochAsync();
        await window.GoAsync($"/challenges/{epoch}");
        await Expect(node).ToContainTextAsync("not paid: answers refuted", new() { Timeout = 60_000 });
        Assert.Empty(window.Complaints);
    }
}
