using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class ChallengeViewTests
{
    private readonly ChallengeBench _bench = new(nodes: 4, shards: 40);

    public ChallengeViewTests() => _bench.Store(5);

    [Fact]
    public void Rounds_are_shown_as_they_happen()
    {
        _bench.Ledger.Sync();
        ChallengeView before = See(1);
        Assert.Single(before.Rounds);
        Assert.StartsWith("The next round begins in ", before.Sentence, StringComparison.Ordinal);

        _bench.PauseFor(0);
        _bench.Ok(Node(0), _bench.Nonce(Node(0), 0));
        RoundView first = See(1).Rounds[0];
        Assert.Equal((true, 1, 4), (first.IsRunning, first.Story.Nonces.Length, first.Members));
        Assert.Null(first.Story.Opening);

        _bench.Hold(1);
        ChallengeView held = See(1);
        Assert.Equal((Level.Good, "4 of 4 nodes answered, with no disputes."), (held.Level, held.Sentence));
        Assert.Equal([null, 5ul], held.Rounds.Select(static round => round.Story.Opening?.Eligible));
        Assert.All(held.Nodes, static node => Assert.Equal((10, 2, null), (node.Proven, node.Round, node.Reason)));
    }

    [Fact]
    public void A_node_that_does_not_answer_is_reported_and_loses_its_reward()
    {
        _bench.Hold(0, Node(0), Node(1), Node(2));
        Assert.Equal("no answer", ProofOf(3).Reason);
        _bench.End();
        NodeProof silent = ProofOf(3);
        Assert.Equal((0, 10), (silent.Proven, silent.Silent.Length));
        Assert.Equal((Level.Warning, "30 of 40 shards were proven. The others earned nothing."), (See(1).Level, See(1).Sentence));
        Assert.True(silent.Lost > 0);
        Assert.Equal("not paid", See(1).Consequence);
    }

    [Fact, Scenario]
    public void After_an_outage_nodes_that_did_not_answer_are_shown_as_paid()
    {
        _bench.PauseFor(0);
        foreach (int node in Enumerable.Range(0, 4))
            _bench.Ok(Node(node), _bench.Nonce(Node(node), 0));
        _bench.Ok(Node(0), _bench.Opening(0));
        _bench.Ok(Node(0), _bench.Answers(Node(0), 0));
        _bench.End();
        Assert.Equal(("no answer", 0ul, "paid anyway"), (ProofOf(3).Reason, ProofOf(3).Lost, See(1).Consequence));
    }

    [Fact]
    public void An_answer_is_shown_as_refuted_only_after_several_nodes_dispute_it()
    {
        _bench.Hold(0);
        _bench.Ok(Node(0), _bench.Dispute(Node(0), Node(3)));
        DisputeMatrix alone = See(1).Disputes;
        Assert.Equal(
            [("node-0", "node-3", 10)],
            alone.Shards.Select(pair => (NameOf(alone.By, pair.Key.By), NameOf(alone.Against, pair.Key.Against), pair.Value)));
        Assert.Null(ProofOf(3).Reason);

        _bench.Ok(Node(1), _bench.Dispute(Node(1), Node(3)));
        Assert.Equal("answers refuted", ProofOf(3).Reason);
        Assert.Equal(Level.Warning, See(1).Level);
    }

    [Theory]
    [InlineData(0, "lacked data")]
    [InlineData(9, "lacked data in shard ")]
    public void A_damaged_node_that_answered_is_not_called_silent(int proven, string reason)
    {
        _bench.PauseFor(0);
        foreach (int node in Enumerable.Range(0, 4))
            _bench.Ok(Node(node), _bench.Nonce(Node(node), 0));
        _bench.Ok(Node(0), _bench.Opening(0));
        CommitAnswers all = _bench.Answers(Node(3), 0);
        _bench.Ok(Node(3), all with { Commitments = all.Commitments[..proven] });

        Assert.StartsWith(reason, ProofOf(3).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_has_missed_the_last_round_has_failed()
    {
        _bench.Hold(0, Node(0), Node(1), Node(2));
        Assert.Equal((Level.Notice, "3 of 4 nodes answered. The others can answer in the next round."), (See(1).Level, See(1).Sentence));

        ChallengeView late = SeeAfterLastRound();
        Assert.Equal((Level.Warning, "3 of 4 nodes answered. node-3 (no answer) failed."), (late.Level, late.Sentence));
    }

    [Fact]
    public void A_challenge_that_too_few_nodes_joined_does_not_blame_the_blobs_or_the_healthy_nodes()
    {
        _bench.PauseFor(0);
        _bench.Ok(Node(0), _bench.Nonce(Node(0), 0));
        Assert.StartsWith("Too few nodes took part", SeeAfterLastRound().Sentence, StringComparison.Ordinal);

        _bench.End();
        Assert.StartsWith("Too few nodes took part", See(1).Sentence, StringComparison.Ordinal);
        Assert.Equal(("took part, but too few others did", "no answer"), (ProofOf(0).Reason, ProofOf(3).Reason));
        Assert.Equal("too few took part, so it did not count", NodeView.All(_bench.Ledger.Take())[0].Records[0].Result);
    }

    [Fact]
    public void An_epoch_without_a_challenge_has_no_view() => Assert.Null(ChallengeView.Of(_bench.Ledger.Take(), 7));

    private ObjectId Node(int index) => _bench.Ledger.IdOf(index);

    private ChallengeView See(uint epoch) => ChallengeView.Of(_bench.Ledger.Take(), epoch)!;

    private ChallengeView SeeAfterLastRound()
    {
        NetworkMoment moment = _bench.Ledger.Take();
        return ChallengeView.Of(
            moment with { Now = Words.At(moment.Ledger.Schedule!.EndMs), Ledger = moment.Ledger with { Round = null } }, 1)!;
    }

    private NodeProof ProofOf(int node) => See(1).Nodes.Single(proof => proof.Node == Node(node));

    private static string NameOf(IEnumerable<(ObjectId Node, string Name)> nodes, ObjectId id) =>
        nodes.Single(node => node.Node == id).Name;
}
