using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Support.Servers;
using Walrus.Support.Stores;
using static Walrus.Scenario.Tests.Server.Backups.Runs.BackedUpNetwork;

namespace Walrus.Scenario.Tests.Server.Backups.Runs;

/// <summary>Tests complete backups with real processes, signals and file systems.</summary>
public sealed class BackupProgramTests(ITestOutputHelper output) : IAsyncDisposable
{
    private readonly BackedUpNetwork _site = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task The_command_backs_up_and_lists()
    {
        await _site.StartAsync();
        await _site.PutAsync("photo");

        CommandRun backup = await CommandRun.OfAsync([.. _site.BackupArguments, "--init", "--keep", "30d"]);
        CommandRun list = await CommandRun.OfAsync("backup", "list", "--in", _site.Place, BackupKey.Option, _site.KeyFile, "--json");

        Assert.Matches("(?s)^backup +1 in .*state +complete.*pruned +0 backups", backup.Out + backup.Error);
        Assert.True(Assert.Single(Parse<StoredBackup[]>(list)).IsComplete);
    }

    [Fact]
    [Needs(Tool.Systemd)]
    public async Task The_units_repeat_the_command_without_what_is_for_once()
    {
        string[] arguments = [.. _site.BackupArguments, "--keep", "30d", "--init", "--print-unit"];
        string[] units = [_site.Network.PathOf("walrus-backup.service"), _site.Network.PathOf("walrus-backup.timer")];
        foreach (string unit in units)
            await File.WriteAllTextAsync(unit, (await CommandRun.OfAsync([.. arguments, Path.GetExtension(unit)[1..]])).Out);

        await ServerProcess.RunAsync("systemd-analyze", ["verify", .. units]);

        string expected = $" backup --to {_site.Place} {BackupKey.Option} {_site.KeyFile} --keep 30d --data {_site.Network.Data}\n";
        Assert.Contains(expected, await File.ReadAllTextAsync(units[0]), StringComparison.Ordinal);
        Assert.Contains("OnCalendar=", await File.ReadAllTextAsync(units[1]), StringComparison.Ordinal);
        AssertFails(await _site.TryBackUpAsync("--print-unit", "--take-over"), "a unit would repeat it");
    }

    [Fact]
    [Needs(Tool.Root, Tool.Ext4)]
    public async Task A_full_disk_fails_the_run_until_it_is_pruned_and_a_power_cut_loses_no_finished_backup()
    {
        await _site.StartAsync();
        await using Ext4Disk disk = await Ext4Disk.CreateAsync(_site.Place, bytes: 16 << 20);
        await _site.PutManyAsync("old", 12);
        await _site.BackUpAsync("--init");
        await disk.CutPowerAsync();
        Assert.Equal(1, (await _site.VerifyAsync()).Backups);
        for (int key = 0; key < 12; key++)
            await _site.Network.DeleteAsync($"/private/old{key}");
        await PassHoursAsync(3);
        await _site.BackUpAsync();
        await PassHoursAsync(2);
        await File.WriteAllBytesAsync(Path.Combine(_site.Place, "filler"), new byte[new DriveInfo(_site.Place).AvailableFreeSpace - Large]);
        await _site.PutManyAsync("new", 5);

        AssertFails(await _site.TryBackUpAsync("--keep", "1h"), "No space left");

        Assert.Equal(2, (await _site.VerifyAsync()).Backups);
        Assert.Equal(1, Parse<PruningResult>(await _site.TryAsync("prune", "--keep", "1h", "--json")).Backups);
        await _site.BackUpAsync();
        await disk.CutPowerAsync();
        Assert.Equal(2, (await _site.VerifyAsync()).Backups);
    }

    [Fact]
    [Suite(Suite.Backups)]
    public async Task Runs_and_prunings_that_are_killed_at_random_moments_damage_no_finished_backup()
    {
        await _site.StartAsync();
        await _site.BackUpAsync("--init");
        Random random = new(1);
        for (int round = 0; round < 12; round++)
        {
            await _site.PutManyAsync("photo", 8);
            await PassHoursAsync(2);
            await using ServerProcessHandle run = ServerProcessHandle.Begin([.. _site.BackupArguments, "--keep", "1h"]);

            // Each second kill waits for the pruning, which alone deletes files that have been finished.
            bool hitsPruning = round % 2 == 1;
            int changes = random.Next(1, hitsPruning ? 12 : 25);
            using FileSystemWatcher watcher = new(_site.Place) { IncludeSubdirectories = true, EnableRaisingEvents = true };
            watcher.Created += (_, _) => Interlocked.Add(ref changes, hitsPruning ? 0 : -1);
            watcher.Deleted += (_, file) => Interlocked.Add(ref changes, file.Name!.StartsWith('.') ? 0 : -1);
            SpinWait.SpinUntil(() => Volatile.Read(ref changes) <= 0 || run.HasExited, TimeSpan.FromMinutes(2));
            await run.KillAsync();

            CheckResult check = await _site.VerifyAsync();
            output.WriteLine($"exit code {await run.WaitForExitAsync()}, {check.Backups} backups, {_site.Files.Length} files");
            Assert.DoesNotContain(run.Errors, static line => line.StartsWith("Error", StringComparison.Ordinal));
        }

        await _site.BackUpAsync();
        await PassHoursAsync(2);
        await _site.BackUpAsync("--keep", "1h");
        CheckResult last = await _site.VerifyAsync();
        Assert.Equal(2 + 3 * last.Backups + last.Blobs, _site.Files.Length);
    }

    private async Task PassHoursAsync(int hours)
    {
        for (int hour = 0; hour < hours; hour++)
            await _site.Network.AdvanceAsync(TimeSpan.FromHours(1));
    }
}
