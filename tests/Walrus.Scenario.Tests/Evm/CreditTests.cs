using System.Numerics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Watching;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Tests how the keeper renews blobs on credit while a claim would not cover its gas.</summary>
public sealed class CreditTests
{
    private const ulong Day = Endowment.Day;

    [Theory]
    [InlineData(15, 300, 1000, 100, 120)]
    [InlineData(15, 300, 1000, 115, 120)]
    [InlineData(15, 1_000_000, 1000, 100, 197)]
    [InlineData(15, 1_000_000, 30, 100, null)]
    [InlineData(8, 300, 1000, 100, null)]
    [InlineData(15, 0, 1000, 100, null)]
    [InlineData(15, 300, 1000, 90, null)]
    public void Credit_depends_on_the_balance_rate_paid_until_date_and_credit_limit(
        int rate, int balance, int limit, int storedUntil, int? expected)
    {
        Endowment terms = new(default, default, default, default, Size: 1, rate, Notice: Day, PaidUntil: 100 * Day, balance);
        Credit credit = new(terms, EpochMs: Day * 1000, StorageCost: 9, FeeCost: 1, limit, MinEpochs: 0);

        Assert.Equal((ulong?)expected * Day, credit.FindEnd((ulong)storedUntil * Day));
    }

    [Theory]
    [InlineData(15, 3, 60, 103)]
    [InlineData(15, 3, 99, null)]
    [InlineData(15, 3, null, null)]
    [InlineData(15, 11, 0, null)]
    [InlineData(11, 3, 0, null)]
    public void The_keeper_pays_for_the_last_days_of_an_endowment_from_its_recent_profit(int rate, int days, int? paidFrom, int? expected)
    {
        Endowment terms = new(default, default, default, default, Size: 1, rate, Notice: Day, PaidUntil: 100 * Day, days * rate);
        Credit credit = new(terms, Day * 1000, StorageCost: 10, FeeCost: 0, Limit: 30, MinEpochs: 0)
        {
            Paid = paidFrom is { } day ? new PaidTime((ulong)day * Day, rate) : null,
        };

        Assert.Equal((ulong?)expected * Day, credit.FindEnd(100 * Day));
    }

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task A_keeper_without_gas_keeps_renewing_after_the_light_client_freezes()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        byte[] kept = [1], gap = [2];
        await EndowmentTests.EndowAsync(rig, kept, static terms => terms);
        await EndowmentTests.EndowAsync(rig, gap, static terms => terms with { PaidUntil = terms.PaidUntil + 20 * Day });
        await rig.Anvil.CallAsync("anvil_setBalance", $"{KeeperRig.Keeper}", "0x0");

        await rig.AdvanceAsync(45);

        await rig.UntilProblemAsync("light_client_frozen");
        LedgerReplica ledger = rig.Server!.Services.GetRequiredService<LedgerReplica>();
        Assert.Equal(59u, ledger.Read(machine => machine.FindSharedCopy(KeeperRig.IdOf(kept))!.Blob.End.Value));
        OutlookEntry[] outlook = await ReadOutlookAsync(rig);
        Assert.StartsWith("Not renewed", outlook.Single(static entry => entry.Name == "2").State, StringComparison.Ordinal);
        Assert.NotNull(outlook.Single(static entry => entry.Kind == OutlookKind.Gas).RunsOut);
    }

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task An_unprofitable_endowment_is_renewed_if_claims_cover_gas_and_reported_otherwise()
    {
        // At this price, one byte costs as much as a large blob, and the chain's tip is negligible.
        const long WeiPerFrost = 1_000_000_000_000;
        await using KeeperRig rig = await KeeperRig.StartAsync(slots: 0, period: "1000d", "--evm-tokens", $"native={WeiPerFrost}000000000");
        byte[] kept = [1], thin = [2];
        Market market = rig.Get<Planner>().ReadMarket(rig.Get<ChainMonitor>().View!);
        // At the time of the quote, a renewal's storage costs ten times its gas. The gas price then rises twentyfold.
        BigInteger storage = market.CostOfKeeping(market.SizeOf(1), 1) * WeiPerFrost, gas = storage * 38 / 10;
        BigInteger rate = (storage * 39 * 3 / 2 + 4 * gas) / 38, gasPrice = 20 * gas * market.Chain.GasPrice / market.GasCost;
        Endowment terms = await EndowmentTests.EndowAsync(rig, kept, terms => terms with { RatePerDay = rate, Balance = 1825 * rate });
        await EndowmentTests.EndowAsync(rig, thin, terms => terms with { RatePerDay = storage * 11 / 10, Balance = 1825 * rate });

        for (int epoch = 0; epoch < 110; epoch++)
        {
            await rig.Anvil.CallAsync("anvil_setNextBlockBaseFeePerGas", Hex.OfNumber(gasPrice));
            await rig.AdvanceAsync(1);
            // The network and chain clocks are advanced separately, and the keeper cannot claim while they differ.
            await Until(
                $"the date holds in epoch {epoch}",
                async () => (await rig.FindEndowmentAsync(1))?.LastsUntil >= terms.FundedUntilIfUnclaimed);
        }

        await Until("it is renewed for the second time", () => rig.FindEnd(kept) is >= 150 and <= 164);
        await rig.UntilProblemAsync("keeper_credit_ending");
        OutlookEntry[] outlook = await ReadOutlookAsync(rig);
        Assert.Contains("at a loss", outlook.Single(static entry => entry.Name == "1").State, StringComparison.Ordinal);
        ulong guaranteed = (await rig.FindEndowmentAsync(2))!.GuaranteedUntil!.Value;
        Assert.InRange(guaranteed, rig.Now, rig.Now + (rig.FindEnd(thin)!.Value - 111) * Day);
    }

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task Funding_an_endowment_succeeds_with_a_warning_if_the_keeper_has_no_gas()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await EndowmentTests.EndowAsync(rig, [1], static terms => terms with { PaidUntil = 1, Balance = 0 });
        await rig.Anvil.CallAsync("anvil_setBalance", $"{KeeperRig.Keeper}", "0x0");
        JsonElement first = await rig.RunAsync("endow", "--endowment=1", "--for", "100y");
        Assert.Equal(first.Text("fundedUntil"), first.Text("lastsUntil"));
        await Until("the keeper cannot claim", async () => await rig.FindEndowmentAsync(1) is { AwaitsOperator: true });
        await rig.RestartAsync("--evm-confirmations", "9");
        await rig.Anvil.CallAsync("anvil_mine", 9);
        await Until("the keeper is back", async () => await rig.FindEndowmentAsync(1) is { AwaitsOperator: true });

        CommandRun second = await rig.TryAsync("endow", "--endowment=1", "--for", "1y");
        Assert.True(second.ExitCode == 0 && second.Error.Contains("cannot pay for gas", StringComparison.Ordinal), second.Error);
        JsonElement status = await rig.RunAsync("status", "--endowment=1");
        Assert.Equal(("chain", status.Text("fundedUntil")), (status.Text("lastsUntilSource"), status.Text("lastsUntil")));
        Assert.NotNull(status.Text("guaranteedUntil"));
    }

    [Fact]
    public void A_paying_endowment_is_renewed_for_the_minimum_period_even_above_the_credit_limit()
    {
        Endowment terms = new(default, default, default, default, Size: 1, RatePerDay: 15, Day, PaidUntil: 100 * Day, Balance: 9000);
        Credit credit = new(terms, EpochMs: Day * 1000, StorageCost: 10, FeeCost: 0, Limit: 1, MinEpochs: 14);

        Assert.Equal(114 * Day, credit.FindEnd(100 * Day));
        Assert.Null((credit with { Terms = terms with { ClosesAt = 107 * Day } }).FindEnd(100 * Day));
        Assert.Null((credit with { Terms = terms with { PaidUntil = 0 } }).FindEnd(100 * Day));
    }

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task Blobs_survive_high_gas_prices_until_the_reported_date_and_claims_then_resume()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(period: "5d");
        byte[] brief = [1], lasting = [2];
        Endowment terms = await EndowmentTests.EndowAsync(rig, brief, static terms => terms with { Balance = 8 * terms.RatePerDay });
        Endowment rich = await EndowmentTests.EndowAsync(rig, lasting, static terms => terms);
        DateTimeOffset date = DateTimeOffset.FromUnixTimeSeconds((long)(terms.PaidUntil + 8 * Day));
        await rig.AdvanceAsync(35);

        await AdvanceWithExpensiveGasAsync(rig, epochs: 21);
        OutlookEntry[] outlook = await ReadOutlookAsync(rig);
        OutlookEntry first = outlook.First(static entry => entry.Kind == OutlookKind.Endowment);
        Assert.Equal(("1", false), (first.Name, first.IsForOperator));
        Assert.Equal(date, first.RunsOut!.Value, TimeSpan.FromHours(1));
        Assert.Contains("forfeited", outlook.Single(static entry => entry.Kind == OutlookKind.Gas).State, StringComparison.Ordinal);
        Assert.Null(outlook.Single(static entry => entry.Kind == OutlookKind.Account).RunsOut);

        // The order paid for 52 days, and the endowment's balance pays for 8 more.
        await AdvanceWithExpensiveGasAsync(rig, epochs: 3);
        Assert.NotNull(EpochsLeft(brief));
        await AdvanceWithExpensiveGasAsync(rig, epochs: 2);
        Assert.Null(EpochsLeft(brief));
        Assert.InRange(EpochsLeft(lasting)!.Value, 10u, 15u);
        Assert.Equal(rich.Balance, await ReadBalanceAsync());

        await rig.Anvil.CallAsync("anvil_setNextBlockBaseFeePerGas", "0x1");
        await rig.Anvil.CallAsync("evm_mine");
        await Until("the keeper has claimed", async () => await ReadBalanceAsync() < rich.Balance);
        Assert.Equal(53u, EpochsLeft(lasting));

        async Task<BigInteger> ReadBalanceAsync() => (await rig.Escrow.FindEndowmentAsync(2, Chain.Latest, default))!.Balance;

        uint? EpochsLeft(byte[] blob) => rig.Server!.Services.GetRequiredService<LedgerReplica>()
            .Read(machine => machine.FindSharedCopy(KeeperRig.IdOf(blob))?.Blob.End.Value - machine.Epoch.Value);
    }

    private static async Task<OutlookEntry[]> ReadOutlookAsync(KeeperRig rig) =>
        [.. await rig.Server!.Services.GetServices<IOutlookSource>().OfType<KeeperOutlook>().Single().ReadOutlookAsync(default)];

    /// <summary>
    /// Advances epochs with a high gas price. The base fee falls with each empty block, so it is raised again for each epoch.
    /// </summary>
    private static async Task AdvanceWithExpensiveGasAsync(KeeperRig rig, int epochs)
    {
        for (int epoch = 0; epoch < epochs; epoch++)
        {
            await rig.Anvil.CallAsync("anvil_setNextBlockBaseFeePerGas", Hex.OfNumber(200_000_000_000));
            await rig.AdvanceAsync(1);
        }
    }
}
