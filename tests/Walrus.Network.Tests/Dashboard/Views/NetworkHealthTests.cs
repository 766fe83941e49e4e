using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class NetworkHealthTests
{
    private static readonly TestLedger Ledger = new(nodes: 10, shards: 100);

    [Theory]
    [InlineData(0, Level.Good, "All 10 nodes are up. Reads and writes work.")]
    [InlineData(2, Level.Good, "2 of 10 nodes are down. Reads and writes work.")]
    [InlineData(3, Level.Warning, "3 of 10 nodes are down. Reads and writes work.")]
    [InlineData(4, Level.Warning, "4 of 10 nodes are down. Only reads work.")]
    [InlineData(6, Level.Warning, "6 of 10 nodes are down. Only reads work.")]
    [InlineData(7, Level.Alarm, "7 of 10 nodes are down. Reads and writes fail.")]
    public void The_summary_says_whether_reads_and_writes_have_a_quorum(int away, Level level, string sentence)
    {
        NetworkHealth health = NetworkHealth.Of(Ledger.Take([.. Enumerable.Range(0, away)]));
        Assert.Equal((level, sentence), (health.Level, health.Sentence));
        Assert.Equal(100 - 10 * away, health.Answering);
    }

    [Theory]
    [InlineData(2, "Your data is safe", "Reads and writes work.")]
    [InlineData(3, "Redundancy is low", "Reads and writes work. One more failed node stops writes.")]
    [InlineData(4, "Compact blobs are unavailable until more nodes are up", "Only reads of full blobs work.")]
    [InlineData(7, "Data is unavailable until more nodes are up", "Reads and writes fail.")]
    public void The_summary_describes_the_weakest_stored_encoding(int away, string headline, string sentence)
    {
        NetworkMoment moment = Ledger.Take([.. Enumerable.Range(0, away)]);
        NetworkHealth health = NetworkHealth.Of(moment with { Ledger = moment.Ledger with { Weakest = EncodingType.Compact } });
        Assert.Equal((headline, $"{away} of 10 nodes are down. {sentence}"), (health.Headline, health.Sentence));
    }

    [Fact]
    public void The_headline_warns_when_one_more_failure_stops_writes() =>
        Assert.Equal("One more failed node stops writes", NetworkHealth.Of(Ledger.Take(0, 1, 2)).Headline);

    [Fact]
    public void Writes_do_not_work_while_the_ledger_is_stalled() =>
        Assert.Equal("All 10 nodes are up. Only reads work.", NetworkHealth.Of(Ledger.Take() with { Trouble = "It is stalled." }).Sentence);

    [Fact]
    public void Nodes_that_are_down_together_raise_one_alert()
    {
        Causes causes = new NetworkView(Ledger.Take(0, 1, 2, 3)).Causes;

        Cause cause = Assert.Single(causes.All);
        Assert.Equal(("4 nodes are down, with 40 shards", "They are node-0, node-1, node-2 and node-3."), (cause.Headline, cause.Details));
        Assert.DoesNotContain(causes.Notices, static notice => notice.Link.StartsWith("nodes/", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_responds_but_does_not_vote_counts_as_failed()
    {
        NetworkMoment moment = Ledger.Take(0, 1, 2);
        ObjectId wiped = moment.Nodes!.First(static node => node.Value.Answers).Key;
        NodeSign sign = new(Answers: true) { Problems = ["not_voting"] };
        NetworkHealth health = NetworkHealth.Of(moment with { Nodes = moment.Nodes!.SetItem(wiped, sign) });
        Assert.EndsWith("counts as failed (not voting). Only reads work.", health.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Data_is_not_reported_safe_after_a_missed_challenge_or_with_an_outdated_ledger()
    {
        Assert.Equal("Storage is not proven", NetworkHealth.Of(Ledger.Take() with { MissedChallenge = "It was not held." }).Headline);
        NetworkHealth behind = NetworkHealth.Of(Ledger.Take() with { Outdated = "It is catching up." });
        Assert.Equal((Level.Warning, "It is catching up."), (behind.Level, behind.Sentence));
    }

    [Theory]
    [InlineData(3, "Your data is safe")]
    [InlineData(4, "Redundancy is low")]
    [InlineData(7, "Some data may be lost")]
    public void Incomplete_shards_do_not_count_toward_redundancy(int wiped, string headline)
    {
        NetworkMoment moment = Ledger.Take();
        NodeSign empty = new(Answers: true) { IncompleteShards = 10 };
        var signs = moment.Nodes!.SetItems(moment.Nodes.Take(wiped).Select(node => KeyValuePair.Create(node.Key, empty)));
        NetworkHealth health = NetworkHealth.Of(moment with { Nodes = signs });
        Assert.Equal((100 - 10 * wiped, headline), (health.Held, health.Headline));
    }

    [Theory]
    [InlineData("account", "ok", true, "Your data is safe")]
    [InlineData("account", "warning", true, "Your data is at risk")]
    [InlineData("account", "warning", false, "Funds are running out")]
    [InlineData("process", "unknown", true, "The outlook is incomplete")]
    [InlineData("disk", "critical", false, "Space is running out")]
    public void The_headline_reflects_warnings_in_the_outlook(string kind, string level, bool losesData, string headline)
    {
        NetworkMoment moment = Ledger.Take() with { Outlook = [new(kind, "name", "Title", level, "", LosesData: losesData)] };
        Assert.Equal(headline, NetworkHealth.Of(moment).Headline);
    }

    [Fact]
    public void Data_is_not_reported_safe_without_an_outlook_or_while_renewal_is_off()
    {
        Assert.Equal(Level.Unknown, NetworkHealth.Of(Ledger.Take() with { Outlook = null }).Level);
        Assert.Equal("Your data is at risk", NetworkHealth.Of(Ledger.Take() with { Problems = ["s3_off"] }).Headline);
    }

    [Theory]
    [InlineData(0, "Your data is intact, but a disk failure can lose it")]
    [InlineData(1, "Your data is safe")]
    public void Data_is_reported_safe_only_if_reads_survive_a_disk_failure(int disks, string headline)
    {
        NetworkHealth health = NetworkHealth.Of(Ledger.Take() with { DiskTolerance = new(Writes: 0, Reads: disks) });
        Assert.Equal((Level.Good, headline), (health.Level, health.Headline));
    }

    [Fact]
    public void Unavailable_writes_take_precedence_over_the_single_disk_headline() =>
        Assert.Equal("Writes are unavailable", NetworkHealth.Of(Ledger.Take(0, 1, 2, 3) with { DiskTolerance = new(-1, 0) }).Headline);

    [Theory]
    [InlineData("disk_failed", "Your data has less protection")]
    [InlineData("s3_names_loading", "Some requests may fail")]
    [InlineData("outlook_failing", "The server needs attention")]
    [InlineData("of_a_later_release", "The server needs attention")]
    [InlineData("journal_damaged", "Your data is at risk")]
    [InlineData("s3_database_outdated", "Your data is at risk")]
    public void A_problem_in_the_status_changes_the_headline_and_adds_a_notice(string problem, string headline)
    {
        NetworkMoment moment = Ledger.Take() with { Problems = [problem] };
        Assert.Equal(headline, NetworkHealth.Of(moment).Headline);
        Assert.Single(Notices.Of(moment), static notice => notice.Link == "status");
    }

    [Fact]
    public void The_worst_risk_decides_the_headline_and_comes_first()
    {
        NetworkMoment moment = Ledger.Take() with { Problems = ["outlook_failing", "recovery_behind", "spool_full"] };
        Assert.Equal("Your data has less protection", NetworkHealth.Of(moment).Headline);
        Notice first = Notices.Of(moment).First(static notice => notice.Link == "status");
        Assert.StartsWith("No disk has a current recovery copy. ", first.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Health_is_unknown_until_the_nodes_have_been_queried()
    {
        NetworkHealth health = NetworkHealth.Of(Ledger.Take() with { Nodes = null });
        Assert.Equal((Level.Unknown, "Checking the nodes"), (health.Level, health.Headline));
    }
}
