using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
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

public sealed class BudgetTests
{
    [Fact]
    public void Blocks_cannot_include_a_transaction_that_exceeds_the_block_budget()
    {
        TestLedger ledger = FeeBench.Open();
        SignedTransaction[] candidates = [.. ledger.Filling(), ledger.Sign(ledger.Developer)];

        ProducedBlock produced = ledger.Machine.Prepare(candidates, ledger.NowMs).Produced;

        Assert.Equal([null, null, Reason.EBlockFull], produced.Outcomes.Select(static outcome => outcome.RefusalReason));
        AssertRejected(ledger, Reason.EBlockFull, candidates);
    }

    [Fact, Scenario]
    public void A_replica_rejects_a_block_with_an_underpriced_transaction_or_a_failing_duty()
    {
        TestLedger ledger = FeeBench.Open();
        ledger.Outbid();

        AssertRejected(ledger, Reason.EFeeTooLow, ledger.Sign(ledger.Developer));
        AssertRejected(ledger, Reason.EDutyFailed, ledger.Sign(ledger.NodeAccounts[0], new EpochSyncDone(ledger.NodeId(0), new Epoch(99))));
    }

    [Fact]
    public void Invalid_proofs_of_possession_pay_fees_and_count_against_the_block_budget()
    {
        TestLedger ledger = FeeBench.Open();
        RegisterNode wrong = new(Make.Profile("new"), Make.Key(9), new byte[96], 0, new(1, 1, 1, 1));
        ulong balance = ledger.Balance(FeeBench.Stranger);

        ProducedBlock produced = ledger.Produce(ledger.SignAll(FeeBench.Stranger, null, Enumerable.Repeat<Command[]>([wrong], 200)));

        Assert.InRange(produced.Block.Transactions.Length, 50, 83);
        Assert.Equal(Reason.EInvalidProofOfPossession, produced.Outcomes[0].Effects!.Status.AbortReason);
        Assert.True(ledger.Balance(FeeBench.Stranger) < balance);
    }

    [Fact]
    public void Certificates_of_an_underpriced_transaction_are_not_checked_in_advance()
    {
        TestLedger ledger = FeeBench.Open();
        SignedTransaction signed = ledger.Sign(ledger.Developer, ledger.Certification(ledger.Register(ledger.Developer, root: 1)));
        Assert.Single(ledger.Machine.CertificatesToCheck(signed));

        ledger.Outbid();

        Assert.Empty(ledger.Machine.CertificatesToCheck(signed));
    }

    [Fact, Scenario]
    public void A_block_adds_a_bounded_amount_of_state()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Register(ledger.Developer, root: 1);
        Command[] half = [new ReplaceAttributes(blob.Id, Attributes(4000))];

        ProducedBlock produced = ledger.Produce(ledger.SignAll(ledger.Developer, null, [half, half]));

        Assert.Equal([null, Reason.EBlockFull], produced.Outcomes.Select(static outcome => outcome.RefusalReason));
        ledger.LeavesOut(Reason.ETransactionTooLarge, ledger.Sign(ledger.Developer, half[0], half[0]));
    }

    [Fact]
    public void Changing_one_attribute_is_charged_for_copying_the_others()
    {
        TestLedger ledger = FeeBench.Open();
        BlobObject blob = ledger.Register(ledger.Developer, root: 1);
        SetAttribute set = new(blob.Id, "key", "value");
        ulong alone = ledger.BidOf(ledger.Sign(ledger.Developer, set)).Units;

        ledger.Ok(ledger.Developer, new ReplaceAttributes(blob.Id, Attributes(3200)));

        Assert.Equal(alone + 100, ledger.BidOf(ledger.Sign(ledger.Developer, set)).Units);
    }

    [Fact]
    public void Extending_a_pool_is_charged_for_each_of_its_blobs()
    {
        TestLedger ledger = FeeBench.Open();
        StoragePool pool = ledger.CreatePool(ledger.Developer, capacity: 10_000_000, epochs: 10);
        ExtendPool extension = new(PoolArgument.Pool(pool.Id), 1);
        ulong empty = ledger.BidOf(ledger.Sign(ledger.Developer, extension)).Units;

        for (ulong root = 0; root < 10; root++)
            ledger.RegisterPooled(ledger.Developer, pool.Id, root);

        Assert.Equal(empty + 80, ledger.BidOf(ledger.Sign(ledger.Developer, extension)).Units);
    }

    [Fact]
    public void The_first_change_to_a_blob_in_a_block_is_charged_for_all_copies_of_the_blob()
    {
        (TestLedger ledger, List<ObjectId> copies) = WithCopies();
        SignedTransaction[] deletions = ledger.SignAll(FeeBench.Stranger, null, [[new DeleteBlob(copies[0])], [new DeleteBlob(copies[1])]]);
        (ulong fee, ulong units) = (ledger.BidOf(deletions[0]).Fee, ledger.BidOf(deletions[0]).Units);
        ulong excess = ledger.Machine.Fees.Units.Excess;

        ProducedBlock produced = ledger.Produce(deletions);

        Assert.Equal([fee + 4, fee], produced.Outcomes.Select(static outcome => outcome.Effects!.Cost.Other));
        Assert.Equal(excess + 2 * units + 100 + BlockBudget.OverheadBytes, ledger.Machine.Fees.Units.Excess);
        ledger.CheckReplay();
    }

    [Fact]
    public void A_transaction_aborts_if_its_maximum_fee_does_not_cover_the_copies()
    {
        (TestLedger ledger, List<ObjectId> copies) = WithCopies();
        ulong fee = ledger.BidOf(ledger.Offer(FeeBench.Stranger, 0, new DeleteBlob(copies[0]))).Fee;

        TransactionEffects effects = ledger.Outcome(ledger.Offer(FeeBench.Stranger, fee, new DeleteBlob(copies[0]))).Effects!;

        Assert.Equal((Reason.EFeeTooLow, fee), (effects.Status.AbortReason, effects.Cost.Other));
        Assert.NotNull(ledger.Machine.FindBlobObject(copies[0]));
    }

    [Fact]
    public void The_node_name_index_is_correct_after_renames_and_a_restore()
    {
        TestLedger ledger = new();
        ledger.Ok(ledger.NodeAccounts[0], new ChangeNodeProfile(ledger.NodeId(0), Make.Profile("moved")));
        ledger.Ok(ledger.NodeAccounts[1], new ChangeNodeProfile(ledger.NodeId(1), Make.Profile("node-0")));
        ledger.Aborts(Reason.ENameTaken, ledger.NodeAccounts[1], new ChangeNodeProfile(ledger.NodeId(1), Make.Profile("moved")));

        LedgerMachine restored = Make.Restored(ledger.Machine.Genesis, ledger.Machine.BeginSnapshot());

        Assert.Equal(ledger.NodeId(0), restored.State.Names.Find("moved"));
        Assert.Null(restored.State.Names.Find("node-1"));
    }

    private static (TestLedger, List<ObjectId>) WithCopies()
    {
        TestLedger ledger = FeeBench.Closed();
        List<ObjectId> copies = ledger.StoreAll(Enumerable.Repeat(1UL, 801), epochs: 20);
        ledger.SwitchOnOpenNetwork();
        return (ledger, copies);
    }

    private static BlobAttributes Attributes(int count) =>
        BlobAttributes.From(Enumerable.Range(0, count).Select(static i => KeyValuePair.Create($"{i}", string.Empty)));

    private static void AssertRejected(TestLedger ledger, string reason, params SignedTransaction[] transactions)
    {
        Block block = new(ledger.Machine.Prepare(transactions, ledger.NowMs).Produced.Block.Header, [.. transactions]);

        LedgerDivergedException rejection = Assert.Throws<LedgerDivergedException>(() => ledger.Machine.Apply(block));

        Assert.Contains(reason, rejection.Message, StringComparison.Ordinal);
    }
}
