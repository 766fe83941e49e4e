using Walrus.S3.Catalog;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Network.Tests.S3.Catalog;

public sealed class CommitMarkTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 2, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_process_that_commits_after_a_loss_cannot_hide_that_of_another()
    {
        CommitMark known = Mark(0, ("a", 100, 60), ("b", 50, 0)), forked = Mark(0, ("a", 90, 50), ("b", 500, 900));

        Assert.False(forked.Covers(known));
        Assert.Equal(10, known.FindLost(forked)!.Commits);
        Assert.True(known.Merge(forked).Covers(known));
    }

    [Fact]
    public void A_later_generation_accepts_a_loss_and_an_earlier_one_is_a_loss()
    {
        CommitMark before = Mark(0, ("a", 100, 60)), after = Mark(7);

        Assert.Null(before.FindLost(after));
        Assert.NotNull(after.FindLost(before));
        Assert.Equal(after, before.Merge(after));
    }

    [Fact]
    public void The_interval_begins_with_the_lost_commits_and_not_with_the_idle_hour_before_them()
    {
        CommitMark stored = Mark(0, ("a", 5, 0));
        CommitCount count = new(Sample(9, 3610.5), Earlier: [Sample(5, 0), Sample(6, 3600.5)]);
        CommitMark known = CommitMark.Parse(new CommitMark(0, new Dictionary<string, CommitCount> { ["a"] = count }).ToJson());

        Assert.Equal(new LostCommits(4, Start.AddSeconds(3600), Start.AddSeconds(3611)), known.FindLost(stored));
    }

    [Fact]
    public void Without_samples_the_interval_begins_with_the_last_commit_that_has_survived() => Assert.Equal(
        new LostCommits(4, Start.AddSeconds(20), Start.AddSeconds(61)),
        Mark(0, ("a", 9, 60), ("b", 3, 20)).FindLost(Mark(0, ("a", 5, 0), ("b", 3, 20))));

    [Fact]
    public void Commits_after_the_loss_do_not_move_the_interval() => Assert.Equal(
        new LostCommits(4, Start.AddSeconds(10), Start.AddSeconds(61)),
        Mark(0, ("a", 9, 60)).FindLost(Mark(0, ("a", 5, 10), ("b", 3, 900))));

    [Fact]
    public void A_loss_across_an_earlier_recovery_begins_with_the_databases_last_commit_and_has_no_count() => Assert.Equal(
        new LostCommits(0, Start.AddSeconds(10), Start.AddSeconds(61)),
        Mark(Start.AddSeconds(50).ToUnixTimeMilliseconds(), ("a", 1, 60)).FindLost(Mark(0, ("a", 5, 10))));

    private static CommitSample Sample(long number, double seconds) => new(number, Start.AddSeconds(seconds).ToUnixTimeMilliseconds());

    private static CommitMark Mark(long generation, params (string Process, long Commits, int Seconds)[] rows) =>
        new(generation, rows.ToDictionary(static row => row.Process, static row => new CommitCount(Sample(row.Commits, row.Seconds), [])));
}
