using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Fees;

public sealed class RenewalTests
{
    [Fact, Scenario]
    public void A_due_extension_is_included_in_a_full_block_at_the_floor_price() =>
        Gen.Select(Gen.UInt[1, 20], Gen.UInt[1, 30], Gen.Bool).ForAll(
            (life, epochs, namesFee) =>
            {
                TestLedger ledger = FeeBench.Open();
                BlobObject blob = ledger.Store(ledger.Developer, root: 1, life);
                RunUntil(ledger, new Epoch(blob.End.Value - (life + 3) / 4));
                ledger.Outbid();
                SignedTransaction renewal = ledger.SignAll(ledger.Developer, namesFee ? 20 : null, [[new ExtendBlob(blob.Id, epochs)]])[0];

                ProducedBlock produced = ledger.Produce([.. ledger.Filling(), renewal]);

                Assert.Equal(3, produced.Block.Transactions.Length);
                Assert.InRange(produced.Outcomes[^1].Effects!.Cost.Other, 12UL, 13UL);
                Assert.Equal(blob.End.Plus(epochs), ledger.Machine.FindBlobObject(blob.Id)!.End);
            },
            iter: 8);

    [Fact]
    public void A_blob_can_use_the_renewal_lane_only_once_in_the_last_quarter_of_its_lifetime()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Store(ledger.Developer, root: 1, epochs: 12);
        ExtendBlob extension = new(blob.Id, 1);
        RunUntil(ledger, new Epoch(blob.End.Value - 4));
        Assert.Equal(Lane.Paid, LaneOf(ledger, ledger.Developer, extension));
        ledger.NextEpoch();
        Assert.Equal(Lane.Renewal, LaneOf(ledger, ledger.Developer, extension));

        ledger.Ok(ledger.Developer, extension);

        RunUntil(ledger, new Epoch(blob.End.Value - 1));
        Assert.Equal(Lane.Paid, LaneOf(ledger, ledger.Developer, extension));
        ledger.NextEpoch();
        Assert.Equal(Lane.Renewal, LaneOf(ledger, ledger.Developer, extension));
        Assert.Empty(Make.Restored(ledger.Machine.Genesis, ledger.Machine.BeginSnapshot()).State.Fees.Renewed.Sorted());
        ledger.Produce();
        Assert.Empty(ledger.Machine.State.Fees.Renewed.Sorted());
        ledger.CheckReplay();
    }

    [Fact]
    public void A_failing_extension_or_one_with_extra_commands_does_not_count_as_a_renewal()
    {
        TestLedger ledger = FeeBench.Open();
        Ed25519Account owner = ledger.Funded(50, frost: 5000);
        BlobObject blob = ledger.Store(owner, root: 1, epochs: 1);
        BlobObject uncertified = ledger.Register(ledger.Developer, root: 2, epochs: 1);
        ExtendBlob extension = new(blob.Id, 1);

        Assert.Equal(Lane.Paid, LaneOf(ledger, FeeBench.Stranger, extension));
        Assert.Equal(Lane.Paid, LaneOf(ledger, ledger.Developer, new ExtendBlob(uncertified.Id, 1)));
        Assert.Equal(Lane.Paid, LaneOf(ledger, owner, extension, extension));
        Assert.Equal(Lane.Paid, LaneOf(ledger, owner, extension, FeeBench.Junk(10)));
        ledger.Aborts(Reason.EInvalidEpochsAhead, owner, extension with { Epochs = 0 });
        ledger.Aborts(Reason.EInvalidEpochsAhead, owner, extension with { Epochs = 53 });
        ledger.Aborts(Reason.EInsufficientBalance, owner, extension with { Epochs = 50 });
        Assert.Equal(Lane.Renewal, LaneOf(ledger, owner, extension));
    }

    [Fact]
    public void An_extension_that_exceeds_the_capacity_cannot_use_the_renewal_lane()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Store(ledger.Developer, root: 1, epochs: 1);

        ledger.Ok(FeeBench.Stranger, new ReserveSpaceFor(ledger.Machine.TotalCapacity, blob.End, blob.End.Plus(1)));

        Assert.Equal(Lane.Paid, LaneOf(ledger, ledger.Developer, new ExtendBlob(blob.Id, 1)));
    }

    [Fact, Scenario]
    public void Pools_buckets_and_several_blobs_can_be_renewed_in_one_transaction()
    {
        TestLedger ledger = FeeBench.Open();
        Ed25519Account owner = ledger.Developer;
        ExtendPool pool = new(PoolArgument.Pool(ledger.CreatePool(owner, capacity: 1000, epochs: 1).Id), 2);
        TransactionEffects wrapped = ledger.Ok(owner, new CreateBucket(ledger.CreatePool(owner, capacity: 1000, epochs: 1).Id));
        ExtendPool bucket = new(PoolArgument.Bucket(wrapped.Created[0], wrapped.Created[1]), 2);
        Command[] blobs = [.. new ulong[] { 1, 2 }.Select(root => new ExtendBlob(ledger.Store(owner, root, epochs: 1).Id, 2))];
        ledger.Outbid();

        Assert.Equal(Lane.Paid, LaneOf(ledger, FeeBench.Stranger, pool));
        Assert.Equal(Lane.Paid, LaneOf(ledger, FeeBench.Stranger, bucket));
        ledger.Ok(owner, [pool, bucket, .. blobs]);
        ledger.CheckReplay();
    }

    [Fact, Scenario]
    public void A_shared_blob_is_renewed_only_once_and_pays_the_fee_from_its_funds()
    {
        TestLedger ledger = FeeBench.Open();
        ObjectId shared = ledger.Ok(ledger.Developer, new ShareBlob(ledger.Store(ledger.Developer, root: 1, epochs: 1).Id)).Created[0];
        ledger.Ok(ledger.Developer, new FundSharedBlob(shared, 1000));
        Ed25519Account friend = ledger.Funded(50, frost: 1);
        ledger.Outbid();
        ExtendSharedBlob extension = new(shared, 1);

        ProducedBlock produced = ledger.Produce(ledger.Sign(friend, extension), ledger.Sign(ledger.Developer, extension));

        Assert.Equal([null, Reason.EFeeTooLow], produced.Outcomes.Select(static outcome => outcome.RefusalReason));
        Assert.Equal((1UL, TransactionCost.None), (ledger.Balance(friend), produced.Outcomes[0].Effects!.Cost));
        Assert.Equal(1000UL - 100 - 12, ((SharedBlob)ledger.Machine.FindObject(shared)!).Funds);
        ledger.CheckReplay();
    }

    [Fact, Scenario]
    public void Renewals_are_limited_by_a_budget_and_are_not_charged_for_other_copies_of_a_blob()
    {
        TestLedger ledger = FeeBench.Closed();
        List<ObjectId> copies = ledger.StoreAll(Enumerable.Repeat(1UL, 800), epochs: 3);
        ledger.SwitchOnOpenNetwork();
        SignedTransaction[] renewals =
            ledger.SignAll(FeeBench.Stranger, null, copies.Select(id => new Command[] { new ExtendBlob(id, 1) }));
        Bid bid = ledger.BidOf(renewals[0]);

        ProducedBlock produced = ledger.Produce(renewals);

        Assert.Equal((int)(BlockBudget.RenewalUnits / bid.Units) + 1, produced.Block.Transactions.Length);
        Assert.Equal(bid.Fee, produced.Outcomes[0].Effects!.Cost.Other);
        Assert.Equal(
            (ulong)produced.Block.Transactions.Sum(static signed => signed.Length) + BlockBudget.OverheadBytes,
            ledger.Machine.State.Fees.Excess.Value.RenewalBytes);
    }

    [Fact]
    public void An_extension_pays_the_regular_price_when_renewals_exceed_their_allowance()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Store(ledger.Developer, root: 1, epochs: 1);
        SignedTransaction renewal = ledger.Sign(ledger.Developer, new ExtendBlob(blob.Id, 1));
        ledger.Machine.State.Fees.Excess.Value = new Excesses(0, 0, RenewalBytes: ledger.Machine.Fees.Units.TargetPerDay / 4);

        Assert.Equal(Lane.Paid, ledger.BidOf(renewal).Lane);
        Assert.True(ledger.Outcome(renewal).Effects!.Status.IsOk);
    }

    private static Lane LaneOf(TestLedger ledger, Ed25519Account sender, params Command[] commands) =>
        ledger.BidOf(ledger.Sign(sender, commands)).Lane;

    private static void RunUntil(TestLedger ledger, Epoch epoch)
    {
        while (ledger.Machine.Epoch < epoch)
            ledger.NextEpoch();
    }
}
