using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Renewing;

public sealed class AdoptionTests
{
    private static readonly GovernedChange Activation = new GovernedChange.Activate(Feature.AssuredRenewals);

    private readonly TestLedger _ledger = TestLedger.WithFees(hasNewRules: false);

    [Fact]
    public void Renewal_commands_are_refused_until_upgraded_members_activate_the_feature()
    {
        ObjectId shared = _ledger.Share(root: 1, epochs: 9, funds: 100_000);
        RenewSharedBlob renewal = new(shared, _ledger.EndOf(shared));
        ProposeChange early = new(_ledger.NodeId(0), Activation, default);
        Assert.Equal(Reason.EUnknownFeature, _ledger.LeavesOut(Reason.EDutyFailed, _ledger.Sign(_ledger.NodeAccounts[0], early)).Cause);
        _ledger.LeavesOut(Reason.EUnknownCommand, _ledger.Sign(_ledger.Developer, renewal));
        _ledger.LeavesOut(Reason.EUnknownCommand, _ledger.Sign(_ledger.Developer, new RenewBlob(shared, renewal.ExpectedEnd, 1, 100)));

        Adopt();

        _ledger.Ok(_ledger.Developer, renewal);
        Assert.Equal(53, _ledger.EpochsLeft(shared));
    }

    [Fact]
    public void Activating_assured_renewals_counts_burned_blobs_but_not_empty_space_as_live()
    {
        BlobObject burned = _ledger.Store(_ledger.Developer, root: 1, epochs: 4);
        BlobObject deleted = _ledger.Store(_ledger.Developer, root: 2, epochs: 9);
        _ledger.Share(root: 3, epochs: 9);
        _ledger.RegisterPooled(_ledger.Developer, _ledger.CreatePool(_ledger.Developer, 5_000_000, epochs: 9).Id, root: 4);
        _ledger.Ok(_ledger.Developer, new BurnBlob(burned.Id), new ReserveSpace(7_000_000, 20));
        _ledger.Ok(_ledger.Treasury, new DestroyReservation(_ledger.BuyUp(ahead: 6)!.Value));

        Adopt();

        Assert.Equal(4 * burned.Storage.Size, _ledger.Machine.State.Renewals.Space.Value.Bytes);
        _ledger.Ok(_ledger.Developer, new DeleteBlob(deleted.Id));
        _ledger.PassEpochs(2);
        Assert.Equal(2 * burned.Storage.Size, _ledger.Machine.State.Renewals.Space.Value.Bytes);
        _ledger.CheckReplay();
    }

    [Fact]
    public void Replicas_with_different_price_histories_agree_once_assured_renewals_are_active()
    {
        _ledger.VotePrice(900);
        LedgerMachine restored = Make.Restored(_ledger.Machine.Genesis, _ledger.Machine.BeginSnapshot());
        Assert.NotEqual(_ledger.Machine.RecentStoragePrice, restored.RecentStoragePrice);
        _ledger.Blocks.Clear();

        Adopt();

        foreach (Block block in _ledger.Blocks)
            restored.Apply(block);
        Assert.Equal(_ledger.Machine.StateHash(), restored.StateHash());
    }

    [Fact]
    public void Activating_assured_renewals_during_a_price_spike_still_detects_the_spike()
    {
        for (ulong root = 1; root <= 50; root++)
            _ledger.Share(root, epochs: 20);
        _ledger.VotePrice(5000);

        Adopt();

        Assert.Equal((true, 100UL), (_ledger.Machine.IsPriceSpike, _ledger.Machine.RecentStoragePrice));
    }

    private void Adopt()
    {
        _ledger.Ok(_ledger.NodeAccounts[0], _ledger.Statement(_ledger.NodeId(0), "1.2"));
        _ledger.Adopt(Activation);
    }
}
