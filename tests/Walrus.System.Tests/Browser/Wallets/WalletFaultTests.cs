using Microsoft.Playwright;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

/// <summary>Tests what the wallet says with a second tab, a cut connection and an impatient holder.</summary>
[Suite(Suite.Dashboard), Needs(Tool.Chromium)]
public sealed class WalletFaultTests(Browser browser) : IClassFixture<Browser>
{
    private const string Transactions = "**/v1/ledger/transactions";

    [Fact]
    public async Task A_key_that_is_opened_during_a_cut_never_shows_the_money_of_the_last_one()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network, forgivesNetwork: true);
        await holder.OpenFundedWalletAsync();
        await holder.StakeAsync("5", "node-1");
        Address first = holder.Address;

        await holder.Page.RouteAsync("**/_blazor/negotiate*", static route => route.AbortAsync());
        await holder.Page.EvaluateAsync("Blazor._internal.forceCloseConnection()");
        await Expect(holder.Page.GetByText("Connection lost")).ToBeVisibleAsync();
        await holder.PressAsync(holder.Button("Close the wallet"));
        await Expect(holder.Page.Locator("[aria-labelledby=key]")).ToBeFocusedAsync();
        await holder.SaveNewKeyAsync();
        await holder.ChooseKeyFileAsync(holder.KeyFile);
        await Expect(holder.Page.Locator("[aria-labelledby=key] .id")).ToHaveTextAsync($"{holder.Address}");
        foreach (ILocator part in (ILocator[])[holder.Balance, holder.Stake("node-1"), holder.Page.GetByText("for testing"), holder.Sent])
            await Expect(part).ToBeHiddenAsync();

        await holder.Page.UnrouteAllAsync();
        await Expect(holder.Balance).ToHaveTextAsync("Balance0 WALavailable");
        await holder.GetWalAsync();
        Assert.Equal((995 * HolderNetwork.Wal, 1000 * HolderNetwork.Wal), (network.BalanceOf(first), network.BalanceOf(holder.Address)));
    }

    [Fact]
    public async Task A_dialog_that_another_tab_has_confirmed_says_that_it_was_sent_already()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network);
        await holder.OpenFundedWalletAsync();
        await using Holder twin = Holder.At(await holder.Window.OpenTabAsync());
        await twin.Window.GoAsync("/wallet");
        await twin.ChooseKeyFileAsync(holder.KeyFile);
        await twin.AskToStakeAsync("20", "node-1");
        await Expect(twin.Button("Confirm")).ToBeVisibleAsync();

        await holder.StakeAsync("20", "node-1");
        await holder.PressAsync(holder.Button("Withdraw from node-1"));
        await holder.ConfirmAsync("You have withdrawn");
        await twin.ConfirmAsync("This was sent already, from another tab.");

        Assert.Empty(network.Owned<StakedWal>(holder.Address));
        await Expect(twin.Sent).ToContainTextAsync(["Withdraw the stake of 20 WAL with node-1 Done", "Stake 20 WAL with node-1 Done"]);
        await twin.StakeAsync("20", "node-1");
    }

    [Fact]
    public async Task A_holder_who_returns_epochs_after_a_cut_learns_what_became_of_each_transaction()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network, forgivesNetwork: true);
        await holder.OpenFundedWalletAsync();

        await LeaveDuringACutAsync("2", isDelivered: true);
        await Expect(holder.Notice).ToHaveTextAsync("You have staked 2 WAL with node-1.");
        await holder.ChooseKeyFileAsync(holder.KeyFile);
        await LeaveDuringACutAsync("3", isDelivered: false);
        await Expect(holder.Notice).ToContainTextAsync("has no effect");

        await holder.Window.GoAsync("/wallet");
        await holder.ChooseKeyFileAsync(holder.KeyFile);
        await Expect(holder.Sent).ToContainTextAsync(["Stake 3 WAL with node-1 Not done", "Stake 2 WAL with node-1 Done"]);
        Assert.Empty(await holder.Window.InspectAsync("wallet-history"));
        await holder.Sent.GetByRole(AriaRole.Link).ClickAsync();
        await Expect(holder.Page.Locator(".title .state")).ToHaveTextAsync("Success");
        Assert.Equal(2 * HolderNetwork.Wal, Assert.Single(network.Owned<StakedWal>(holder.Address)).Principal);

        async Task LeaveDuringACutAsync(string amount, bool isDelivered)
        {
            await holder.Page.RouteAsync(Transactions, async route =>
            {
                if (isDelivered)
                    await route.FetchAsync();
                await route.AbortAsync();
            });
            await holder.AskToStakeAsync(amount, "node-1");
            await holder.ConfirmAsync("The gateway has not answered yet.");
            await Expect(holder.Sent.First).ToContainTextAsync("Not answered yet");
            await holder.Page.GotoAsync("about:blank");
            await holder.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
            await network.Live.Clock.AdvanceEpochsAsync(2);
            await holder.Window.GoAsync("/wallet");
        }
    }

    [Fact]
    public async Task A_canceled_quote_blocks_nothing_and_a_double_click_cancels_no_dialog()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network);
        await holder.OpenFundedWalletAsync();
        TaskCompletionSource held = new();
        await holder.Page.RouteAsync("**/v1/ledger/simulate", _ => held.TrySetResult(), new() { Times = 1 });
        await holder.AskToStakeAsync("1", "node-1");
        await held.Task;
        await holder.PressAsync(holder.Button("Cancel"));
        await Expect(holder.Page.Locator("dialog")).ToHaveCountAsync(0);
        await holder.StakeAsync("5", "node-1");
        await Expect(holder.Sent).ToHaveCountAsync(1);

        await network.Live.Clock.AdvanceEpochsAsync(1);
        await network.ProposeAsync(GovernedParameter.ChallengeWindows, 512);
        await holder.Button("Vote for").ClickAsync();
        // Where the second click lands depends on the window, so it is aimed at the button that it could hit.
        await holder.Button("Cancel").DispatchEventAsync("click", new { detail = 2 });
        await holder.ConfirmAsync("You have voted for with 5 WAL.");
    }
}
