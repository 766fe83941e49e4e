using System.Net;
using Microsoft.Playwright;
using Walrus.Client.Text;
using Walrus.Dashboard.SignIn;
using Walrus.Hosting.Tls;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Objects;
using Walrus.Support.Servers;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

/// <summary>Tests the wallet at other addresses than plain HTTP on 127.0.0.1.</summary>
[Suite(Suite.Dashboard), Needs(Tool.Chromium)]
public sealed class WalletAddressTests(Browser browser) : IClassFixture<Browser>
{
    [Fact]
    public async Task At_an_IPv6_address_the_wallet_refuses_a_servers_keys_and_stakes_exact_amounts()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = Holder.At(await browser.OpenAsync(await network.ListenAsync(IPAddress.IPv6Loopback)));
        using TemporaryFolder files = new();
        KeyRing keys = new(files.Path, seed: 1);
        keys.Buckets();
        keys.Account(NetworkFounder.GatewayAccount).Dispose();
        File.Move(keys.AccountFile(NetworkFounder.GatewayAccount)!, files.Of("mine.key"));
        foreach (string file in (string[])[keys.BucketsFile!, files.Of("mine.key")])
        {
            await holder.Window.GoAsync("/wallet");
            await holder.ChooseKeyFileAsync(file);
            await Expect(holder.Notice).ToContainTextAsync("This is a server's key");
        }

        await holder.OpenFundedWalletAsync();
        await holder.AskToStakeAsync("1,000", "node-1");
        await holder.DismissAsync("You can stake at most 999.999 WAL.");
        await holder.StakeAsync("900.04", "node-1");
        await Expect(holder.Balance).ToHaveTextAsync("Balance99.96 WALavailable");
        await holder.Window.GoAsync($"/ledger/accounts/{holder.Address}");
        await Expect(holder.Page.Locator(".history")).ToContainTextAsync("stakes 900.04 WAL with node-1");
        Assert.Empty(holder.Window.Complaints);
    }

    [Fact]
    public async Task Behind_HTTPS_and_sign_in_a_holder_pays_the_fees_that_the_pages_show()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync(chargesFees: true);
        using TemporaryFolder files = new();
        string[] pem = new TestAuthority().Issue("127.0.0.1").Install(files.Path);
        TokenSignIn signIn = new(given: null);
        Uri dashboard = await network.ListenAsync(IPAddress.Loopback, new ListenerTls(new(pem[1], pem[3]), TimeProvider.System), signIn);
        await using Holder holder = Holder.At(await browser.OpenAsync(dashboard, forgivesNetwork: true));
        await holder.Page.GotoAsync("wallet");
        await holder.Page.GetByLabel("Token").FillAsync(signIn.Token);
        await holder.Button("Sign in").ClickAsync();
        await holder.SaveNewKeyAsync();
        await holder.ChooseKeyFileAsync(holder.KeyFile);
        await network.Live.Holder.PayAsync(holder.Address, 100 * HolderNetwork.Wal);

        await holder.AskToStakeAsync("5", "node-1");
        await Expect(holder.Dialog.Locator("pre")).ToContainTextAsync("--url https://127.0.0.1:");
        string quote = await holder.Dialog.Locator(".facts dd").InnerTextAsync();
        await holder.ConfirmAsync("You have staked 5 WAL");
        ulong fee = 95 * HolderNetwork.Wal - network.BalanceOf(holder.Address);
        Assert.StartsWith($"{HumanText.Wal(fee)}, and at most ", quote, StringComparison.Ordinal);
        await Expect(holder.Balance).ToContainTextAsync(HumanText.Wal(network.BalanceOf(holder.Address)));

        await holder.PressAsync(holder.Button("Withdraw from node-1"));
        await Expect(holder.Button("Confirm")).ToBeVisibleAsync();
        await network.Live.Clock.AdvanceEpochsAsync(1);
        ulong before = network.BalanceOf(holder.Address);
        await holder.ConfirmAsync("its withdrawal must be requested first. Only the fee of");
        string paid = HumanText.Wal(before - network.BalanceOf(holder.Address));
        await Expect(holder.Sent.First).ToContainTextAsync($"Only the fee of {paid} was spent.");
        await holder.PressAsync(holder.Sent.First.GetByRole(AriaRole.Link));
        await Expect(holder.Page.Locator(".facts")).ToContainTextAsync($"paid as a fee{paid}");
        Assert.Single(network.Owned<StakedWal>(holder.Address));
        Assert.Empty(holder.Window.Complaints);
    }
}
