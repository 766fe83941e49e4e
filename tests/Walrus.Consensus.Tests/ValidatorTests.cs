using Walrus.Consensus.Heights;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Consensus.Tests.Exploration;

namespace Walrus.Consensus.Tests;

public sealed class ValidatorTests
{
    private readonly Bench _node = new();

    [Fact]
    public void No_round_starts_until_a_block_is_needed()
    {
        for (int tick = 0; tick < 8; tick++)
            _node.Fire(TimerKind.Resend);
        Assert.All(_node.Sent<Message>(), static message => Assert.Equal(new Request(1, Request.DecisionsOnly), message));
        Assert.All(_node.All<Output.Schedule>(), static schedule => Assert.Equal(TimerKind.Resend, schedule.Timer.Kind));
        Assert.Equal([Bench.Id(2), Bench.Id(3), Bench.Id(0)], _node.All<Output.Send>().Select(static send => send.To).Distinct());
        Assert.Equal(new Output.Schedule(new TimerId(TimerKind.Timeout, 1), 1500), Assert.Single(_node.Handle(new Input.WorkPending())));
    }

    [Fact]
    public void A_persisted_vote_is_sent_only_to_the_proposer_until_the_fallback_timer_fires()
    {
        Output[] outputs = _node.Receive(_node.Proposal(_node.Block()));
        Vote vote = Assert.IsType<Output.Persist>(outputs[0]).Record.Prevote!;
        Assert.Contains(new Output.Send(Bench.Id(0), vote), outputs);
        Assert.Empty(outputs.OfType<Output.Broadcast>());
        Assert.Equal(new Output.Broadcast(vote), Assert.Single(_node.Fire(TimerKind.Fallback, 0, Step.Prevote)));
    }

    [Fact]
    public void A_restarted_node_keeps_its_lock_and_can_serve_the_locked_block()
    {
        Proposal proposal = _node.Proposal(_node.Block());
        _node.Receive(proposal);
        _node.Receive(0, _node.Certificate(Step.Prevote, proposal.Block));
        _node.Restart(_node.All<Output.Persist>().Last().Record);
        Assert.Equal(new Output.Send(Bench.Id(2), proposal), Assert.Single(_node.Receive(2, new Request(1, 0))));
        _node.Receive(_node.Proposal(_node.Block(round: 1), round: 1));
        _node.Receive(0, _node.Certificate(Step.Precommit, null, round: 1));
        Assert.Equal((1, Step.Prevote, null), Assert.Single(_node.Votes));
    }

    [Fact]
    public void A_node_whose_journal_is_behind_its_signing_record_catches_up_without_voting()
    {
        _node.Restart(new SigningRecord(2));
        _node.Receive(_node.Proposal(_node.Block()));
        _node.Receive(0, _node.Certificate(Step.Precommit, _node.Block()));
        Assert.Empty(_node.Votes);
        Assert.Equal((2UL, true), (_node.Validator.Status.Height, _node.Validator.Status.IsVoting));
    }

    [Fact]
    public void A_node_with_a_lost_signing_record_votes_again_once_ledger_time_is_a_minute_past_startup()
    {
        Bench node = new(hasRecord: false);
        node.Receive(node.Proposal(node.Block()));
        node.Receive(0, node.Decision(node.Block(aheadMs: 60_000)));
        Assert.Empty(node.Votes);
        Assert.Empty(node.All<Output.Persist>());
        node.Receive(0, node.Decision(node.Block(aheadMs: 60_001)));
        Assert.Equal(new SigningRecord(3), Assert.Single(node.All<Output.Persist>()).Record);
        Assert.True(node.Validator.Status.IsVoting);
    }

    [Fact]
    public void An_override_lets_a_node_with_a_lost_signing_record_vote_when_the_quorum_is_missing()
    {
        Bench node = new(hasRecord: false);
        node.Receive(node.Vote(2, Step.Prevote, null));
        node.Receive(node.Vote(3, Step.Prevote, null));
        node.Fire(TimerKind.Timeout);
        node.Fire(TimerKind.Resend);
        Assert.False(node.Validator.Status.LacksQuorum);
        node.Fire(TimerKind.Resend);
        Assert.True(node.Validator.Status is { HasLostRecord: true, LacksQuorum: true });
        node.Handle(new Input.OverrideLostRecord());
        node.Handle(new Input.WorkPending());
        node.Fire(TimerKind.Timeout);
        Assert.Equal((0, Step.Prevote, null), Assert.Single(node.Votes));
    }

    [Fact]
    public void A_proposal_that_arrives_before_the_previous_commit_is_kept()
    {
        Bench ahead = new();
        ahead.Receive(0, ahead.Decision(ahead.Block()));
        Assert.Empty(_node.Receive(3, ahead.Proposal(ahead.Block())));
        _node.Receive(0, _node.Decision(_node.Block()));
        Assert.Equal((0, Step.Prevote, ahead.Block().Id), Assert.Single(_node.Votes));
    }

    [Fact]
    public void A_node_that_is_far_behind_sends_one_request_per_batch_of_decisions()
    {
        _node.Receive(2, new Request(100, 0));
        _node.Receive(3, new Request(100, 0));
        for (int i = 0; i < CatchUp.BatchSize; i++)
            _node.Receive(2, _node.Decision(_node.Block()));
        Assert.Equal([1UL, 17UL], _node.Sent<Request>().Select(static request => request.Height));
    }

    [Fact]
    public void Responses_to_repeated_requests_and_to_non_members_are_limited()
    {
        for (int i = 0; i < 20; i++)
            _node.Receive(0, _node.Decision(_node.Block()));
        Assert.Equal(CatchUp.MaxStrangers, Enumerable.Range(10, 1000).Sum(stranger => _node.Receive(stranger, new Request(1, 0)).Length));
        Assert.Equal(new Output.SendDecisions(Bench.Id(2), 1, 16), Assert.Single(_node.Receive(2, new Request(1, 0))));
        Assert.Empty(_node.Receive(2, new Request(16, 0)));
        Assert.Equal(new Output.SendDecisions(Bench.Id(2), 17, 4), Assert.Single(_node.Receive(2, new Request(17, 0))));
        _node.Fire(TimerKind.Resend);
        Assert.Single(_node.Receive(2, new Request(1, 0)));
    }

    [Fact]
    public void StartHeight_can_skip_a_height_but_throws_if_a_height_is_repeated()
    {
        Input skip = new Input.StartHeight(_node.Context with { Height = 3 });
        _node.Handle(skip);
        InvalidOperationException refused = Assert.Throws<InvalidOperationException>(() => _node.Handle(skip));
        Assert.Equal("Height 3 has started before.", refused.Message);
    }
}
