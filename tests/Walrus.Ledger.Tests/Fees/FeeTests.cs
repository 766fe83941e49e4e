using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Fees;

public sealed class FeeTests
{
    [Fact]
    public void No_fees_are_charged_without_the_open_network_feature()
    {
        TestLedger ledger = FeeBench.Closed();

        Assert.Equal(TransactionCost.None, ledger.Run(ledger.Developer, FeeBench.Junk(1000)).Cost);
        Assert.Equal(0UL, ledger.BidOf(ledger.Sign(ledger.Developer)).Fee);
        Assert.False(ledger.Machine.Fees.IsCharged);
        ledger.LeavesOut(Reason.EFeesNotActive, ledger.Offer(ledger.Developer, 1000));
    }

    [Fact]
    public void A_network_with_a_single_operator_charges_no_fees()
    {
        TestLedger ledger = new();
        ledger.SwitchOnOpenNetwork();

        Assert.Equal(TransactionCost.None, ledger.Outcome(ledger.Offer(ledger.Developer, 0, FeeBench.Junk(1000))).Effects!.Cost);
        Assert.False(ledger.Machine.Fees.IsCharged);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_fee_is_burned_whether_or_not_the_transaction_succeeds(bool succeeds)
    {
        TestLedger ledger = FeeBench.Open();
        SignedTransaction signed = ledger.Sign(ledger.Developer, new TransferWal(Make.Address(5), succeeds ? 7UL : 0));
        (ulong balance, ulong supply, ulong fee) = (ledger.Balance(ledger.Developer), ledger.Machine.Supply, ledger.BidOf(signed).Fee);
        TransactionEffects simulated = ledger.Machine.Simulate(signed.Transaction, ledger.NowMs);

        TransactionEffects effects = ledger.Outcome(signed).Effects!;

        // The fee covers 216 bytes, a signature, a command and a new account, at 0.04 FROST per unit.
        Assert.Equal(17UL, fee);
        Assert.Equal(succeeds, effects.Status.IsOk);
        Assert.Equal(new TransactionCost(0, 0, fee + (succeeds ? 7UL : 0)), effects.Cost);
        Assert.Equal(effects, simulated);
        Assert.Equal(balance - effects.Cost.Other, ledger.Balance(ledger.Developer));
        Assert.Equal(supply - fee, ledger.Machine.Supply);
        ledger.CheckReplay();
    }

    [Fact]
    public void Fees_on_an_idle_network_add_at_most_a_tenth_to_the_cost_of_the_cheapest_blob()
    {
        TestLedger ledger = FeeBench.Open();
        (ulong balance, ulong supply) = (ledger.Balance(ledger.Developer), ledger.Machine.Supply);

        ledger.Store(ledger.Developer, root: 1, epochs: 1);

        ulong fees = supply - ledger.Machine.Supply;
        Assert.Equal(GenesisDefaults.StoragePrice + GenesisDefaults.WritePrice, balance - ledger.Balance(ledger.Developer) - fees);
        Assert.InRange(fees, 1UL, (GenesisDefaults.StoragePrice + GenesisDefaults.WritePrice) / 10);
        Assert.InRange(ledger.Machine.Fees.StoreFee, fees, fees + fees / 10);
    }

    [Fact, Scenario]
    public void Storing_two_thousand_blobs_in_a_burst_does_not_raise_the_fee_prices()
    {
        TestLedger ledger = FeeBench.Open();

        for (ulong root = 0; root < 2000; root++)
            ledger.Store(ledger.Developer, root, epochs: 1);

        FeeStatus fees = ledger.Machine.Fees;
        Assert.Equal((fees.FloorPrice, fees.FloorPrice), (fees.UnitPrice, fees.StatePrice));
    }

    [Fact, Scenario]
    public void A_transaction_without_a_maximum_fee_waits_until_the_price_falls()
    {
        TestLedger ledger = FeeBench.Open();
        ledger.Outbid();
        SignedTransaction waiting = ledger.Sign(ledger.Developer, new BurnWal(1));

        Assert.Null(ledger.Machine.FindRefusal(waiting.Transaction));
        ledger.LeavesOut(Reason.EFeeTooLow, waiting);
        ledger.NowMs += 30 * 60_000;
        ledger.Produce();

        Assert.Equal(ledger.Machine.Fees.FloorPrice, ledger.Machine.Fees.UnitPrice);
        Assert.True(ledger.Outcome(waiting).Effects!.Status.IsOk);
    }

    [Fact, Scenario]
    public void A_transaction_pays_the_current_price_and_never_more_than_its_maximum_fee()
    {
        TestLedger ledger = FeeBench.Open();
        ledger.Outbid();
        ulong fee = ledger.BidOf(ledger.Offer(ledger.Developer, 0)).Fee;

        ledger.LeavesOut(Reason.EFeeTooLow, ledger.Offer(ledger.Developer, fee - 1));
        Assert.Equal(fee, ledger.Outcome(ledger.Offer(ledger.Developer, 2 * fee)).Effects!.Cost.Other);
        ledger.CheckReplay();
    }

    [Fact]
    public void A_transaction_that_cannot_pay_the_floor_price_is_refused()
    {
        TestLedger ledger = FeeBench.Open();
        SignedTransaction poor = ledger.Sign(ledger.Funded(50, frost: 1), FeeBench.Junk(100_000));
        SignedTransaction stingy = ledger.Offer(ledger.Developer, 1, FeeBench.Junk(100));

        Assert.Equal(Reason.EInsufficientBalance, ledger.Machine.FindRefusal(poor.Transaction));
        Assert.Equal(Reason.EFeeBelowFloor, ledger.Machine.FindRefusal(stingy.Transaction));
        ledger.LeavesOut(Reason.EInsufficientBalance, poor);
        ledger.LeavesOut(Reason.EFeeBelowFloor, stingy);
        ledger.LeavesOut(Reason.EInsufficientBalance, ledger.Sign(Make.Account(51)));
    }

    [Fact]
    public void The_maximum_fee_is_limited_to_the_balance_of_the_sender()
    {
        TestLedger ledger = FeeBench.Open();

        Assert.Equal(500UL, ledger.BidOf(ledger.Offer(ledger.Funded(50, frost: 500), ulong.MaxValue)).MaxFee);
    }

    [Fact]
    public void The_fee_is_deducted_first_and_the_remaining_balance_can_be_spent()
    {
        TestLedger ledger = FeeBench.Open();
        Ed25519Account account = ledger.Funded(50, frost: 1000);

        ledger.Aborts(Reason.EInsufficientBalance, account, new BurnWal(1000));
        ulong fee = ledger.BidOf(ledger.Sign(account, new BurnWal(1))).Fee;
        ledger.Ok(account, new BurnWal(ledger.Balance(account) - fee));

        Assert.Equal(0UL, ledger.Balance(account));
    }

    [Fact]
    public void State_growth_is_priced_separately()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Register(FeeBench.Stranger, root: 1);
        ulong burning = ledger.BidOf(ledger.Sign(ledger.Developer, new BurnWal(1))).Fee;

        for (int i = 0; i < 45; i++)
            ledger.Produce(ledger.Offer(FeeBench.Stranger, ulong.MaxValue, new SetAttribute(blob.Id, $"{i}", new string('x', 100_000))));

        Assert.Equal(burning, ledger.BidOf(ledger.Sign(ledger.Developer, new BurnWal(1))).Fee);
        Assert.True(ledger.BidOf(ledger.Sign(ledger.Developer, new TransferWal(Make.Address(5), 1))).Fee > 10_000 * burning);
    }

    [Fact]
    public void A_snapshot_preserves_the_prices_and_the_renewal_marks()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Store(ledger.Developer, root: 1, epochs: 1);
        ledger.Ok(ledger.Developer, new ExtendBlob(blob.Id, 1));
        ledger.Outbid();

        LedgerMachine restored = Make.Restored(ledger.Machine.Genesis, ledger.Machine.BeginSnapshot());

        Assert.Equal(ledger.Machine.Fees with { RecentUnits = 0 }, restored.Fees);
        Assert.Equal(blob.End, restored.State.Fees.Renewed.Find(blob.Id)!.Until);
    }

    [Fact]
    public void A_genesis_cannot_set_a_fee_parameter()
    {
        Genesis genesis = Make.Genesis().With(GovernedParameter.FeeFloorPrice, 5);

        Assert.Equal(Reason.EInvalidGenesis, Assert.Throws<LedgerException>(() => Make.Machine(genesis)).Reason);
    }

    [Theory]
    [InlineData(1000, 40UL)]
    [InlineData(1050, 60UL)]
    [InlineData(1100, 80UL)]
    [InlineData(2000, 40UL << 10)]
    [InlineData(1_000_000, ulong.MaxValue)]
    public void The_price_doubles_at_fixed_intervals_of_excess_load_beyond_the_allowance(ulong excess, ulong price) =>
        Assert.Equal(price, new Load(TargetPerDay: 1, Allowance: 1000, excess).Price(floor: 40, doubling: 100));

    [Fact]
    public void Excess_load_decays_at_the_same_rate_regardless_of_the_block_interval()
    {
        Load load = new(TargetPerDay: FeeBench.DayMs / 10, Allowance: 0, Excess: 500);

        for (ulong ms = 0; ms < 1000; ms++)
            load = load with { Excess = load.ExcessAfter(ms, ms + 1, used: 0) };

        Assert.Equal(400UL, load.Excess);
    }
}
