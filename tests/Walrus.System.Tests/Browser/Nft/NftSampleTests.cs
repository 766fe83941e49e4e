using System.Globalization;
using System.Net;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Nft;

[Suite(Suite.Contracts)]
[Needs(Tool.Chromium, Tool.Anvil, Tool.TypeScript)]
[Collection(nameof(BrowserCollection))]
public sealed class NftSampleTests(Browser browser, NftSample sample) : IClassFixture<NftSample>
{
    private const string Uploads = "**/v1/evm/orders/*/blobs", NotCovered = "0xd85c1cd7";
    private const int Step = 10, Day = 86_400;

    private const string Drop = """
        async files => {
          const dataTransfer = new DataTransfer();
          for (const [name, type, bytes] of files) {
            dataTransfer.items.add(new File([Uint8Array.from(atob(bytes), letter => letter.charCodeAt(0))], name, { type }));
          }
          document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
        }
        """;

    private static readonly string Examples = Path.Combine(Repository.Root, "samples", "Gallery", "Gallery", "examples");
    private static readonly string[] Pictures = [.. Directory.GetFiles(Examples, "*.webp").Order(StringComparer.Ordinal)];

    private NftNetwork Network => sample.Network;

    [Fact]
    public async Task Pictures_that_are_minted_with_a_single_payment_stay_stored_for_120_epochs()
    {
        string unendowed = await Network.StoreAsync();
        await using Window window = await OpenAsync();
        IPage page = window.Page;
        List<string> sent = [];
        page.Request += (_, request) => sent.AddRange(request.PostData?.Split("eth_sendTransaction").Skip(1) ?? []);
        await InspectAsync(window, "nft-empty");
        await DropAsync(page, "image/webp", Pictures);
        await Expect(page.Locator("#pictures li")).ToHaveCountAsync(20);
        await Expect(page.Locator("#pay")).ToBeEnabledAsync();
        await InspectAsync(window, "nft-draft");

        // The connection fails after seven uploads.
        int uploads = 0;
        await page.RouteAsync(Uploads, route => Interlocked.Increment(ref uploads) > 7 ? route.AbortAsync() : route.ContinueAsync());
        await page.ClickAsync("#pay");
        await Expect(page.Locator("#uploaded")).ToHaveTextAsync("7 of 20");
        await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("does not answer. The page keeps trying.");
        await InspectAsync(window, "nft-order");
        Assert.Equal(NotCovered, await Network.TryMintAsync($"{(await Network.GetAsync($"/v1/evm/proofs?blobs={unendowed}"))["proof"]}"));

        await page.ReloadAsync();
        await page.UnrouteAsync(Uploads);
        await page.GetByRole(AriaRole.Button, new() { Name = "Mint 20 tokens" }).ClickAsync(new() { Timeout = 180_000 });
        await Expect(page.Locator(".lasts")).ToContainTextAsync("10.1 years");
        Assert.Equal([true, false], sent.Select(static transaction => transaction.Contains("\"value\"", StringComparison.Ordinal)));
        await page.ReloadAsync();
        await AssertPicturesLoadAsync(page);
        await InspectAsync(window, "nft-minted");

        decimal endowed = await EtherAsync(page.Locator(".balance"));
        await PassEpochsAsync(await page.Locator(".tokens img").EvaluateAllAsync<string[]>("all => all.map(image => image.src)"));
        await using Window later = await OpenAsync();
        await AssertPicturesLoadAsync(later.Page);
        await DropAsync(later.Page, "image/webp", Pictures[0]);
        await Expect(later.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("It is minted already.");
        Assert.InRange(await EtherAsync(later.Page.Locator(".balance")), endowed * 0.9m, endowed * 0.99m);
        Assert.Equal(2, sent.Count);
        using HttpResponseMessage ended = await Network.Gateway.GetAsync(new Uri($"/v1/blobs/{unendowed}", UriKind.Relative));
        Assert.Equal(HttpStatusCode.NotFound, ended.StatusCode);

        await later.Page.GetByRole(AriaRole.Button, new() { Name = "Add a year" }).ClickAsync();
        await Expect(later.Page.Locator(".lasts")).ToContainTextAsync("10.8 years");
    }

    [Fact]
    public async Task A_second_browser_sees_the_missing_uploads_and_gets_a_refund_after_the_deadline()
    {
        await using Window first = await OpenAsync();
        decimal before = await EtherAsync(first.Page.Locator("#balance"));
        await first.Page.RouteAsync(Uploads, static route => route.AbortAsync());
        await first.Page.SetInputFilesAsync("#files", [.. Directory.GetFiles(Examples, "00-*")]);
        await Expect(first.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync(".webm was left out. It is not a PNG");
        await first.Page.GetByLabel("50 years").CheckAsync();
        await first.Page.ClickAsync("#pay");

        await using Window second = await OpenAsync();
        IPage page = second.Page;
        await Expect(page.Locator("#advice")).ToContainTextAsync("This browser lacks 1 picture. Drop the same files again.");
        await Expect(page.Locator("#refund")).ToBeHiddenAsync();
        Assert.True(await EtherAsync(page.Locator("#balance")) < before - 0.01m);
        await DropAsync(page, "image/webp", Pictures[0]);
        await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("It is not among the pictures that you paid for.");

        await Network.AdvanceAsync(epochs: 3);
        await page.GetByRole(AriaRole.Button, new() { Name = "Take back" }).ClickAsync();
        await Expect(page.Locator("#status")).ToHaveTextAsync("The money is back in your account.");
        Assert.InRange(await EtherAsync(page.Locator("#balance")), before - 0.003m, before);
    }

    /// <summary>
    /// Advances 120 epochs, and changes the committee after 30 and 80 epochs. Each step waits for the keeper to catch up, because the
    /// test's clock runs faster than real time.
    /// </summary>
    private async Task PassEpochsAsync(string[] images)
    {
        string proofs = $"/v1/evm/proofs?blobs={string.Join(',', images.Select(Path.GetFileName))}";
        long start = await Network.ChainTimeAsync();
        for (int passed = 0; passed < 120; passed += Step)
        {
            string committee = await Network.TrustedCommitteeAsync();
            bool changes = passed is 30 or 80;
            if (changes)
                await Network.StakeAsync(node: passed / Step);
            await Network.AdvanceAsync(Step);
            if (changes)
                await Until("the light client has the new committee", async () => await Network.TrustedCommitteeAsync() != committee);
            await Until(
                "the pictures outlast the next step",
                async () => (long)(await Network.GetAsync(proofs))["until"]! > await Network.ChainTimeAsync() + Step * Day);
        }

        Assert.InRange(await Network.ChainTimeAsync() - start, 119 * Day, 121 * Day);
    }

    private async Task<Window> OpenAsync()
    {
        Window window = await browser.OpenAsync(sample.Page, forgivesNetwork: true);
        await window.Page.GotoAsync("/");
        await Expect(window.Page.Locator("#balance")).ToContainTextAsync("ETH");
        return window;
    }

    private static async Task DropAsync(IPage page, string type, params string[] files) => await page.EvaluateAsync(
        Drop, files.Select(file => new[] { Path.GetFileName(file), type, Convert.ToBase64String(File.ReadAllBytes(file)) }).ToArray());

    private static async Task<decimal> EtherAsync(ILocator amount) =>
        decimal.Parse((await amount.InnerTextAsync()).Split(' ')[0], CultureInfo.InvariantCulture);

    private async Task AssertPicturesLoadAsync(IPage page)
    {
        ILocator images = page.Locator(".tokens img");
        await Expect(images).ToHaveCountAsync(20);
        await Expect(page.Locator(".tokens .name").First).ToHaveTextAsync("Morning mist");
        string[] loaded =
            await images.EvaluateAllAsync<string[]>("all => Promise.all(all.map(image => image.decode().then(() => image.src)))");
        foreach ((string url, string file) in loaded.Zip(Pictures))
            Assert.Equal(await File.ReadAllBytesAsync(file), await Network.Gateway.GetByteArrayAsync(new Uri(url)));
    }

    private static async Task InspectAsync(Window window, string name)
    {
        foreach ((ColorScheme scheme, int width) in new[] { (ColorScheme.Dark, 390), (ColorScheme.Light, 390), (ColorScheme.Light, 1440) })
        {
            await window.Page.SetViewportSizeAsync(width, 900);
            await window.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
            if (Environment.GetEnvironmentVariable("WALRUS_SCREENSHOTS") is { } folder)
                await window.Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}-{scheme}-{width}.png"), FullPage = true });
            Assert.Empty(await window.FindBarriersAsync());
            Assert.Equal(0, await window.OverflowAsync());
        }

        Assert.Empty(window.Complaints);
    }
}
