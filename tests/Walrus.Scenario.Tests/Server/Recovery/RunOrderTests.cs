using System.Globalization;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Commits;
using Walrus.Storage.Devices;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests that recovery copies and restores keep their order after a clock that was fast has been corrected.</summary>
[LinuxOnly]
public sealed class RunOrderTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    private SimulatedDisk Stale => _site.Disks[0];

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_disk_that_dropped_out_with_a_fast_clock_is_not_preferred_to_the_current_ones()
    {
        _site.Clock = new ShiftedClock(TimeSpan.FromMinutes(10));
        await _site.FoundAsync();
        await RestartAndWaitAsync(copies: 4);
        await _site.StopAsync();
        Stale.Unplug();
        _site.Clock = null;
        await _site.RestartAsync();
        await _site.Users.PutAsync("later", S3Users.Small);
        await _site.Services.WaitForCopiesAsync(3);

        await _site.CrashAsync();
        _site.LoseDataFolder();
        Stale.PlugIn();

        Assert.True((await ReadStampAsync(_site.Disks[1])).CompareTo(await ReadStampAsync(Stale)) > 0);
        await _site.RecoverAsync();
    }

    [Fact]
    public async Task A_rebuilt_server_is_ordered_after_the_runs_that_only_an_absent_disk_has_seen()
    {
        await _site.FoundAsync();
        await RestartAndWaitAsync(copies: 4);
        _site.Clock = new ShiftedClock(TimeSpan.FromMinutes(10));
        for (int run = 0; run < 2; run++)
        {
            await _site.StopAsync();
            _site.Disks.ForEach(disk => disk.IsReadOnly = disk != Stale);
            await RestartAndWaitAsync(copies: 1);
        }

        await _site.CrashAsync();
        _site.Disks.ForEach(static disk => disk.IsReadOnly = false);
        _site.LoseDataFolder();
        Stale.Unplug();
        _site.Clock = null;
        await _site.RecoverAsync();
        await _site.Services.WaitForCopiesAsync(3);

        Assert.True((await ReadStampAsync(_site.Disks[1])).CompareTo(await ReadStampAsync(Stale)) > 0);
    }

    [Fact]
    public async Task A_folder_that_was_rebuilt_with_a_fast_clock_is_refused_after_the_next_recovery()
    {
        await RecoverWithFastClockAsync();
        Directory.Move(_site.Data, _site.PathOf("replaced"));
        (await _site.RunAsync("restore", "--from-disks")).Succeeded();

        _site.LoseDataFolder();
        Directory.Move(_site.PathOf("replaced"), _site.Data);

        Assert.Contains("This ledger was replaced", await _site.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_can_be_restored_after_a_recovery_with_a_fast_clock()
    {
        await RecoverWithFastClockAsync();
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.RestartAsync();
        await _site.Users.PutAsync("later", S3Users.Large);
        await _site.StopAsync();

        (await _site.RunAsync("restore", _site.Archive, "--replace", "--discard-newer")).Succeeded();
        await _site.RestartAsync();

        _site.Users.Forget("later");
        await _site.Users.VerifyAsync();
    }

    private static async Task<CommitStamp> ReadStampAsync(SimulatedDisk disk) =>
        (await CopyMark.ReadAsync(new LocalDevice(RecoverySite.FolderOn(disk).Copy), CancellationToken.None))!.Stamp;

    private async Task RestartAndWaitAsync(int copies)
    {
        await _site.RestartAsync();
        await _site.Services.WaitForCopiesAsync(copies);
        await _site.WaitForAsync("the keys are on the disks", recovery => copies < 4 || recovery.KeyShares == 4);
    }

    /// <summary>Rebuilds the data folder, and dates that restore as a clock that is a day ahead would have.</summary>
    private async Task RecoverWithFastClockAsync()
    {
        await _site.FoundAsync();
        await RestartAndWaitAsync(copies: 4);
        await _site.StopAsync();
        _site.LoseDataFolder();
        (await _site.RunAsync("restore", "--from-disks")).Succeeded();

        DateTimeOffset tomorrow = DateTimeOffset.UtcNow.AddDays(1);
        string note = Directory.GetFiles(_site.Data, "restored", SearchOption.AllDirectories).Single();
        await File.WriteAllTextAsync(note, tomorrow.ToString("O", CultureInfo.InvariantCulture));
        _site.Disks.ForEach(disk => RecoverySite.FolderOn(disk).RecordTakeover(tomorrow));
        await RestartAndWaitAsync(copies: 4);
        await _site.Users.VerifyAsync();
        await _site.StopAsync();
    }
}
