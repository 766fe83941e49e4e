using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Testing;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

[Suite(Suite.Dashboard), Needs(Tool.Chromium)]
public sealed class HolderStoryTests(Browser browser) : IClassFixture<Browser>
{
    private const string Honest = "node-1", Cheat = "node-4";

    private readonly List<string> _findings = [];

    [Theory, InlineData(390), InlineData(1440)]
    public async Task A_holder_earns_leaves_a_cheat_and_stops_a_proposal_by_keyboard_and_no_key_is_sent(int width)
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await network.Live.Walrus.StoreAsync("Only a network that stores something pays."u8.ToArray(), new() { Epochs = 20 });
        await using Holder holder = await Holder.ArriveAsync(browser, network, width);

        await OpenNewWalletAsync(holder);
        await StakeWithBothAsync(holder, network);
        await LeaveTheCheatAsync(holder, network);
        await StopAProposalAsync(holder, network);

        await AssertKeyStayedAsync(holder);
        await holder.Window.GoAsync($"/ledger/accounts/{holder.Address}");
        await Expect(holder.Stake(Honest)).ToContainTextAsync("Earnings by epoch");
        await InspectAsync(holder, "account");
        await holder.Window.GoAsync($"/nodes/{network.Live.Nodes[4].Id}");
        await Expect(holder.Page.Locator("[aria-label=Earnings] > div").Nth(1)).ToContainTextAsync(new Regex(@"5\.5[34]\d{3,} WAL"));
        await InspectAsync(holder, "node");
        Assert.Empty(_findings.Concat(holder.Window.Complaints));
    }

    private static async Task AssertKeyStayedAsync(Holder holder)
    {
        string text = (await File.ReadAllTextAsync(holder.KeyFile)).Trim();
        byte[] seed = Convert.FromBase64String(text)[1..];
        string[] spellings = [text, Convert.ToBase64String(seed)[..40], Convert.ToHexString(seed), Convert.ToHexStringLower(seed)];
        Assert.DoesNotContain(spellings.Select(Encoding.ASCII.GetBytes).Append(seed), holder.HasSent);
        string saved = await holder.Page.Context.StorageStateAsync();
        Assert.DoesNotContain(spellings, saved.Contains);

        // The capture has both the circuit's messages and the transactions.
        Assert.True(holder.HasSent("ShowAccount"u8.ToArray()));
        Assert.True(holder.HasSent(Convert.FromHexString($"{holder.Address}"[2..])));
    }

    private async Task OpenNewWalletAsync(Holder holder)
    {
        await holder.SaveNewKeyAsync();
        await Expect(holder.Notice).ToContainTextAsync("Open that file to see its address.");
        Assert.DoesNotContain($"{holder.Address}"[2..], await holder.Page.ContentAsync(), StringComparison.Ordinal);
        await InspectAsync(holder, "closed");
        await holder.ChooseKeyFileAsync(holder.KeyFile);
        await Expect(holder.Page.Locator("[aria-labelledby=key] .id")).ToHaveTextAsync($"{holder.Address}");
        await holder.GetWalAsync();
    }

    private async Task StakeWithBothAsync(Holder holder, HolderNetwork network)
    {
        await holder.AskToStakeAsync("120", Honest);
        await Expect(holder.Dialog).ToContainTextAsync("earns and votes from epoch 2");
        await Expect(holder.Dialog.Locator(".facts")).ToHaveTextAsync("Feenone");
        await Expect(holder.Dialog.Locator("pre")).ToContainTextAsync($"walrus stake --node {Honest} --amount 120 --wallet wallet.key");
        await InspectAsync(holder, "confirm");
        await holder.ConfirmAsync("You have staked 120 WAL");
        await holder.StakeAsync("30", Cheat);
        await network.NextEpochAsync();

        await holder.VisitAsync("Development");
        await holder.TypeAsync(holder.Page.GetByLabel("WAL in all"), "100");
        await holder.PressAsync(holder.Button("Fund"));
        await Expect(holder.Page.Locator("main > [role=status]")).ToContainTextAsync("Funding 100 WAL over 10 epochs: done.");
        await InspectAsync(holder, "development");
        await holder.VisitAsync("Wallet");
        await network.Live.Nodes[4].InjectAsync(TestFault.Cheat);
        await network.Live.Clock.AdvanceEpochsAsync(1);
    }

    private async Task LeaveTheCheatAsync(Holder holder, HolderNetwork network)
    {
        await Expect(holder.Stake(Cheat)).ToContainTextAsync($"{Cheat} failed to prove");
        await Expect(holder.Stake(Cheat).Locator(".facts").First).ToContainTextAsync("Earnednothing");
        await Expect(holder.Stake(Honest).Locator(".facts").First).ToContainTextAsync("Worth122.");
        await Expect(holder.Stake(Honest).Locator(".state")).ToHaveCountAsync(0);
        await holder.PressAsync(holder.Stake(Honest).GetByText("Earnings by epoch"));
        await InspectAsync(holder, "stakes");

        await holder.PressAsync(holder.Button($"Request withdrawal from {Cheat}"));
        await Expect(holder.Dialog).ToContainTextAsync("until epoch 4 begins");
        await holder.ConfirmAsync("You have requested the withdrawal of 30 WAL");
        await network.Live.Clock.AdvanceEpochsAsync(1);
        await holder.PressAsync(holder.Button($"Withdraw from {Cheat}"));
        await Expect(holder.Dialog).ToContainTextAsync("The wallet receives 30 WAL.");
        await holder.ConfirmAsync("You have withdrawn");
        await Expect(holder.Page.Locator("[aria-labelledby=stakes]")).ToBeFocusedAsync();
        Assert.Equal(880 * HolderNetwork.Wal, network.BalanceOf(holder.Address));
        await holder.StakeAsync("30", "node-2");
        await network.Live.Clock.AdvanceEpochsAsync(1);
        Assert.Equal(2, network.Owned<StakedWal>(holder.Address).Length);
    }

    private async Task StopAProposalAsync(Holder holder, HolderNetwork network)
    {
        await network.ProposeAsync(GovernedParameter.ChallengeWindows, 512);
        ILocator state = holder.Page.Locator(".proposal .state");
        await Expect(state).ToHaveTextAsync("Passing");
        await InspectAsync(holder, "proposal");
        await holder.PressAsync(holder.Button("Vote against"));
        await holder.ConfirmAsync("You have voted against with 150 WAL.");
        await Expect(state).ToHaveTextAsync("Not passing yet");
        await Expect(holder.Button("Vote against")).ToHaveCountAsync(0);
        await Expect(holder.Page.Locator(".proposal")).ToBeFocusedAsync();
        await network.Live.Clock.AdvanceEpochsAsync(1);
        Assert.Empty(network.Live.Ledger.Read(static machine => machine.ScheduledChanges));
        await Expect(state).ToHaveTextAsync("Rejected");
        await Expect(holder.Page.Locator(".proposal")).ToContainTextAsync("Maximum samples per challenge: 512");
        await Expect(holder.Page.Locator(".proposal")).ToContainTextAsync("Nodes, by shards: 100% for, 0% against");
        await Expect(holder.Page.Locator(".proposal")).ToContainTextAsync("You voted against it with 150 WAL.");
        await InspectAsync(holder, "rejected");
    }

    private async Task InspectAsync(Holder holder, string name)
    {
        _findings.AddRange(await holder.Window.FindBrokenWordsAsync());
        // An inspection covers both widths, so only the run on the wide screen makes it.
        if (holder.Page.ViewportSize!.Width == 1440)
            _findings.AddRange(await holder.Window.InspectAsync($"wallet-{name}"));
    }
}
