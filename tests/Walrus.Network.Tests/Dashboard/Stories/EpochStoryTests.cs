using Walrus.Core.Identifiers;
using Walrus.Dashboard.Stories;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Runtime.Operations.Health;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Stories;

/// <summary>Makes one of five nodes (node-4) fail or leave, and checks that the dashboard's text matches the ledger's state.</summary>
public sealed class EpochStoryTests
{
    private const string BecauseOfFailures = "because it failed at least two storage challenges in a row.";

    private readonly ChallengeBench _bench = new(nodes: 5, shards: 50);

    public EpochStoryTests() => _bench.Store(2);

    private TestLedger Ledger => _bench.Ledger;

    private ObjectId Last => Ledger.IdOf(4);

    private NodeView LastView => NodeView.All(Ledger.Take()).Single(node => node.Id == Last);

    private bool IsMember => _bench.Committee.Find(Last) is not null;

    [Fact]
    public void An_uneventful_epoch_says_so()
    {
        Pass();
        Pass();

        EpochStory story = StoryOf(2)!;

        Assert.Equal("The epoch began with the same 5 nodes as the one before.", story.Committee);
        Assert.Equal(("All 5 nodes passed.", 0), (story.Challenge, story.Nodes.Length));
        Assert.Null(StoryOf(4));
    }

    [Fact]
    public void A_node_that_is_down_appears_only_in_the_current_epoch()
    {
        Pass();
        NetworkView view = new(Ledger.Take(away: 4));

        Assert.Equal("is down", Assert.Single(EpochStory.Of(view, 2)!.Nodes).Headline);
        Assert.Empty(EpochStory.Of(view, 1)!.Nodes);
    }

    [Fact]
    public void A_failure_is_told_even_if_the_events_of_its_round_were_missed()
    {
        Fail(epochs: 1);
        HistoryWriter writer = new();
        foreach (LedgerEvent item in _bench.Machine.Events(_bench.Machine.FirstRetainedEvent, int.MaxValue).Where(IsOutsideRound))
            writer.Take(item, ended: null);
        NetworkView view = new(Ledger.Take() with { History = writer.ToHistory(isWhole: false) });

        Assert.Equal("failed the storage challenge", Assert.Single(EpochStory.Of(view, 1)!.Nodes).Headline);

        static bool IsOutsideRound(LedgerEvent item) => item.Body is not ChallengeOpened;
    }

    [Fact]
    public void Each_epoch_tells_its_part_of_an_expulsion()
    {
        Fail(epochs: 3);

        Assert.Equal(
            ["failed the storage challenge", "failed the storage challenge again", "was expelled", "left the committee"],
            Enumerable.Range(1, 4).Select(epoch => NodeStoryOf((uint)epoch).Headline));
        Assert.StartsWith("It proved 0 of its 10 shards (no answer), and lost ", NodeStoryOf(1).Details, StringComparison.Ordinal);
        Assert.EndsWith("so the ledger excluded it from the committee of epoch 4.", NodeStoryOf(2).Details, StringComparison.Ordinal);
        Assert.EndsWith($"It lost its shards when epoch 4 began, {BecauseOfFailures}", NodeStoryOf(3).Details, StringComparison.Ordinal);
        Assert.Equal($"It lost its shards when this epoch began, {BecauseOfFailures}", NodeStoryOf(4).Details);
        Assert.Equal("The epoch began with 4 nodes, after 1 had left.", StoryOf(4)!.Committee);
        Assert.Contains("`walrus node add ", NodeStoryOf(1).Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void The_alerts_of_a_failing_node_name_the_epoch_in_which_it_loses_its_shards()
    {
        ulong stake = LastView.Facts.Stake;
        Fail(epochs: 1);
        AssertAlert("failed the storage challenge of epoch 1. If it fails this epoch's too, it loses its shards when epoch 4 begins.");

        Fail(epochs: 1);
        AssertAlert($"loses its shards when epoch 4 begins, {BecauseOfFailures}");
        Ledger.EndVoting();
        AssertAlert($"loses its shards when epoch 4 begins, {BecauseOfFailures}");
        Assert.True(IsMember);

        Fail(epochs: 1);
        AssertAlert($"was expelled, {BecauseOfFailures}");
        Assert.Equal((4u, false, "expelled", stake), (_bench.Machine.Epoch.Value, IsMember, LastView.State, LastView.Facts.Stake));
        Assert.Contains(LastView.Notices[0], Notices.Of(Ledger.Take()));
    }

    [Fact]
    public void A_node_that_has_recovered_is_not_threatened_and_needs_nothing()
    {
        Fail(epochs: 1);
        _bench.Hold(0);
        AssertAlert("failed the storage challenge of epoch 1, but has passed this epoch's so far.");

        _bench.End();
        Assert.Empty(LastView.Notices);
        Assert.Equal("Nothing. It passed the storage challenge of epoch 2.", NodeStoryOf(1).Advice);
    }

    [Fact]
    public void A_leaving_node_that_passes_returns_in_the_epoch_that_its_advice_names()
    {
        Fail(epochs: 2);
        Assert.Equal("Repair what made it fail. If it passes this epoch's challenge, it gets shards again in epoch 5.", LastView.Advice);

        Pass();
        Assert.Equal(("joining", "Nothing. It is about to get shards again."), (LastView.State, NodeStoryOf(4).Advice));
        Pass();
        Assert.Equal((true, "returned to the committee"), (IsMember, NodeStoryOf(5).Headline));
    }

    [Fact]
    public void A_silent_node_of_an_open_network_is_told_apart_from_one_that_failed_challenges()
    {
        TestLedger ledger = new(nodes: 5, shards: 50);
        ledger.SwitchOnOpenNetwork();
        for (int epoch = 3; epoch <= 5; epoch++)
        {
            foreach (int node in Enumerable.Range(0, 4))
                ledger.Ok(ledger.NodeAccounts[node], new EpochSyncDone(ledger.NodeId(node), ledger.Machine.Epoch));
            ledger.NowMs += 2 * ledger.Machine.Genesis.EpochDurationMs;
            ledger.Ok(ledger.Treasury, new VotingEnd());
            ledger.Ok(ledger.Treasury, new InitiateEpochChange());
        }

        NetworkView view = new(ledger.Take());

        Assert.Equal("became absent", Assert.Single(EpochStory.Of(view, 4)!.Nodes).Headline);
        NodeStory left = Assert.Single(EpochStory.Of(view, 6)!.Nodes);
        Assert.Equal("It lost its shards when this epoch began, because it had stopped confirming its shards.", left.Details);
        Assert.Equal("It returns by itself once it runs and has no other problem.", left.Advice);
    }

    [Theory]
    [InlineData(true, "because its operator retired it.")]
    [InlineData(false, "because its stake was too small for a shard.")]
    public void A_node_that_leaves_by_choice_is_not_blamed(bool isRetired, string cause)
    {
        if (isRetired)
            _bench.Ok(Last, new RetireNode(Last));
        Ledger.Ok(Ledger.NodeAccounts[4], new RequestWithdrawal(Ledger.FirstStake(4).Id));
        Assert.Equal("is leaving", NodeStoryOf(1).Headline);

        Pass();

        NodeStory story = NodeStoryOf(2);
        Assert.Equal($"It lost its shards when this epoch began, {cause}", story.Details);
        Assert.Equal((Level.Notice, null), (story.Level, story.Advice));
    }

    [Fact]
    public void A_URL_that_a_shell_would_interpret_is_left_out_of_the_advice()
    {
        _bench.Ok(Last, new ChangeNodeProfile(Last, _bench.Machine.FindNode(Last)!.Profile with { Url = "http://a.test/$(id)" }));
        Fail(epochs: 3);

        Assert.EndsWith("`walrus node add URL --keys DIR`.", LastView.Advice, StringComparison.Ordinal);
        Assert.True(CommitteeStanding.IsShutOut(_bench.Machine, Last));
    }

    private void Pass()
    {
        _bench.Hold(0);
        _bench.End();
    }

    private void Fail(int epochs)
    {
        for (int i = 0; i < epochs; i++)
        {
            _bench.Hold(0, [.. Enumerable.Range(0, 4).Select(Ledger.IdOf)]);
            _bench.End();
        }
    }

    private void AssertAlert(string text) => Assert.Equal($"node-4 {text}", Assert.Single(LastView.Notices).Text);

    private EpochStory? StoryOf(uint epoch) => EpochStory.Of(new NetworkView(Ledger.Take()), epoch);

    private NodeStory NodeStoryOf(uint epoch) => Assert.Single(StoryOf(epoch)!.Nodes);
}
