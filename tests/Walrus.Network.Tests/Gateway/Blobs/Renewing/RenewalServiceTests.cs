using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Collections;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Gateway.Blobs.Renewing;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Gateway.Blobs.Renewing;

public sealed class RenewalServiceTests
{
    private const ulong FiveYears = 1826 * 100;

    [Theory, Scenario]
    [InlineData(true, 3, 3)]
    [InlineData(false, 130, RenewalPipeline.Depth)]
    public void Kept_blobs_are_renewed_concurrently_during_a_transaction_flood(bool hasNewRules, int transactions, int atOnce)
    {
        Bench bench = new(hasNewRules);
        bench.Ledger.Share(root: 0, epochs: 53, FiveYears);
        bench.RenewKept();
        ObjectId[] due = [.. Enumerable.Range(1, 130).Select(root => bench.Ledger.Share((ulong)root, epochs: 1, FiveYears))];
        bench.Ledger.Flood();

        Assert.Null(bench.RenewKept());

        Assert.All(due, id => Assert.Equal(53, bench.Ledger.EpochsLeft(id)));
        Assert.Equal((1 + transactions, atOnce), (bench.Orderer.Submitted, bench.Orderer.MostAtOnce));
        Assert.Equal(new RenewalBacklog("kept blobs", 0, null, KeepsUp: true, WaitsForPrice: false, null), bench.Backlog);
    }

    [Theory]
    [InlineData(true, 13)]
    [InlineData(false, 53)]
    public void During_a_price_spike_renewal_waits_until_ten_epochs_are_left(bool hasNewRules, int renewedTo)
    {
        Bench bench = new(hasNewRules);
        ObjectId kept = bench.Ledger.Share(root: 1, epochs: 53, 2 * FiveYears);
        bench.Ledger.PassEpochs(39);
        bench.Ledger.VotePrice(5000);
        for (int left = 14; left > 10; left--)
        {
            Assert.Null(bench.RenewKept());
            Assert.Equal(2 * FiveYears, bench.Ledger.FundsOf(kept));
            Assert.Equal(new RenewalBacklog("kept blobs", 1, new Epoch(56), KeepsUp: true, WaitsForPrice: true, null), bench.Backlog);
            bench.Ledger.PassEpochs(1);
        }

        bench.RenewKept();
        Assert.Equal(renewedTo, bench.Ledger.EpochsLeft(kept));
    }

    [Fact]
    public void Under_the_old_rules_renewal_stops_at_a_sold_out_epoch_and_reports_it()
    {
        Bench bench = new(hasNewRules: false);
        ObjectId own = bench.Store(root: 1, epochs: 5);
        bench.Ledger.BuyUp(ahead: 20);

        Assert.Equal(new RenewalResult(1, 0, null), bench.Renew(bench.Payer, own));
        Assert.Equal(20, bench.Ledger.EpochsLeft(own));
        Assert.Matches("^Epoch 23 is sold out.*walrus node adopt-rules", bench.Renew(bench.Payer, own).Failure);
        Assert.False(bench.Backlog.KeepsUp);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_low_balance_is_split_evenly_and_the_remainder_goes_to_the_most_urgent_blob(bool hasNewRules)
    {
        Bench bench = new(hasNewRules);
        ObjectId later = bench.Ledger.Share(root: 1, epochs: 9), earlier = bench.Ledger.Share(root: 2, epochs: 3);
        using Ed25519Account poor = Make.Account(50);
        bench.Ledger.Ok(bench.Ledger.Developer, new TransferWal(poor.Address, 1190));
        RenewalPayer payer = new("the poor", poor);

        Assert.Equal(2, bench.Renew(payer, later, earlier).Renewed);
        RenewalResult second = bench.Renew(payer, later, earlier);

        Assert.Equal((9L + 5, 3L + 6), (bench.Ledger.EpochsLeft(later), bench.Ledger.EpochsLeft(earlier)));
        Assert.Contains($"walrus send-wal --to {poor.Address}", second.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Under_the_old_rules_a_transaction_flood_postpones_only_renewals_that_are_not_urgent()
    {
        Bench bench = new(hasNewRules: false);
        ObjectId early = bench.Store(root: 1, epochs: 26), urgent = bench.Store(root: 2, epochs: 1);
        bench.Ledger.Flood();

        Assert.True(bench.Renew(bench.Payer, early, urgent) is { Renewed: 1, Waiting: 1, Failure: null });
        Assert.Contains("EFeeTooLow", bench.Renew(bench.Payer with { CannotWait = true }, early).Failure, StringComparison.Ordinal);
    }

    [Fact, Scenario]
    public void A_low_balance_is_split_across_pages()
    {
        Bench bench = new(hasNewRules: true);
        List<ObjectId> due = bench.ShareMany(RenewalService.PageSize + 100, funds: 0);
        using Ed25519Account poor = Make.Account(50);
        bench.Ledger.Ok(bench.Ledger.Developer, new TransferWal(poor.Address, (ulong)due.Count * 2050));

        bench.Renew(new RenewalPayer("the poor", poor), [.. due]);

        Assert.All(due, id => Assert.Equal(2 + 20, bench.Ledger.EpochsLeft(id)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Overlapping_renewal_plans_of_one_account_do_not_pay_twice(bool hasNewRules)
    {
        Bench bench = new(hasNewRules);
        Epoch until = bench.Ledger.Machine.Epoch.Plus(20);
        DueBlob[] due = [new(bench.Ledger.Share(root: 1, epochs: 5), until), new(bench.Ledger.Share(root: 2, epochs: 6), until)];

        bench.Orderer.Run(() => Task.WhenAll(
            bench.Service.RenewAsync(bench.Payer, due, default),
            new RenewalService(bench.Orderer).RenewAsync(bench.Payer, due[1..], default)));

        Assert.All(due, blob => Assert.Equal(until, bench.Ledger.EndOf(blob.Id)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_gateway_pays_the_fee_while_the_renewal_lane_is_full(bool hasNewRules)
    {
        Bench bench = new(hasNewRules);
        ObjectId kept = bench.Ledger.Share(root: 1, epochs: 1, FiveYears);
        bench.Ledger.FillRenewalLane();

        Assert.Null(bench.RenewKept());
        Assert.Equal((53L, FiveYears - 5200), (bench.Ledger.EpochsLeft(kept), bench.Ledger.FundsOf(kept)));
    }

    [Fact]
    public void A_payer_that_cannot_wait_renews_at_any_price()
    {
        Bench bench = new(hasNewRules: true);
        ObjectId own = bench.Store(root: 1, epochs: 26);
        bench.Ledger.VotePrice(5000);

        Assert.Equal(1, bench.Renew(bench.Payer, own).Waiting);
        bench.Renew(bench.Payer with { CannotWait = true }, own);
        Assert.Equal(53, bench.Ledger.EpochsLeft(own));
    }

    [Fact, Scenario]
    public void A_page_of_unfunded_blobs_does_not_fail_or_block_later_renewals()
    {
        Bench bench = new(hasNewRules: true);
        bench.ShareMany(RenewalService.PageSize, funds: 1);
        ObjectId funded = bench.Ledger.Share(root: 0, epochs: 3, FiveYears);

        Assert.Null(bench.RenewKept());
        Assert.Equal((53L, 0L), (bench.Ledger.EpochsLeft(funded), bench.Backlog.Due));
    }

    [Theory]
    [InlineData(2u, true)]
    [InlineData(1u, false)]
    public void Renewals_are_reported_as_behind_unless_the_earliest_end_epoch_advances(uint progressInTwoEpochs, bool keepsUp)
    {
        Bench bench = new(hasNewRules: true);
        for (uint epoch = 0; epoch < 5; epoch++)
        {
            bench.Ledger.PassEpochs(1);
            bench.Service.ReportBacklog("S3", due: 1000, new Epoch(20 + epoch * progressInTwoEpochs / 2));
        }

        Assert.Equal(keepsUp, bench.Backlog.KeepsUp);
    }

    private sealed class Bench
    {
        private readonly KeptBlobRenewer _renewer;

        public Bench(bool hasNewRules)
        {
            Ledger = TestLedger.WithFees(hasNewRules);
            Orderer = new SimulatedLedger(Ledger, new Random(1));
            Service = new RenewalService(Orderer);
            _renewer = Orderer.CreateRenewer(Service, Ledger.Developer);
        }

        public TestLedger Ledger { get; }

        public SimulatedLedger Orderer { get; }

        public RenewalService Service { get; }

        public RenewalPayer Payer => new("S3", Ledger.Developer);

        public RenewalBacklog Backlog => Assert.Single(Service.Backlogs);

        public ObjectId Store(ulong root, uint epochs) =>
            Ledger.Certify(Ledger.Developer, Ledger.Register(Ledger.Developer, root, deletable: true, epochs)).Id;

        public List<ObjectId> ShareMany(int count, ulong funds)
        {
            List<ObjectId> shared = [];
            while (shared.Count < count)
            {
                // Spread the transactions over time, so that fees stay at the minimum.
                Ledger.NowMs += 10_000;
                shared.Add(Ledger.Share((ulong)shared.Count + 1, epochs: 2, funds));
            }

            return shared;
        }

        public string? RenewKept() => Orderer.Run(() => _renewer.StepAsync(default)).Failure;

        public RenewalResult Renew(RenewalPayer payer, params ObjectId[] blobs) =>
            Orderer.Run(() => Service.RenewAsync(payer, [.. blobs.Select(static id => new DueBlob(id, new Epoch(1000)))], default));
    }
}
