using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Support.Ledgers;

namespace Walrus.Dashboard.Tests;

public sealed class NetworkHealthTests
{
    private static readonly TestLedger Ledger = new(nodes: 10, shards: 100);

    [Theory]
    [InlineData(0, Level.Good, "All 10 nodes are up. Reads and writes work.")]
    [InlineData(3, Level.Good, "3 of 10 nodes are down. Reads and writes work.")]
    [InlineData(4, Level.Warning, "4 of 10 nodes are down. Only reads work.")]
    [InlineData(6, Level.Warning, "6 of 10 nodes are down. Only reads work.")]
    [InlineData(7, Level.Alarm, "7 of 10 nodes are down. Reads and writes fail.")]
    public void It_says_what_the_quorum_rules_allow(int away, Level level, string sentence)
    {
        NetworkHealth health = NetworkHealth.Of(Ledger.Take([.. Enumerable.Range(0, away)]));
        Assert.Equal((level, sentence), (health.Level, health.Sentence));
        Assert.Equal(100 - 10 * away, health.Answering);
    }

    [Fact]
    public void A_node_that_answers_but_does_not_vote_counts_as_failed()
    {
        NetworkMoment moment = Ledger.Take(0, 1, 2);
        ObjectId wiped = moment.Nodes!.First(static node => node.Value.Answers).Key;
        NodeSign sign = new(Answers: true) { Problems = ["not_voting"] };
        NetworkHealth health = NetworkHealth.Of(moment with { Nodes = moment.Nodes!.SetItem(wiped, sign) });
        Assert.EndsWith("counts as failed (not_voting). Only reads work.", health.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Data_is_not_called_safe_without_a_proof_or_on_an_old_ledger()
    {
        Assert.Equal("Storage is not proven", NetworkHealth.Of(Ledger.Take() with { MissedChallenge = "It was not held." }).Headline);
        NetworkHealth behind = NetworkHealth.Of(Ledger.Take() with { Outdated = "It is catching up." });
        Assert.Equal((Level.Warning, "It is catching up."), (behind.Level, behind.Sentence));
    }

    [Fact]
    public void Nothing_is_claimed_before_the_nodes_were_asked()
    {
        NetworkHealth health = NetworkHealth.Of(Ledger.Take() with { Nodes = null });
        Assert.Equal((Level.Unknown, "Checking the nodes"), (health.Level, health.Headline));
    }
}
