using Microsoft.Extensions.Time.Testing;
using Walrus.Ledger.Fees;
using Walrus.Runtime.Accounts;

namespace Walrus.Network.Tests.Runtime.Accounts;

public sealed class FeeBudgetTests
{
    private const ulong Wal = SpendingDependencies.Wal, Ceiling = 10 * Wal, FloorFee = 80;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(10);

    private readonly FakeTimeProvider _time = new();
    private readonly FeeBudget _budget;

    public FeeBudgetTests() => _budget = new FeeBudget(SpendingDependencies.DefaultFeeWalPerDay * Wal, _time);

    [Fact]
    public void Daily_budget_is_spread_over_every_hour_of_a_day_with_high_fees()
    {
        int[] paid = new int[24];
        for (int second = 0; second < 86_400; second++, _time.Advance(TimeSpan.FromSeconds(1)))
            paid[second / 3600] += TryPay(Wal / 10) ? 1 : 0;
        Assert.InRange(paid.Sum(), 900, 1000);
        Assert.InRange(paid.Min(), 30, 32);
    }

    [Fact]
    public void Default_budget_covers_ten_minutes_of_uploads_at_a_tenth_of_a_WAL_each()
    {
        Assert.InRange(_budget.TryOffer(Quote(FloorFee), MaxDelay)!.MaxFee, Wal / 2, Wal);
        for (int store = 0; store < 150; store++, _time.Advance(TimeSpan.FromSeconds(4)))
            Assert.True(TryPay(Wal / 10));
    }

    [Fact]
    public void Unsettled_offers_stay_within_the_budget_and_leave_a_reserve_for_certificates()
    {
        FeeOffer[] open = [.. Enumerable.Range(0, 100).Select(_ => _budget.TryOffer(Quote(Wal), MaxDelay)).OfType<FeeOffer>()];
        Assert.Equal(9, open.Length);
        Assert.NotNull(_budget.TryOffer(Quote(Wal) with { Priority = FeePriority.Certificate }, MaxDelay));
        Assert.Null(_budget.TryOffer(Quote(Wal) with { Priority = FeePriority.Certificate }, MaxDelay));

        Array.ForEach(open, offer => _budget.Settle(offer, fee: 0));
        Assert.Equal(23ul, _budget.Available / Wal);
    }

    [Fact]
    public void Offer_limit_is_100_times_the_floor_fee_without_a_budget_and_the_ceiling_with_a_budget()
    {
        FeeBudget none = new(frostPerDay: 0, _time);
        Assert.Equal(100 * FloorFee, none.TryOffer(Quote(50 * FloorFee), MaxDelay)!.MaxFee);
        Assert.Null(none.TryOffer(Quote(50 * FloorFee + 1), MaxDelay));
        Assert.Equal(Ceiling, _budget.TryOffer(Quote(Ceiling), MaxDelay)!.MaxFee);
        Assert.Null(_budget.TryOffer(Quote(Ceiling + 1), MaxDelay));
        Assert.Null(_budget.TryOffer(Quote(ulong.MaxValue), MaxDelay));
    }

    [Fact, Scenario]
    public void Continuous_uploads_do_not_starve_a_more_expensive_renewal()
    {
        FeeQuote renewal = Quote(Wal) with { Priority = FeePriority.Renewal };
        for (int second = 1; second <= 86_400; second++, _time.Advance(TimeSpan.FromSeconds(1)))
        {
            TryPay(Wal / 10);
            TryPay(Quote(Wal / 10) with { Priority = FeePriority.Certificate });
            if (second % 1800 == 0)
                Assert.True(TryPay(renewal));
        }
    }

    [Fact]
    public void Cheap_registration_is_rejected_if_its_certificate_is_unaffordable()
    {
        FeeQuote registration = Quote(FloorFee) with { Next = Quote(200 * FloorFee) };
        Assert.Null(new FeeBudget(frostPerDay: 0, _time).TryOffer(registration, MaxDelay));
        Assert.NotNull(_budget.TryOffer(registration, MaxDelay));
    }

    /// <summary>Simulates the ledger's pricing rule with its default target, and a client that tries to store 16 blobs a second.</summary>
    [Fact]
    public void Bulk_upload_is_throttled_to_the_target_rate_so_that_fees_stay_low()
    {
        const ulong Target = 256_000_000, Floor = 40_000, Units = 500, Bytes = 1400;
        Load state = new(Target, Allowance: Target / 64, Excess: 0);
        ulong total = 0;
        for (int store = 0; store < 8448; store++)
        {
            ulong price = state.Price(Floor, Target / 1024), before = NowMs();
            FeeStatus fees = new(IsCharged: true, Floor, price, Floor, Ceiling, Units: default, state, Budget: 0, RecentUnits: 0);
            Bid bid = new(Lane.Paid, Units, Ceiling, Tariff.Frost(Units * Floor + (UInt128)Bytes * price)) { StateBytes = Bytes };
            FeeOffer? offer = _budget.TryOffer(FeeQuotes.Of(fees, bid), MaxDelay);
            Assert.NotNull(offer);
            _time.Advance(offer.Delay + TimeSpan.FromSeconds(1.0 / 16));
            _budget.Settle(offer, bid.Fee);
            total += bid.Fee;
            state = state with { Excess = state.ExcessAfter(before, NowMs(), Bytes) };
        }

        Assert.InRange(total, Wal / 200, Wal / 100);
        Assert.InRange((_time.GetUtcNow() - _time.Start).TotalMinutes, 35, 39);

        ulong NowMs() => (ulong)_time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    private static FeeQuote Quote(ulong fee) => new(fee, FloorFee, Ceiling);

    private bool TryPay(ulong fee) => TryPay(Quote(fee));

    private bool TryPay(FeeQuote quote)
    {
        if (_budget.TryOffer(quote, MaxDelay) is not { } offer)
            return false;
        _budget.Settle(offer, quote.Fee);
        return true;
    }
}
