using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Network.Support.Server;

namespace Walrus.Network.Tests.Hosting.Backups;

public sealed class PruningTests : IAsyncLifetime
{
    private MadeUpTarget _made = null!;

    public async ValueTask InitializeAsync() => _made = await MadeUpTarget.CreateAsync();

    public ValueTask DisposeAsync() => _made.DisposeAsync();

    [Theory]
    [InlineData(new double[] { 0, 10, 20, 30 }, 15, 30, new long[] { 2, 3, 4 })]
    [InlineData(new double[] { 0, 10, 20, 30 }, 15, 1000, new long[] { 4 })]
    [InlineData(new double[] { 0, 10, 20, 9000 }, 15, 21, new long[] { 1, 2, 3, 4 })]
    [InlineData(new double[] { 0, 10, -9000, 20 }, 15, 20, new long[] { 1, 2, 3, 4 })]
    [InlineData(new double[] { 9000, 10, 20, 40 }, 15, 40, new long[] { 3, 4 })]
    public async Task The_backups_that_cover_the_period_stay_whatever_a_wrong_clock_has_dated(
        double[] days, double keptDays, double today, long[] expected)
    {
        foreach ((int index, double day) in days.Index())
            await _made.AddAsync(index + 1, day, [index, 100]);

        PruningResult result = await _made.PruneAsync(keptDays, today);

        Assert.Equal(expected, await ListAsync());
        Assert.Equal(new PruningResult(days.Length - expected.Length, days.Length - expected.Length), result);
        Assert.Equal(1 + 3 * expected.Length + expected.Length + 1, _made.Files.Length);
        Assert.Equal(0, (await _made.CheckAsync()).Damaged);
    }

    [Theory]
    [InlineData('O', new long[] { 2, 3, 4 })]
    [InlineData('R', new long[] { 4 })]
    public async Task The_backups_of_a_drill_stand_in_for_no_others_until_it_takes_over(char pruner, long[] expected)
    {
        foreach ((int day, char server) in "OOrr".Index())
            await _made.AddAsync(day + 1, day, [day], server: server);

        await _made.PruneAsync(keptDays: 1, today: 100, server: pruner);

        Assert.Equal(expected, await ListAsync());
    }

    [Fact]
    public async Task The_newest_complete_backup_the_blobs_of_a_later_run_and_foreign_files_stay()
    {
        await _made.BeginAsync(1, 1);
        await _made.AddAsync(2, day: 0, [2, 4]);
        await _made.AddAsync(3, day: 1, [3]);
        await _made.AddAsync(4, day: 2, [3], lost: 1);
        await _made.BeginAsync(5, 4, 5);
        await File.WriteAllTextAsync(_made.PathOf("blobs/notes.txt"), "", TestContext.Current.CancellationToken);

        await _made.PruneAsync(keptDays: 1, today: 100);

        Assert.Equal([3, 4], await ListAsync());
        Assert.Equal([3, 4, 5], Enumerable.Range(1, 5).Where(seed => File.Exists(_made.PathOf(_made.CopyOf(seed).File))));
        Assert.True(File.Exists(_made.PathOf("blobs/notes.txt")));
    }

    [Theory]
    [InlineData("lists/0000000002", true)]
    [InlineData("lists/0000000002", false)]
    [InlineData("lists/0000000003", false)]
    [InlineData("archives/0000000002", true)]
    [InlineData("archives/0000000002", false)]
    [InlineData("backups/0000000002", false)]
    public async Task Nothing_is_deleted_if_a_file_that_stays_cannot_be_read(string name, bool isMissing)
    {
        await _made.AddAsync(1, day: 0, [1]);
        await _made.AddAsync(2, day: 1, [2]);
        await _made.BeginAsync(3, 1);
        if (isMissing)
            File.Delete(_made.PathOf(name));
        else
            _made.FlipBit(name, ^1);
        string[] before = _made.Files;

        BackupException refusal = await Assert.ThrowsAsync<BackupException>(() => _made.PruneAsync(keptDays: 1, today: 100));

        Assert.Contains($"Nothing was pruned. The file {name} is", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, _made.Files);
    }

    [Fact]
    public async Task A_pruning_that_is_killed_after_each_deletion_damages_no_backup_and_ends()
    {
        await _made.AddAsync(1, day: 0, [1, 2, 9]);
        await _made.AddAsync(2, day: 1, [2, 3, 9]);
        await _made.AddAsync(3, day: 2, [9]);
        await _made.Target.AddAsync(_made.CopyOf(1, number: 1).Mark, MadeUpTarget.ContentOf(0), CancellationToken.None);

        int kills = 0;
        while (await Record.ExceptionAsync(() => _made.PruneAsync(1, today: 100, HookedStore.KilledAfter(_made.Folder, 1))) is { } kill)
        {
            Assert.IsType<OperationCanceledException>(kill, exactMatch: false);
            Assert.Equal(0, (await _made.CheckAsync()).Damaged);
            Assert.True(++kills < 100);
        }

        Assert.InRange(kills, 9, 100);
        Assert.Equal(5, _made.Files.Length);
    }

    [Fact]
    public async Task A_run_that_begins_meanwhile_stops_the_pruning_and_keeps_its_blobs()
    {
        await _made.AddAsync(1, day: 0, [1]);
        await _made.AddAsync(2, day: 1, [2]);
        using HookedStore store = new(_made.Folder, _ => _made.BeginAsync(3, 1));

        await Assert.ThrowsAsync<BackupException>(() => _made.PruneAsync(keptDays: 1, today: 100, store));

        Assert.True(File.Exists(_made.PathOf(_made.CopyOf(1).File)));
    }

    private Task<List<long>> ListAsync() => _made.Target.ListNumbersAsync(TargetNames.Backups, CancellationToken.None);
}
