using System.Numerics;
using System.Text.Json;
using Walrus.Evm.Abi;
using Walrus.Scenario.Tests.Server;
using static Walrus.Scenario.Tests.Evm.EvmCommands;

namespace Walrus.Scenario.Tests.Evm;

[Needs(Tool.Anvil)]
public sealed class OwnerCommandTests
{
    private const string First = "--endowment=1", Second = "--endowment=2";

    private static readonly EvmAddress Other = EvmAddress.Parse("0x00000000000000000000000000000000000abcde");

    [Fact]
    public async Task An_owner_can_raise_the_rate_replace_the_keeper_and_withdraw_after_the_lapse_period()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(period: "1000d");
        string file = await rig.OrderFileAsync();
        await rig.RefusesAsync("at least 90d", "endow", file, "--for", "1y", "--lapse", "89d");
        JsonElement created = await rig.RunAsync("endow", file, "--for", "1y", "--lapse", "90d");
        await rig.RunAsync("endow", file, "--for", "1y");
        await rig.RefusesAsync("only when an endowment is created", "endow", Second, "--for", "1y", "--lapse", "90d");

        BigInteger rate = created.Number("ratePerDay") * 7 / 3;
        await rig.RefusesAsync("must be above", "raise-rate", First, "--rate", created.Text("ratePerDay"));
        JsonElement raised = await rig.RunAsync("raise-rate", First, "--rate", $"{rate}");
        Assert.Equal((rate, created.Text("fundedUntil")), (raised.Number("ratePerDay"), raised.Text("fundedUntil")));
        BigInteger balance = (await rig.RunAsync("endow", First, "--for", "1d")).Number("balance");
        Assert.Equal(raised.Number("balance") + rate, balance);

        Assert.Equal($"{Other}", (await rig.RunAsync("replace-keeper", First, "--keeper", $"{Other}")).Text("nextKeeper"));
        Assert.Equal(KeeperRig.ContentsOf(Blob), await rig.Escrow.FindContentsAsync(1, firstBlock: 0, default));
        await rig.RefusesAsync("it lapses on", "request-withdrawal", First);

        await rig.SkipOnChainAsync(days: 53 + 90);
        JsonElement status = await rig.RunAsync("status", First);
        Assert.Equal(("overdue", status.Text("paidUntil")), (status.Text("endowmentState"), status.Text("lastsUntil")));
        await rig.RefusesAsync("without --lapse", "request-withdrawal", Second);
        Assert.Equal("closing", (await rig.RunAsync("request-withdrawal", First)).Text("endowmentState"));
        await rig.RefusesAsync("unless a claim comes first", "withdraw", First);
        await rig.RefusesAsync("has requested a withdrawal", "endow", First, "--for", "1y");

        await rig.SkipOnChainAsync(days: 8);
        await HostedCommand.OutputAsync(
            "evm", "withdraw", First, "--to", $"{Other}", "--escrow", $"{rig.Escrow.Address}", "--chain", $"{rig.Anvil.Url}",
            "--key", rig.PathOf("user.key"), "--url", $"http://127.0.0.1:{FreePorts.Take()}");
        Assert.Equal(balance, await rig.Chain.GetBalanceAsync(Other, default));
    }

    [Fact, Suite(Suite.Contracts)]
    public async Task Status_warns_of_early_expiry_at_a_low_rate_and_raising_the_rate_prevents_it()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(period: "5d");
        byte[] saved = [4], lost = [5];
        await EndowmentTests.EndowAsync(rig, saved, static terms => terms with { RatePerDay = 10, Balance = 3650 });
        await EndowmentTests.EndowAsync(rig, lost, static terms => terms with { RatePerDay = 10, Balance = 3650 });
        JsonElement smallest = await rig.RunAsync("endow", await rig.OrderFileAsync(), "--for", "16d");
        await Until("the keeper knows it", async () => (await rig.RunAsync("status", First)).Text("lastsUntilSource") == "keeper");
        JsonElement status = await rig.RunAsync("status", First);
        Assert.True(string.CompareOrdinal(status.Text("lastsUntil")[..7], status.Text("fundedUntil")[..7]) < 0, $"{status}");

        await rig.RefusesAsync("would not help", "endow", First, "--for", "1y");
        await rig.RunAsync("raise-rate", First);
        await rig.AdvanceAsync(56);
        await rig.UntilReadyAsync();

        Assert.Equal(saved, await rig.Http.GetByteArrayAsync($"/v1/blobs/{KeeperRig.IdOf(saved)}"));
        Assert.True((await rig.RunAsync("status", "--endowment=3")).Number("balance") < smallest.Number("balance") / 4);
        await rig.RefusesAsync("Not all blobs", "endow", Second, "--for", "1y");
        string successor = (await rig.RunAsync("deploy", "--trusting-period", "100d")).Text("escrow");
        await rig.SkipOnChainAsync(days: 10);
        await rig.RefusesAsync("no shared permanent copy", "move", Second, "--to", successor);
    }
}
