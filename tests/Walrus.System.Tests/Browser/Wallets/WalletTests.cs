using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

[Suite(Suite.Dashboard), Needs(Tool.Chromium)]
public sealed partial class WalletTests(Browser browser) : IClassFixture<Browser>
{
    private const string Transactions = "**/v1/ledger/transactions";

    [Fact]
    public async Task A_double_click_a_lost_answer_and_a_reload_each_pay_once()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network, forgivesNetwork: true);
        await holder.OpenFundedWalletAsync();

        await holder.AskToStakeAsync("1", "node-1");
        await holder.Button("Confirm").DblClickAsync();
        await Expect(holder.Notice).ToHaveTextAsync("You have staked 1 WAL with node-1.");
        await holder.Page.Keyboard.PressAsync("Escape");

        // The ledger gets the transaction, but the browser never hears of it.
        await holder.Page.RouteAsync(Transactions, LoseAnswerAsync);
        await SendUnansweredAsync(holder, "2");
        await holder.AskToStakeAsync("2", "node-1");
        await holder.DismissAsync("An earlier transaction has not been answered yet.");
        await holder.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
        await Expect(holder.Notice).ToHaveTextAsync("You have staked 2 WAL with node-1.", new() { Timeout = 60_000 });

        await holder.Page.RouteAsync(Transactions, LoseAnswerAsync);
        await SendUnansweredAsync(holder, "4");
        await holder.Page.GotoAsync("about:blank");
        await holder.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
        await holder.Window.GoAsync("/wallet");
        await Expect(holder.Notice).ToHaveTextAsync("You have staked 4 WAL with node-1.");
        await Expect(holder.Button("Create a key")).ToBeVisibleAsync();

        ulong[] staked = [.. network.Owned<StakedWal>(holder.Address).Select(static own => own.Principal / HolderNetwork.Wal).Order()];
        Assert.Equal([1, 2, 4], staked);
        Assert.Equal(993 * HolderNetwork.Wal, network.BalanceOf(holder.Address));
    }

    [Fact]
    public async Task A_proxys_refusal_is_not_taken_for_the_ledgers_answer()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network, forgivesNetwork: true);
        await holder.OpenFundedWalletAsync();
        await holder.Page.RouteAsync(Transactions, RefuseAfterSendingAsync, new() { Times = 1 });

        await holder.StakeAsync("3", "node-1");

        Assert.Single(network.Owned<StakedWal>(holder.Address));

        static async Task RefuseAfterSendingAsync(IRoute route) =>
            await route.FulfillAsync(new() { Response = await route.FetchAsync(), Status = 403, Body = "No." });
    }

    [Fact]
    public async Task A_wrong_key_file_a_small_stake_and_a_closed_proposal_each_get_a_sentence()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network);
        using TemporaryFolder files = new();
        await holder.ChooseKeyFileAsync(files.Write("letter.txt", "Dear walrus"u8.ToArray()));
        await Expect(holder.Notice).ToContainTextAsync("This is not a wallet's key file.");
        KeyRing keys = new(files.Path, seed: 1);
        keys.Account("node-3").Dispose();
        await holder.ChooseKeyFileAsync(keys.AccountFile("node-3")!);
        await Expect(holder.Notice).ToContainTextAsync("This key controls the storage node node-3.");

        await holder.OpenFundedWalletAsync();
        await holder.AskToStakeAsync("0.5", "node-1");
        await holder.DismissAsync("A stake must be at least 1 WAL.");
        await holder.AskToStakeAsync("1001", "node-1");
        await holder.DismissAsync("This wallet does not have enough WAL.");
        await holder.AskToStakeAsync("1000", "node-1");
        await holder.DismissAsync("You can stake at most 999.999 WAL.");
        await holder.StakeAsync("5", "node-1");
        await network.Live.Clock.AdvanceEpochsAsync(1);
        await network.ProposeAsync(GovernedParameter.ChallengeWindows, 512);
        await holder.PressAsync(holder.Button("Vote for"));
        await Expect(holder.Button("Confirm")).ToBeVisibleAsync();
        await network.Live.Clock.AdvanceEpochsAsync(1);
        await holder.ConfirmAsync("This proposal is closed.");
        Assert.Empty(holder.Window.Complaints);
    }

    [Fact]
    public async Task An_upload_belongs_to_the_holder_who_pays_the_quoted_price_to_extend_and_delete_it()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync(chargesFees: true);
        await using Holder holder = await Holder.ArriveAsync(browser, network);
        await holder.OpenFundedWalletAsync();
        await UploadAsync(holder, "notes.txt", "text/plain", "Whose am I?"u8.ToArray());
        Assert.Equal(1000 * HolderNetwork.Wal, network.BalanceOf(holder.Address));
        IAPIResponse download = await holder.Page.APIRequest.GetAsync(await OpenBlobPageAsync(holder));
        Assert.Equal("text/plain", download.Headers["content-type"]);
        Assert.Contains("notes.txt", download.Headers["content-disposition"], StringComparison.Ordinal);

        await holder.VisitAsync("Wallet");
        uint end = network.Owned<BlobObject>(holder.Address).Single().End.Value;
        await holder.TypeAsync(holder.Page.GetByLabel("More epochs"), "3");
        Assert.Empty(await holder.Window.InspectAsync("wallet-files"));
        await holder.PressAsync(holder.Button("Extend notes.txt"));
        Match quote = Costs().Match((await holder.Dialog.Locator(".facts").TextContentAsync())!);
        Assert.Empty(await holder.Window.InspectAsync("wallet-extend"));
        await holder.ConfirmAsync($"until epoch {end + 3} begins");
        ulong paid = 1000 * HolderNetwork.Wal - network.BalanceOf(holder.Address);
        Assert.Equal($"{paid - 300}", quote.Groups["fee"].Value);
        Assert.Equal(end + 3, network.Owned<BlobObject>(holder.Address).Single().End.Value);

        await holder.PressAsync(holder.Button("Delete notes.txt"));
        await holder.ConfirmAsync("You have deleted the file.");
        Assert.Empty(network.Owned<BlobObject>(holder.Address));
        Assert.Empty(holder.Window.Complaints);
    }

    [Fact]
    public async Task A_stored_page_gets_no_handle_to_the_wallet_and_cannot_frame_it()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network, forgivesNetwork: true);
        await holder.OpenFundedWalletAsync();
        await UploadAsync(holder, "page.html", "text/html", "<!DOCTYPE html><title>A stored page</title>"u8.ToArray());
        await OpenBlobPageAsync(holder);
        IPage stored = await holder.Page.Context.RunAndWaitForPageAsync(
            () => holder.Page.GetByRole(AriaRole.Link, new() { Name = "Open", Exact = true }).ClickAsync());
        await Expect(stored).ToHaveTitleAsync("A stored page");
        Assert.True(await stored.EvaluateAsync<bool>("opener === null"));

        string wallet = new Uri(network.Dashboard, "wallet").ToString();
        IPage opened =
            await stored.Context.RunAndWaitForPageAsync(() => stored.EvaluateAsync("url => { window.tab = open(url); }", wallet));
        await Expect(opened.GetByText("Create a key")).ToBeVisibleAsync();
        Assert.True(await stored.EvaluateAsync<bool>("tab.closed"));

        await stored.EvaluateAsync(
            "src => new Promise(onload => document.body.append(Object.assign(document.createElement('iframe'), { src, onload }))).then(() => {})",
            wallet);
        Assert.DoesNotContain(stored.Frames, frame => frame.Url == wallet);
    }

    [Fact]
    public async Task A_browser_that_cannot_read_keys_is_told_so_before_a_key_is_chosen()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.Page.AddInitScriptAsync("delete Uint8Array.fromHex");
        await window.GoAsync("/wallet");
        await Expect(window.Page.Locator("[aria-labelledby=key]")).ToContainTextAsync("because this browser is too old");
        await Expect(window.Page.Locator("input[type=file]")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Without_HTTPS_or_loopback_the_page_says_why_it_has_no_wallet()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Window window = await browser.OpenAsync(new UriBuilder(network.Dashboard) { Host = Browser.RemoteHost }.Uri);
        await window.GoAsync("/wallet");
        await Expect(window.Page.Locator("[aria-labelledby=key]"))
            .ToContainTextAsync("This page has no wallet, because it was not loaded over HTTPS or from this computer.");
        await Expect(window.Page.Locator("input[type=file]")).ToHaveCountAsync(0);
        Assert.Empty(await window.InspectAsync("wallet-insecure"));
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task A_dashboard_that_shares_its_origin_with_stored_pages_has_no_wallet()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/economy");
        string text = await window.Page.EvaluateAsync<string>(
            """
            async file => {
              const panel = document.createElement('div'), gateway = `${location.origin}/files`;
              (await import(file)).attach(panel, {}, gateway, [gateway]);
              return panel.textContent;
            }
            """,
            new Uri(network.Dashboard, Walrus.Dashboard.Http.EmbeddedFiles.UrlOf("wallet.js")).ToString());
        Assert.StartsWith("This page has no wallet, because stored web pages are served from the same", text, StringComparison.Ordinal);
    }

    private static async Task LoseAnswerAsync(IRoute route)
    {
        await route.FetchAsync();
        await route.AbortAsync();
    }

    private static async Task SendUnansweredAsync(Holder holder, string amount)
    {
        await holder.AskToStakeAsync(amount, "node-1");
        await holder.ConfirmAsync("The gateway has not answered yet.");
    }

    private static async Task UploadAsync(Holder holder, string name, string type, byte[] content)
    {
        await holder.VisitAsync("Blobs");
        await holder.Page.GetByLabel("Epochs to store").FillAsync("5");
        await holder.Page.GetByLabel("File", new() { Exact = true })
            .SetInputFilesAsync(new FilePayload { Name = name, MimeType = type, Buffer = content });
        await Expect(holder.Page.Locator(".upload")).ToContainTextAsync($"walrus store ./{name} --epochs 5");
        Assert.Empty(await holder.Window.InspectAsync("wallet-upload"));
        await holder.PressAsync(holder.Button("Upload"));
        await Expect(holder.Page.Locator(".upload")).ToContainTextAsync("Stored:", new() { Timeout = 60_000 });
    }

    /// <summary>Goes from a finished upload to its page, and returns the link for downloading it.</summary>
    private static async Task<string> OpenBlobPageAsync(Holder holder)
    {
        await holder.Page.Locator(".upload a").ClickAsync();
        return (await holder.Page.GetByRole(AriaRole.Link, new() { Name = "Download" }).GetAttributeAsync("href"))!;
    }

    [GeneratedRegex("^Storage, at today's price300 FROSTFee(?<fee>[1-9][0-9]*) FROST, and at most")]
    private static partial Regex Costs();
}
