using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Consensus.Tests.Exploration;
using Walrus.Consensus.Tests.Simulation;

namespace Walrus.Consensus.Tests.Heights;

public sealed class MessageIntakeTests
{
    private static readonly Dictionary<string, Func<Bench, Message>> BadMessages = new()
    {
        ["a proposal of another member"] = static n => n.SignerOf(2).SignProposal(0, n.Block(), null),
        ["an envelope of another round"] = static n => n.Proposal(n.Block(round: 4)),
        ["an envelope of another proposer"] = static n =>
            n.Proposal(n.Block() with { Envelope = new(n.Block().Envelope.Header, Bench.Id(2), 0) }),
        ["prevotes for another block"] = static n => n.Proposal(n.Block(), 1, n.Certificate(Step.Prevote, n.Block(content: 1))),
        ["prevotes of the same round"] = static n => n.Proposal(n.Block(), 1, n.Certificate(Step.Prevote, n.Block(), round: 1)),
        ["a relayed proposal with another body"] = static n => n.Proposal(Spoil(n.Block())),
        ["a vote of another member"] = static n => n.Vote(0, Step.Prevote, null),
        ["a vote of an unknown member"] = static n => n.Vote(2, Step.Prevote, null) with { Voter = 4 },
        ["a vote in a negative round"] = static n => n.Vote(2, Step.Prevote, null, round: -1),
        ["a vote in an unknown step"] = static n => n.Vote(2, (Step)7, null),
        ["a certificate of two"] = static n => n.SignerOf(0).Combine([n.Vote(0, Step.Prevote, null), n.Vote(2, Step.Prevote, null)])!,
        ["a certificate of one member, three times"] = static n =>
            n.SignerOf(0).Combine([.. Enumerable.Repeat(n.Vote(2, Step.Prevote, null), 3)])!,
        ["a certificate with an unknown member"] = static n => n.Certificate(Step.Prevote, null) with { Signers = [0, 2, 4] },
        ["a certificate moved to another round"] = static n => n.Certificate(Step.Prevote, null) with { Round = 9 },
        ["a vote set of one member"] = static n =>
            new VoteSet(1, 9, [n.Vote(2, Step.Prevote, null, 9), n.Vote(2, Step.Precommit, null, 9)]),
        ["a vote set of two rounds"] = static n => new VoteSet(1, 9, [n.Vote(0, Step.Prevote, null), n.Vote(2, Step.Prevote, null, 9)]),
        ["a vote set with a forged vote"] = static n =>
            new VoteSet(1, 9, [n.Vote(2, Step.Prevote, null, 9), n.Vote(2, Step.Prevote, null, 9) with { Voter = 3 }]),
        ["a decision by prevotes"] = static n => new Decision(n.Block(), n.Certificate(Step.Prevote, n.Block())),
        ["a decision for another block"] = static n => n.Decision(n.Block()) with { Block = n.Block(content: 1) },
        ["a decision with another body"] = static n => n.Decision(Spoil(n.Block())),
        ["a decision dated before the last block"] = static n => n.Decision(n.Block(aheadMs: -100_001)),
    };

    private readonly Bench _node = new();

    public static TheoryData<string> BadNames => [.. BadMessages.Keys];

    [Theory]
    [MemberData(nameof(BadNames))]
    public void A_bad_message_is_rejected_and_changes_nothing(string name)
    {
        Output rejected = Assert.Single(_node.Receive(2, BadMessages[name](_node)));
        Assert.Equal(Bench.Id(2), Assert.IsType<Output.Rejected>(rejected).From);
        Assert.True(_node.Validator.Status.IsIdle);
        _node.Receive(_node.Proposal(_node.Block()));
        Assert.Equal((0, Step.Prevote, _node.Block().Id), Assert.Single(_node.Votes));
    }

    [Fact]
    public void A_block_first_received_with_an_invalid_body_is_decided_once_the_valid_body_arrives()
    {
        Candidate block = _node.Block();
        _node.Receive(_node.Proposal(Spoil(block)));
        Assert.Equal((0, Step.Prevote, null), Assert.Single(_node.Votes));
        Assert.Contains(new Output.Send(Bench.Id(2), new Request(1, 0)), _node.Receive(2, _node.Certificate(Step.Precommit, block)));
        _node.Receive(2, _node.Proposal(block));
        Assert.Equal(block, Assert.Single(_node.All<Output.Decide>()).Decision.Block);
    }

    [Fact]
    public void A_message_flood_from_one_member_stores_only_two_rounds_and_is_reported_once()
    {
        for (int i = 0; i < 4000; i++)
        {
            (int round, Candidate block) = (i % 40, _node.Block(i % 40, content: (byte)(i / 40)));
            _node.Receive(_node.Vote(0, Step.Prevote, block, round));
            _node.Receive(_node.Vote(0, Step.Precommit, block, round));
            if (round % 4 == 0)
                _node.Receive(_node.Proposal(block, round));
        }

        RoundLog[] rounds = [.. Sabotage.LogOf(_node.Validator).Rounds];
        Assert.Equal([(0, 1), (1, 0)], rounds.Select(static round => (round.Number, round.Proposals.Count)));
        Assert.Single(_node.All<Output.DoubleVote>());
        Assert.InRange(_node.Signatures.Checks, 1, 6);
    }

    [Fact]
    public void Old_rounds_are_dropped_from_the_message_log()
    {
        for (int round = 0; round <= 50; round++)
            _node.Receive(0, _node.Certificate(Step.Precommit, null, round));
        _node.Receive(_node.Vote(0, Step.Prevote, null, round: 5));
        Assert.Equal([47, 48, 49, 50], Sabotage.LogOf(_node.Validator).Rounds.ToArray().Select(static round => round.Number));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(3)]
    public void A_forged_vote_is_rejected_and_does_not_invalidate_the_certificate(int signatureBytes)
    {
        Bench proposer = new(self: 0);
        Candidate block = proposer.Block();
        Output.BuildBlock request = Assert.Single(proposer.Handle(new Input.WorkPending()).OfType<Output.BuildBlock>());
        proposer.Handle(new Input.BlockBuilt(request, block.Envelope.Header, block.Body));
        proposer.Receive(proposer.Vote(1, Step.Prevote, block) with { Signature = new byte[signatureBytes] });
        proposer.Receive(proposer.Vote(2, Step.Prevote, block));
        Assert.Empty(proposer.Sent<QuorumCertificate>());
        proposer.Receive(proposer.Vote(3, Step.Prevote, block));
        Assert.True(proposer.SignerOf(0).Verify(Assert.Single(proposer.Sent<QuorumCertificate>())));
        Assert.Equal(Bench.Id(1), Assert.Single(proposer.All<Output.Rejected>()).From);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Conflicting_votes_for_the_same_step_are_reported_as_a_double_vote(bool afterTheDecision)
    {
        (Vote first, Vote second) = (_node.Vote(2, Step.Precommit, _node.Block()), _node.Vote(2, Step.Precommit, null));
        if (afterTheDecision)
            _node.Receive(0, _node.Decision(_node.Block()));
        _node.Receive(first);
        _node.Receive(first);
        Assert.Equal(new Output.DoubleVote(Bench.Id(2), first, second), Assert.Single(_node.Receive(second)));
    }

    [Fact]
    public void A_forged_vote_is_not_reported_as_a_double_vote()
    {
        _node.Receive(_node.Vote(2, Step.Prevote, _node.Block()) with { Signature = new byte[8] });
        _node.Receive(_node.Vote(2, Step.Prevote, null));
        Assert.Empty(_node.All<Output.DoubleVote>());
    }

    private static Candidate Spoil(Candidate block) => block with { Body = new byte[] { 99 } };
}
