using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Consensus.Tests.Exploration;

namespace Walrus.Consensus.Tests.Algorithm;

public sealed class TendermintTests
{
    private readonly Bench _node = new();

    [Fact]
    public void A_locked_node_prevotes_nil_for_a_new_block()
    {
        LockInRoundZero();
        _node.Receive(0, _node.Certificate(Step.Precommit, null));
        _node.Fire(TimerKind.Timeout, 0, Step.Precommit);
        _node.Receive(_node.Proposal(_node.Block(round: 1), round: 1));
        Assert.Equal((1, Step.Prevote, null), _node.Votes.Last());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(2, true)]
    public void A_lock_is_released_only_by_prevotes_from_a_later_round(int validRound, bool accepted)
    {
        Candidate locked = _node.Block(round: 1), other = _node.Block(validRound);
        _node.Receive(_node.Proposal(locked, round: 1));
        _node.Receive(0, _node.Certificate(Step.Prevote, locked, round: 1));
        EnterRound(4);
        _node.Receive(_node.Proposal(other, round: 4, _node.Certificate(Step.Prevote, other, validRound)));
        Assert.Equal((4, Step.Prevote, accepted ? other.Id : null), _node.Votes.Last());
    }

    [Fact]
    public void A_proposer_reproposes_a_block_that_got_a_quorum_of_prevotes_in_an_earlier_round()
    {
        Candidate block = LockInRoundZero();
        EnterRound(3);
        Proposal proposal = Assert.Single(_node.Sent<Proposal>());
        Assert.Equal((3, 0, block), (proposal.Round, proposal.ValidRound, proposal.Block));
    }

    [Fact]
    public void Prevotes_that_arrive_after_a_nil_precommit_set_the_valid_block_but_do_not_lock_it()
    {
        Candidate block = _node.Block();
        _node.Receive(_node.Proposal(block));
        _node.Receive(_node.Vote(0, Step.Prevote, block));
        _node.Receive(_node.Vote(2, Step.Prevote, null));
        _node.Fire(TimerKind.Timeout, 0, Step.Prevote);
        _node.Receive(_node.Vote(3, Step.Prevote, block));
        EnterRound(3);
        RoundState state = _node.All<Output.Persist>().Last().Record.State;
        Assert.Contains((0, Step.Precommit, null), _node.Votes);
        Assert.Equal((null, block), (state.Locked, state.Valid?.Block));
    }

    [Fact]
    public void Skipping_to_a_later_round_requires_votes_from_two_members()
    {
        _node.Receive(_node.Vote(0, Step.Prevote, null, round: 1));
        _node.Receive(_node.Vote(0, Step.Precommit, null, round: 1));
        Assert.Equal(0, _node.Validator.Status.Round);
        _node.Receive(_node.Vote(2, Step.Precommit, null, round: 1));
        Assert.Equal(1, _node.Validator.Status.Round);
    }

    [Fact]
    public void Precommits_from_an_earlier_round_decide_the_block()
    {
        Candidate block = LockInRoundZero();
        EnterRound(2);
        _node.Receive(0, _node.Certificate(Step.Precommit, block));
        Assert.Equal(block, Assert.Single(_node.All<Output.Decide>()).Decision.Block);
    }

    [Theory]
    [InlineData(0, 2000, true)]
    [InlineData(0, 2001, false)]
    [InlineData(0, -3500, true)]
    [InlineData(0, -3501, false)]
    [InlineData(2, -4500, true)]
    [InlineData(2, -4501, false)]
    [InlineData(2, 2001, false)]
    public void A_new_block_gets_a_nil_prevote_if_its_timestamp_is_too_early_or_too_late(int round, long aheadMs, bool accepted)
    {
        Candidate block = _node.Block(round, aheadMs);
        EnterRound(round);
        _node.Receive(_node.Proposal(block, round));
        Assert.Equal((round, Step.Prevote, accepted ? block.Id : null), _node.Votes.First());
    }

    [Fact]
    public void The_timestamp_of_a_reproposed_block_is_not_checked()
    {
        Candidate block = _node.Block(aheadMs: -90_000);
        EnterRound(1);
        _node.Receive(_node.Proposal(block, round: 1, _node.Certificate(Step.Prevote, block)));
        Assert.Equal((1, Step.Prevote, block.Id), _node.Votes.First());
    }

    [Fact]
    public void A_block_may_reuse_the_previous_timestamp_even_if_it_is_ahead_of_the_clock()
    {
        _node.Receive(0, _node.Decision(_node.Block(aheadMs: 3500)));
        Candidate block = _node.Block(aheadMs: 3500);
        _node.Receive(_node.Proposal(block));
        Assert.Equal((0, Step.Prevote, block.Id), Assert.Single(_node.Votes));
    }

    private Candidate LockInRoundZero()
    {
        Candidate block = _node.Block();
        _node.Receive(_node.Proposal(block));
        _node.Receive(0, _node.Certificate(Step.Prevote, block));
        Assert.Equal((0, Step.Precommit, block.Id), _node.Votes.Last());
        return block;
    }

    private void EnterRound(int round) =>
        _node.Receive(0, new VoteSet(1, round, [_node.Vote(0, Step.Precommit, null, round), _node.Vote(2, Step.Precommit, null, round)]));
}
