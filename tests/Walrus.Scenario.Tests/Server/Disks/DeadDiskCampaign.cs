using System.Diagnostics;
using Walrus.Client.Json;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Kills a disk of a nearly full production server, waits 40 epochs in real time, and then replaces the disk.</summary>
[Suite(Suite.Disks), Needs(Tool.Root, Tool.Ext4)]
public sealed class DeadDiskCampaign : IAsyncLifetime
{
    private const int DeadEpochs = 40;
    private const int SmallObjectBytes = 100_000;

    private readonly Ext4Server _server = new() { Options = ["--epoch", "5s"] };

    // Use 1 GiB disks, because the test must fill them to 85%. On small disks, uploads would be refused earlier to leave space for rewrites
    // and snapshots.
    public async ValueTask InitializeAsync() => await _server.MountDisksAsync(bytes: 1 << 30);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task A_server_that_is_85_percent_full_outlasts_a_dead_disk_and_rebuilds_its_replacement()
    {
        await _server.StartAsync();
        while (MeasureUse(disk: 0) < 0.85)
            Assert.True(await _server.TryPutAsync(4_000_000), $"With disks {MeasureUse(disk: 0):P0} full: {_server.LastRefusal}");

        Task<bool[]> load = Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _server.TryPutAsync(SmallObjectBytes)));
        await _server.KillDiskAsync(3);
        await load;
        await OutlastDeadDiskAsync();

        await _server.ReplaceDiskAsync(3);
        Stopwatch sinceReplacement = Stopwatch.StartNew();
        await _server.Gateway.WaitForAsync(
            "the rebuild has begun", status => (ulong)status.Disk(_server.FolderOf(3)).StoredBytes > SmallObjectBytes);
        Timing.Report("from the replacement to the rebuild", sinceReplacement.Elapsed, TimeSpan.FromMinutes(1));
        await _server.WaitForFullMarginAsync();

        for (int disk = 0; disk < 3; disk++)
            await AssertReadsSurviveLossOfAsync(disk);
    }

    private async Task OutlastDeadDiskAsync()
    {
        NetworkStatusBody status = await _server.Gateway.WaitForAsync("it responds", static _ => true);
        int[] shards = [.. status.Nodes.Select(static node => node.Shards)];
        for (int passed = 1; passed <= DeadEpochs; passed++)
        {
            uint epoch = status.Epoch;
            status = await _server.Gateway.WaitForAsync("the epoch changes", next => next.Epoch > epoch);
            Assert.Equal(NetworkStatusBody.Degraded, status.Status);
            Assert.Equal(shards, status.Nodes.Select(static node => node.Shards));
            if (passed % 10 == 0)
                Assert.True(await _server.TryPutAsync(SmallObjectBytes), $"After {passed} epochs: {_server.LastRefusal}");
        }

        await _server.AssertAllObjectsReadAsync();
        TestContext.Current.TestOutputHelper!.WriteLine(await _server.Gateway.PrintStatusAsync());
    }

    private async Task AssertReadsSurviveLossOfAsync(int disk)
    {
        await _server.KillDiskAsync(disk);
        await _server.AssertAllObjectsReadAsync();
        await _server.ReplaceDiskAsync(disk);
        await _server.WaitForFullMarginAsync();
    }

    private double MeasureUse(int disk)
    {
        DriveInfo drive = new(_server.FolderOf(disk));
        return 1 - (double)drive.AvailableFreeSpace / drive.TotalSize;
    }
}
