using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Fees;

public sealed class DutyTests
{
    [Fact, Scenario]
    public void Accounts_without_WAL_can_send_duty_transactions_while_an_attacker_raises_fees()
    {
        ChallengeBench bench = Challenged();
        TestLedger ledger = bench.Ledger;
        foreach (Ed25519Account account in ledger.NodeAccounts.Append(ledger.Treasury))
            Empty(ledger, account);
        bench.PauseFor(0);
        ledger.Outbid();
        ObjectId[] members = [.. bench.Committee.Members.Select(static member => member.Node)];
        ulong supply = bench.Machine.Supply;

        Array.ForEach(members, node => bench.Ok(node, bench.Nonce(node, 0)));
        ledger.Ok(ledger.Treasury, bench.Opening(0) with { Preimage = default });
        Array.ForEach(members, node => bench.Ok(node, bench.Answers(node, 0)));
        bench.Ok(members[0], bench.Dispute(members[0], members[1]));
        ledger.Vote(ledger.Propose(0, new GovernedChange.SetParameter(GovernedParameter.ClockOffsetMillis, 5)), true, 0, 1, 2);

        Assert.Equal((supply, 5), (bench.Machine.Supply, bench.Machine.ClockOffsetMs));
        Assert.NotNull(bench.Settle());
        ledger.CheckReplay();
    }

    [Fact]
    public void A_duty_transaction_is_included_even_if_paid_transactions_fill_the_block()
    {
        TestLedger ledger = FeeBench.Open();
        SignedTransaction duty = SyncDone(ledger);

        TransactionOutcome outcome = ledger.Produce([.. ledger.Filling(), duty]).Outcomes[^1];

        Assert.Equal(TransactionCost.None, outcome.Effects!.Cost);
    }

    [Fact]
    public void A_duplicate_duty_transaction_is_omitted_without_a_fee()
    {
        TestLedger ledger = FeeBench.Open();
        ledger.Produce(SyncDone(ledger));

        Assert.Equal(Reason.EDuplicateSyncDone, ledger.LeavesOut(Reason.EDutyFailed, SyncDone(ledger)).Cause);
    }

    [Fact]
    public void Invalid_signatures_from_a_member_are_checked_once_and_omitted_from_the_block()
    {
        ChallengeBench bench = Challenged();
        bench.PauseFor(0);
        TestLedger ledger = bench.Ledger;
        RevealNonce wrong = bench.Nonce(ledger.NodeId(1), 0) with { Node = ledger.NodeId(0) };

        ProducedBlock produced = ledger.Produce(
            ledger.Sign(ledger.NodeAccounts[0], wrong),
            ledger.Sign(ledger.NodeAccounts[0], wrong with { Signature = new byte[96] }),
            ledger.Sign(ledger.NodeAccounts[1], bench.Nonce(ledger.NodeId(1), 0)));

        Assert.Equal(
            [(Reason.EDutyFailed, Reason.EInvalidNonce), (Reason.EBlockFull, null), (null, null)],
            produced.Outcomes.Select(static outcome => (outcome.RefusalReason, outcome.Cause)));
        ledger.CheckReplay();
    }

    [Fact]
    public void Ending_the_vote_uses_the_duty_lane_only_when_it_is_due()
    {
        TestLedger ledger = FeeBench.Open();
        ledger.Sync();
        SignedTransaction step = ledger.Sign(Make.Account(50), new VotingEnd());
        Assert.Equal((Lane.Paid, null), (ledger.BidOf(step).Lane, ledger.Machine.FindRefusal(step.Transaction)));
        ledger.LeavesOut(Reason.EDutyFailed, step);

        ledger.NowMs += FeeBench.DayMs / 2;
        ledger.Produce();

        Assert.Equal((Lane.Duty, null), (ledger.BidOf(step).Lane, ledger.Machine.FindRefusal(step.Transaction)));
        ProducedBlock produced = ledger.Produce(step, ledger.Sign(ledger.Treasury, new VotingEnd()));
        Assert.Equal([null, Reason.EDutyFailed], produced.Outcomes.Select(static outcome => outcome.RefusalReason));
    }

    [Fact]
    public void Forcing_a_sync_is_free_only_when_it_ends_the_sync()
    {
        TestLedger ledger = FeeBench.Open();
        ledger.NowMs += FeeBench.DayMs;
        Assert.NotEqual(0UL, ledger.Ok(ledger.Treasury, new ForceSyncDone()).Cost.Other);

        ledger.Produce(SyncDone(ledger, 0), SyncDone(ledger, 1));

        Assert.Equal(0UL, ledger.Ok(ledger.Treasury, new ForceSyncDone()).Cost.Other);
    }

    [Fact]
    public void Repeatable_or_unauthorized_transactions_cannot_use_the_duty_lane()
    {
        ChallengeBench bench = Challenged();
        (TestLedger ledger, ObjectId node) = (bench.Ledger, bench.Ledger.NodeId(0));
        EpochSyncDone done = new(node, ledger.Machine.Epoch);
        bench.PauseFor(0);
        bench.MoveTo(bench.Schedule.OpenUntilMs(0));
        bench.Ok(node, bench.Dispute(node));

        SignedTransaction[] paying =
        [
            ledger.Sign(FeeBench.Stranger, done),
            ledger.Sign(FeeBench.Stranger, new VoteOnChange(node, Make.Id(1), true)),
            ledger.Sign(ledger.NodeAccounts[0], done, FeeBench.Junk(10)),
            ledger.Sign(ledger.NodeAccounts[0], new SetNodeVotes(node, new(1, 1, 1, 1))),
            ledger.Sign(ledger.NodeAccounts[0], bench.Dispute(node)),
        ];

        Assert.All(paying, signed => Assert.True(ledger.BidOf(signed) is { Lane: Lane.Paid, Fee: > 0 }));
    }

    [Fact]
    public void Duty_transactions_are_limited_by_a_separate_budget()
    {
        TestLedger ledger = new(Make.Genesis(nodes: 40, shards: 40) with { Parameters = [FeeBench.ByCommittee] });
        ledger.SwitchOnOpenNetwork();
        GovernedChange change = new GovernedChange.SetParameter(GovernedParameter.OldShardEpochs, 2);
        SignedTransaction[] proposals = [.. ledger.NodeAccounts.SelectMany((account, i) =>
            ledger.SignAll(account, null, Enumerable.Repeat<Command[]>([new ProposeChange(ledger.NodeId(i), change, default)], 8)))];
        ulong units = ledger.BidOf(proposals[0]).Units;

        ProducedBlock produced = ledger.Produce(proposals);

        Assert.Equal((int)(BlockBudget.DutyUnits / units) + 1, produced.Block.Transactions.Length);
    }

    [Fact]
    public void Duty_transactions_are_identified_even_when_fees_are_disabled()
    {
        TestLedger ledger = new();

        Assert.True(ledger.BidOf(SyncDone(ledger)) is { Lane: Lane.Duty, Fee: 0 });
        Assert.True(ledger.BidOf(ledger.Sign(ledger.Developer, new BurnWal(1))) is { Lane: Lane.Paid, Fee: 0, IsUnderpriced: false });
    }

    private static SignedTransaction SyncDone(TestLedger ledger, int node = 0) =>
        ledger.Sign(ledger.NodeAccounts[node], new EpochSyncDone(ledger.NodeId(node), ledger.Machine.Epoch));

    private static ChallengeBench Challenged()
    {
        ChallengeBench bench = new(parameters: FeeBench.ByCommittee);
        bench.Ledger.FundStranger();
        bench.Ledger.SwitchOnOpenNetwork();
        bench.Store(blobs: 3);
        return bench;
    }

    private static void Empty(TestLedger ledger, Ed25519Account account)
    {
        ulong fee = ledger.BidOf(ledger.Sign(account, new BurnWal(1))).Fee;
        ledger.Ok(account, new BurnWal(ledger.Balance(account) - fee));
        Assert.Equal(0UL, ledger.Balance(account));
    }
}
