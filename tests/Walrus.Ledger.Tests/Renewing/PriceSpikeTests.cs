using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Renewing;

public sealed class PriceSpikeTests
{
    private const ulong Funds = 1_000_000;

    private readonly TestLedger _ledger = TestLedger.WithFees();

    [Theory]
    [InlineData(1u, 4ul)]
    [InlineData(2u, 3ul)]
    [InlineData(10u, 3ul)]
    [InlineData(14u, 0ul)]
    public void A_short_price_spike_can_drain_only_a_few_epochs_of_funds_from_a_shared_blob(uint left, ulong bought)
    {
        ObjectId shared = _ledger.Share(root: 1, left, Funds);
        _ledger.VotePrice(5000);

        // The spike begins and ends in the middle of an epoch, so it touches four epochs.
        for (int epoch = 0; epoch < 4; epoch++)
        {
            _ledger.Aborts(Reason.EPriceSpike, _ledger.Treasury, new ExtendSharedBlob(shared, 4));
            _ledger.Run(_ledger.Treasury, new ExtendSharedBlob(shared, 1));
            Renew(shared);
            Renew(shared);
            _ledger.PassEpochs(1);
        }

        Assert.Equal(bought, (Funds - _ledger.FundsOf(shared)) / 5000);
        Assert.True(_ledger.EpochsLeft(shared) > 0);
        _ledger.CheckReplay();
    }

    [Fact]
    public void A_lasting_price_increase_limits_renewals_for_only_15_epochs()
    {
        ObjectId shared = _ledger.Share(root: 1, epochs: 2, Funds);
        _ledger.VotePrice(200);
        Assert.False(_ledger.Machine.IsPriceSpike);
        _ledger.VotePrice(201);
        List<long> left = [];
        for (int epoch = 0; epoch < 16; epoch++)
        {
            Renew(shared);
            left.Add(_ledger.EpochsLeft(shared));
            _ledger.PassEpochs(1);
        }

        Assert.Equal([5, 4, 3, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 11, 53], left);
        Assert.Empty(_ledger.Machine.State.Renewals.SpikeMarks.Sorted());
    }

    [Fact]
    public void The_price_spike_limit_does_not_apply_to_funds_that_the_sender_provides()
    {
        ObjectId shared = _ledger.Share(root: 1, epochs: 20, Funds);
        _ledger.VotePrice(5000);

        _ledger.Aborts(Reason.EPriceSpike, _ledger.Treasury, new FundSharedBlob(shared, 49_999), new ExtendSharedBlob(shared, 10));
        _ledger.Ok(_ledger.Treasury, new FundSharedBlob(shared, 50_000), new ExtendSharedBlob(shared, 10));
        _ledger.Ok(_ledger.Treasury, new RenewBlob(shared, _ledger.EndOf(shared), 10, MaxPrice: 5000));

        Assert.Equal((40L, Funds), (_ledger.EpochsLeft(shared), _ledger.FundsOf(shared)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_restored_from_a_snapshot_still_detects_the_spike(bool hasNewRules)
    {
        var ledger = TestLedger.WithFees(hasNewRules);
        ObjectId shared = ledger.Share(root: 1, epochs: 5, Funds);
        ledger.Share(root: 2, epochs: 5);
        ledger.VotePrice(5000);
        ledger.PassEpochs(1);
        ledger.Ok(ledger.Treasury, new ExtendSharedBlob(shared, 3));

        LedgerMachine restored = Make.Restored(ledger.Machine.Genesis, ledger.Machine.BeginSnapshot());

        Assert.Equal((true, 100UL), (restored.IsPriceSpike, restored.RecentStoragePrice));
        Assert.Equal(!hasNewRules, ledger.Run(ledger.Treasury, new ExtendSharedBlob(shared, 1)).Status.IsOk);
        restored.Apply(ledger.Blocks[^1]);
        Assert.Equal(ledger.Machine.StateHash(), restored.StateHash());
    }

    private void Renew(ObjectId shared) => _ledger.Ok(_ledger.Treasury, new RenewSharedBlob(shared, _ledger.EndOf(shared)));
}
