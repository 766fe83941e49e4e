using System.Text.Json;
using Microsoft.Playwright;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Accounts;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

/// <summary>Tests what the pages of the ledger say about things that the ledger's state has forgotten, or never had.</summary>
[Suite(Suite.Dashboard), Needs(Tool.Chromium)]
public sealed class ExplorerTests(Browser browser) : IClassFixture<Browser>
{
    private const string Failure = "object not found";

    [Fact]
    public async Task A_failed_transaction_reads_as_failed_everywhere_epochs_later()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await Assert.ThrowsAsync<LedgerRefusedException>(() => network.Live.Holder.SubmitAsync(new WithdrawStake(ObjectId.Parse("0x77"))));
        ulong height = network.Live.Ledger.Read(static machine => machine.Head.Height);
        await network.Live.Clock.AdvanceEpochsAsync(2);
        await using Window window = await browser.OpenAsync(network.Dashboard);
        IPage page = window.Page;

        await window.GoAsync($"/ledger?before={height + 1}");
        await Expect(page.Locator(".blocks p", new() { HasTextString = "withdraws stake" })).ToContainTextAsync($"Failed: {Failure}");
        await window.GoAsync($"/ledger/accounts/{network.Live.Holder.Address}");
        ILocator row = page.Locator(".history tr", new() { HasTextString = "withdraws stake" });
        await Expect(row).ToContainTextAsync($"Failed: {Failure}");
        Assert.Empty(await window.InspectAsync("account-failed"));
        string digest = (await row.Locator("[data-copy]").GetAttributeAsync("data-copy"))!;
        string block = (await row.Locator("[data-label=Block] a").GetAttributeAsync("href"))!;
        await SearchAsync(page, digest);
        await Expect(page.Locator(".title .state")).ToHaveTextAsync($"Failed at command 1: {Failure}.");
        await window.GoAsync(block);
        await Expect(page.Locator(".transactions .badge")).ToHaveTextAsync($"Failed: {Failure}");

        JsonElement found = (await GetAsync($"ledger/transactions/{digest}")).GetProperty("receipt");
        JsonElement listed = (await GetAsync(block)).GetProperty("transactions").EnumerateArray()
            .Single(item => item.GetProperty("digest").ValueEquals(digest));
        Assert.All([found, listed], static outcome => Assert.Equal("EObjectNotFound", outcome.GetProperty("reason").GetString()));
        Assert.Empty(window.Complaints);

        async Task<JsonElement> GetAsync(string path) =>
            JsonElement.Parse(await (await page.APIRequest.GetAsync($"{network.Gateway}v1/{path}")).TextAsync());
    }

    [Fact]
    public async Task A_search_gives_the_thing_itself_a_choice_or_not_found()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await network.Live.Walrus.StoreAsync("1,2"u8.ToArray(), new() { Epochs = 5, Name = "2.csv" });
        await network.ProposeAsync(GovernedParameter.ChallengeWindows, 512);
        (ObjectId proposal, LedgerHead head) = network.Live.Ledger.Read(static machine => (machine.Proposals().Single().Id, machine.Head));
        await using Window window = await browser.OpenAsync(network.Dashboard);
        IPage page = window.Page;
        await window.GoAsync("/ledger");

        await SearchAsync(page, $"{proposal}");
        await Expect(page.Locator(".proposal .state")).ToHaveTextAsync("Passing");
        await network.Live.Clock.AdvanceEpochsAsync(1);
        await SearchAsync(page, $"0x{head.Hash}");
        await Expect(page.Locator("h1")).ToHaveTextAsync($"Block {head.Height}");
        await SearchAsync(page, $"{proposal}");
        await Expect(page.Locator(".proposal .state")).ToHaveTextAsync("Adopted, with effect from epoch 3");
        Assert.Empty(await window.InspectAsync("proposal"));
        await SearchAsync(page, $"{network.Live.Holder.Address}"[..^1]);
        await Expect(page.Locator(".empty")).ToContainTextAsync("has 64 digits after 0x, and this has 63.");
        await SearchAsync(page, $"0x{new string('7', 64)}");
        await Expect(page.Locator(".empty")).ToContainTextAsync("No account, object, proposal or block has this ID or hash.");
        Assert.Empty(await window.InspectAsync("search-nothing"));
        await SearchAsync(page, "2");
        await Expect(page.Locator("[aria-labelledby=choice] a")).ToHaveTextAsync(["Block 2", "Files and blobs that match “2”"]);
        Assert.Empty(await window.InspectAsync("search-choice"));
        await SearchAsync(page, "2.csv");
        await Expect(page.Locator(".stored")).ToContainTextAsync("2.csv");
        Assert.Empty(window.Complaints);
    }

    private static async Task SearchAsync(IPage page, string text)
    {
        await page.GetByRole(AriaRole.Searchbox, new() { Name = "Search", Exact = true }).FillAsync(text);
        await page.Keyboard.PressAsync("Enter");
    }
}
