using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Governance;

public sealed class CommitteeOrderingTests
{
    private static readonly GenesisParameter ByCommittee = new(GovernedParameter.CommitteeOrdering, 1);

    [Fact]
    public void Committee_ordering_starts_at_an_epoch_change_and_cannot_be_turned_off()
    {
        TestLedger ledger = new();
        ledger.Vote(ledger.Propose(0, Set(GovernedParameter.CommitteeOrdering, 1)), true, 0, 1, 2);
        ledger.NextEpoch();
        Assert.False(ledger.Machine.OrdersByCommittee);
        ledger.NextEpoch();
        Assert.True(ledger.Machine.OrdersByCommittee);
        AssertRefused(ledger, Set(GovernedParameter.CommitteeOrdering, 0));
    }

    [Fact]
    public void The_clock_offset_changes_as_soon_as_a_quorum_has_voted()
    {
        TestLedger ledger = new ChallengeBench(parameters: ByCommittee).Ledger;
        ObjectId[] proposals = [.. new ulong[] { 4000, 5000, 6000 }.Select(offset => ledger.Propose(0, Offset(offset)))];
        ledger.Vote(proposals[1], true, 0, 1);
        Assert.Equal(0, ledger.Machine.ClockOffsetMs);

        ledger.Vote(proposals[1], true, 2);

        Assert.Equal(5000, ledger.Machine.ClockOffsetMs);
        Assert.Equal(proposals[2], Assert.Single(ledger.Machine.Proposals()).Id);
        AssertRefused(ledger, Offset(5000));
        Assert.Empty(LedgerInvariants.Check(ledger.Machine));
    }

    [Fact]
    public void A_clock_proposal_is_rejected_on_a_network_with_a_single_orderer() => AssertRefused(new TestLedger(), Offset(5000));

    [Fact]
    public void Committee_ordering_opens_challenges_without_a_preimage_and_extends_the_deadline()
    {
        (ChallengeBench single, ChallengeBench committee) = (Reveal(new ChallengeBench()), Reveal(new(parameters: ByCommittee)));
        committee.Ledger.Aborts(Reason.EInvalidPreimage, committee.Ledger.Treasury, committee.Opening(0));
        committee.Ledger.Ok(committee.Ledger.Treasury, committee.Opening(0) with { Preimage = default });
        single.Ledger.Ok(single.Ledger.Treasury, single.Opening(0));

        Assert.Equal(TimeToAnswer(single) + (4 * ChallengeBench.SkewMs) + 1500, TimeToAnswer(committee));
    }

    [Fact]
    public void Late_challenge_answers_are_accepted_only_in_the_first_block_after_the_deadline()
    {
        ChallengeBench bench = Reveal(new ChallengeBench(parameters: ByCommittee));
        bench.Ledger.Ok(bench.Ledger.Treasury, bench.Opening(0) with { Preimage = default });
        bench.Ledger.NowMs = bench.Machine.RunningRound!.Opening!.CommitByMs + 20_000;
        (ObjectId first, ObjectId second) = (bench.Committee.Members[0].Node, bench.Committee.Members[1].Node);

        bench.Ok(first, bench.Answers(first, 0));
        bench.Aborts(Reason.EWrongChallengeStep, second, bench.Answers(second, 0));
    }

    private static ulong TimeToAnswer(ChallengeBench bench)
    {
        ChallengeOpening opening = bench.Machine.RunningRound!.Opening!;
        return opening.CommitByMs - opening.AtMs;
    }

    private static ChallengeBench Reveal(ChallengeBench bench)
    {
        bench.Store(blobs: 3);
        bench.PauseFor(0);
        foreach (ObjectId node in bench.Committee.Members.Select(static member => member.Node))
            bench.Ok(node, bench.Nonce(node, 0));
        return bench;
    }

    private static GovernedChange.SetParameter Set(GovernedParameter parameter, ulong value) => new(parameter, value);

    private static GovernedChange.SetParameter Offset(ulong milliseconds) => Set(GovernedParameter.ClockOffsetMillis, milliseconds);

    private static void AssertRefused(TestLedger ledger, GovernedChange change) =>
        ledger.Aborts(Reason.EInvalidParameterValue, ledger.NodeAccounts[0], new ProposeChange(ledger.NodeId(0), change, default));
}
