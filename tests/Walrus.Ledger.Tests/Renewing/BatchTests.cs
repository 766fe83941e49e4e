using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Renewing;

public sealed class BatchTests
{
    private const ulong Funds = 100_000;

    private readonly TestLedger _ledger = TestLedger.WithFees();

    [Fact]
    public void A_batch_cannot_be_outbid_and_skips_blobs_that_are_already_renewed()
    {
        Ed25519Account sender = _ledger.Funded(50, frost: 1);
        RenewSharedBlob[] batch = [Due(1), Due(2), Due(3), Due(4)];
        _ledger.Flood();

        _ledger.Ok(_ledger.Developer, batch[..3]);
        _ledger.Ok(sender, batch);
        _ledger.LeavesOut(Reason.EInsufficientBalance, _ledger.Sign(sender, batch));

        Assert.All(batch, renewal => Assert.Equal(53, _ledger.EpochsLeft(renewal.SharedBlob)));
        Assert.All(batch, renewal => Assert.Equal(Funds - 39 * 100 - TestLedger.RenewalFee, _ledger.FundsOf(renewal.SharedBlob)));
        Assert.Equal(1UL, _ledger.Balance(sender));
        _ledger.CheckReplay();
    }

    [Fact]
    public void A_renewal_batch_with_too_many_extra_commands_pays_the_regular_fee()
    {
        RenewSharedBlob renewal = Due(1);
        Assert.Equal(Lane.Paid, LaneOf(renewal, FeeBench.Junk(10)));
        Assert.Equal(Lane.Paid, LaneOf(renewal, ByTwo(renewal.SharedBlob) with { ExpectedEnd = renewal.ExpectedEnd.Plus(39) }));
        IEnumerable<Command> padding = Enumerable.Range(1, 4).Select(static number => new RenewSharedBlob(Make.Id((ulong)number), default));

        TransactionEffects effects = _ledger.Ok(_ledger.Developer, padding.Append(renewal));

        Assert.NotEqual(0UL, effects.Cost.Other);
        Assert.Equal(Funds - 39 * 100, _ledger.FundsOf(renewal.SharedBlob));
    }

    [Fact]
    public void A_sender_can_use_the_renewal_lane_once_per_epoch_for_each_blob()
    {
        ObjectId shared = _ledger.Share(root: 1, epochs: 30, Funds), own = _ledger.Store(_ledger.Developer, root: 2, epochs: 30).Id;
        Command[] batch = [ByTwo(shared), ByTwo(own)];
        _ledger.Flood();

        Assert.Equal(new TransactionCost(400, 0, 2 * TestLedger.RenewalFee), _ledger.Ok(_ledger.Developer, batch).Cost);

        Assert.Equal(Lane.Paid, LaneOf(ByTwo(own)));
        _ledger.PassEpochs(1);
        Assert.Equal(Lane.Renewal, LaneOf(ByTwo(own)));
        Assert.Empty(_ledger.Ok(_ledger.Developer, batch).Events);
        Assert.Equal((31L, 31L, Funds), (_ledger.EpochsLeft(shared), _ledger.EpochsLeft(own), _ledger.FundsOf(shared)));
        _ledger.CheckReplay();
    }

    [Fact]
    public void Impossible_renewals_are_skipped_and_cannot_use_the_renewal_lane()
    {
        ObjectId ended = _ledger.Share(root: 1, epochs: 1, Funds);
        _ledger.PassEpochs(1);
        ObjectId early = _ledger.Share(root: 2, epochs: 15, Funds), poor = _ledger.Share(root: 3, epochs: 5, funds: 99);
        Command[] skipped =
        [
            .. new[] { ended, early, poor }.Select(id => new RenewSharedBlob(id, _ledger.EndOf(id))),
            new RenewSharedBlob(Make.Id(7), default),
            Due(4) with { ExpectedEnd = default },
            ByTwo(ended),
            ByTwo(_ledger.Store(_ledger.Treasury, root: 5, epochs: 5).Id),
            ByTwo(_ledger.Register(_ledger.Developer, root: 6).Id),
            ByTwo(poor) with { MaxPrice = 99 },
            ByTwo(poor) with { Epochs = 0 },
            ByTwo(poor) with { Epochs = 49 },
            ByTwo(poor) with { Epochs = uint.MaxValue },
        ];

        Assert.All(skipped, command => Assert.Equal(Lane.Paid, LaneOf(command)));
        Assert.Empty(_ledger.Ok(_ledger.Developer, skipped).Events);
        Assert.Empty(_ledger.Ok(_ledger.Funded(50, frost: 150), ByTwo(poor)).Events);
    }

    [Fact]
    public void A_one_epoch_extension_by_another_account_does_not_prevent_a_renewal()
    {
        ObjectId shared = _ledger.Share(root: 1, epochs: 1, Funds);
        _ledger.Ok(_ledger.Treasury, new ExtendSharedBlob(shared, 1));
        Assert.Equal(Lane.Renewal, LaneOf(new RenewSharedBlob(shared, _ledger.EndOf(shared))));
    }

    [Fact]
    public void Only_a_permanent_copy_qualifies_for_automatic_renewal()
    {
        BlobObject blob = _ledger.Machine.FindBlobObject(_ledger.Share(root: 1, epochs: 5, Funds, deletable: true))!;
        Assert.Null(_ledger.Machine.FindHolding(blob.BlobId, owner: null).Kept);

        ObjectId permanent = _ledger.Share(root: 1, epochs: 5, funds: 1);
        Assert.Equal(permanent, _ledger.Machine.FindHolding(blob.BlobId, owner: null).Kept?.Id);
    }

    private RenewSharedBlob Due(ulong root) => new(_ledger.Share(root, epochs: 14, Funds), _ledger.Machine.Epoch.Plus(14));

    private RenewBlob ByTwo(ObjectId blob) => new(blob, _ledger.EndOf(blob), Epochs: 2, MaxPrice: 100);

    private Lane LaneOf(params Command[] commands) => _ledger.BidOf(_ledger.Sign(_ledger.Developer, commands)).Lane;
}
