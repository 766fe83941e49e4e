using Walrus.Client.Json;
using Walrus.Network.Support.Node.Support;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Each of the four disks holds one node, and reads survive two failures.</summary>
[LinuxOnly]
public sealed class ReplacedDiskTests : IAsyncLifetime
{
    private const string Flag = "--disks-were-replaced";

    private readonly SimulatedServer _server = new();
    private SimulatedDisk[] _disks = [];

    public async ValueTask InitializeAsync()
    {
        // The mount points are on a separate file system, like the host's file system when the server runs in a container.
        string[] paths = ["host/a", "host/b", "host/c", "host/d"];
        SimulatedDisk host = _server.Hardware.Add("host");
        foreach (string path in paths)
            Directory.CreateDirectory(Path.Combine(host.Folder, Path.GetFileName(path)));
        _disks = _server.AddDisks(paths);
        await _server.RestartAsync(_disks);
        await StoreAndStopAsync();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Replacing_more_disks_than_reads_tolerate_is_rejected_and_changes_nothing()
    {
        SimulatedDisk[] blank = Array.ConvertAll(_disks[..3], Replace);
        Assert.Contains(Flag, await _server.RefusalAsync(_disks), StringComparison.Ordinal);
        Assert.All(blank, static disk => Assert.Empty(Directory.GetFileSystemEntries(disk.Folder)));

        blank[0].Unplug();
        _disks[0].PlugIn();
        await _server.RestartAsync(_disks);
        await _server.WaitUntilHealthyAsync();
        await _server.StopAsync();

        // The two repaired disks are now enough to read every blob.
        Replace(_disks[0]);
        Replace(_disks[3]);
        await _server.RestartAsync(_disks);
        await _server.AssertAllBlobsReadAsync();
    }

    [Fact]
    public async Task Compact_blobs_allow_fewer_disks_to_be_replaced_and_are_healed_and_scrubbed()
    {
        await _server.RestartAsync(_disks);
        CompactBlob blob = await CompactBlob.StoreAsync(_server.Gateway, 200_000);
        Assert.Equal(new ToleranceBody(Writes: 1, Reads: 1, FullReads: 2), (await _server.WaitUntilHealthyAsync()).DiskTolerance);
        await _server.StopAsync();

        SimulatedDisk[] blank = Array.ConvertAll(_disks[..2], Replace);
        Assert.Contains("a compact blob needs", await _server.RefusalAsync(_disks), StringComparison.Ordinal);
        blank[0].Unplug();
        _disks[0].PlugIn();
        await _server.RestartAsync(_disks);
        await _server.WaitUntilHealthyAsync();
        await blob.AssertScrubHealsAsync(_server.Services);

        await _server.RestartAsync(_disks[..3]);
        await _server.Gateway.WaitForAsync("the disk is empty", status => status.Disk(_disks[3].Folder).State == DiskBody.Empty);
        Assert.Contains("compact blobs would not survive its loss", await _server.Gateway.PrintStatusAsync(), StringComparison.Ordinal);
        await blob.AssertReadsAsync(_server.Gateway);
    }

    [Fact]
    public async Task Replacing_another_disk_is_rejected_until_earlier_replacements_are_repaired()
    {
        Replace(_disks[0]).Fill();
        Replace(_disks[1]).Fill();
        await _server.RestartAsync(_disks);
        await _server.StopAsync();

        Replace(_disks[2]);
        Assert.Contains("have not healed yet", await _server.RefusalAsync(_disks), StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_forced_replacement_lost_blobs_are_reported_without_client_reads()
    {
        SimulatedDisk[] blank = Array.ConvertAll(_disks, Replace);
        await _server.RestartAsync(_disks, Flag);
        NetworkStatusBody lost = await _server.Gateway.WaitForAsync("the loss shows", static status => status.Has("blobs_unreadable"));
        Assert.Equal((NetworkStatusBody.Degraded, -1), (lost.Status, lost.DiskTolerance!.Reads));
        Assert.StartsWith("Degraded", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        Assert.Contains("Some blobs cannot be read, such as", await _server.Gateway.PrintStatusAsync(), StringComparison.Ordinal);

        await _server.StopAsync();
        Array.ForEach(blank, static disk => disk.Unplug());
        Array.ForEach(_disks, static disk => disk.PlugIn());
        Assert.Contains("also brings back earlier disks", await _server.RefusalAsync(_disks), StringComparison.Ordinal);
        await _server.RestartAsync(_disks, Flag);
        await _server.WaitUntilHealthyAsync();
        await _server.AssertAllBlobsReadAsync();
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Epochs_still_advance_after_a_forced_replacement_has_lost_blobs(int replaced)
    {
        Array.ForEach(_disks[..replaced], disk => Replace(disk));
        await _server.RestartAsync(_disks, Flag);
        await _server.RestartAsync(_disks);

        // Each call returns only after a quorum has attested the new epoch.
        await DevelopmentControls.AdvanceAsync(_server.Gateway, epochs: 1);
        await DevelopmentControls.AdvanceAsync(_server.Gateway, epochs: 1);
    }

    [Fact]
    public async Task Restoring_old_copies_of_more_disks_than_reads_tolerate_is_rejected()
    {
        SimulatedDisk[] snapshots = _server.AddDisks("old-a", "old-b", "old-c");
        for (int i = 0; i < snapshots.Length; i++)
            snapshots[i].CopyFrom(_disks[i]);
        await _server.RestartAsync(_disks);
        await StoreAndStopAsync();

        for (int i = 0; i < snapshots.Length; i++)
        {
            snapshots[i].Unplug();
            _disks[i].Unplug();
            snapshots[i].PlugIn(_disks[i].Folder);
        }

        Assert.Contains(Flag, await _server.RefusalAsync(_disks), StringComparison.Ordinal);

        snapshots[0].Unplug();
        _disks[0].PlugIn();
        await _server.RestartAsync(_disks);
        await _server.AssertAllBlobsReadAsync();
    }

    [Fact]
    public async Task Replacing_two_disks_is_rejected_while_a_third_is_missing_uploads()
    {
        _disks[0].Fill(leaving: 1 << 20);
        await _server.RestartAsync(_disks);
        await _server.Gateway.WaitForAsync("the disk is full", status => status.Disk(_disks[0].Folder).State == DiskBody.Full);

        // The server stops before the full node has noticed the blob.
        await _server.StoreAsync(1);
        await _server.StopAsync();

        Replace(_disks[1]);
        Replace(_disks[2]);
        Assert.Contains("have not healed yet", await _server.RefusalAsync(_disks), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unplugging_disks_before_they_are_emptied_is_refused()
    {
        // The new disks have no free space, so no slivers are moved.
        SimulatedDisk[] full = _server.AddDisks("e", "f", "g", "h");
        Array.ForEach(full, static disk => disk.Fill(leaving: 1 << 20));
        await _server.RestartAsync(full);
        await _server.StopAsync();

        Array.ForEach(_disks[..3], static disk => disk.Unplug());
        Assert.Contains($"disk-1 ({_disks[0].Folder})", await _server.RefusalAsync(full), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Empty_mount_points_that_share_a_file_system_count_as_missing()
    {
        _disks[0].Unplug();
        _disks[1].Unplug();
        await _server.RestartAsync(_disks);
        NetworkStatusBody late = await _server.Gateway.WaitForAsync("it responds", static _ => true);
        Assert.All(_disks[..2], disk => Assert.Equal(DiskBody.Missing, late.Disk(disk.Folder).State));
        Assert.All(_disks[..2], static disk => Assert.Empty(Directory.GetFileSystemEntries(disk.Folder)));
    }

    [Fact]
    public async Task An_outdated_copy_of_a_working_disk_is_rejected_and_the_suggested_fix_moves_all_blobs()
    {
        SimulatedDisk copy = _server.Hardware.Add("copy");
        copy.CopyFrom(_disks[0]);
        await _server.RestartAsync(_disks);
        await StoreAndStopAsync();

        SimulatedDisk[] changed = [copy, .. _disks[1..]];
        string refusal = await _server.RefusalAsync(changed);
        Assert.Contains($"{copy.Folder} is an outdated copy of {_disks[0].Folder}", refusal, StringComparison.Ordinal);

        Directory.Move(Path.Combine(copy.Folder, "slivers"), Path.Combine(copy.Folder, "aside"));
        await _server.RestartAsync(changed);
        await _server.Gateway.WaitForAsync("the old disk is empty", status => status.Disk(_disks[0].Folder).State == DiskBody.Empty);
        await _server.AssertAllBlobsReadAsync();
    }

    [Fact]
    public async Task An_up_to_date_copy_of_a_disk_replaces_the_original()
    {
        SimulatedDisk copy = _server.Hardware.Add("copy");
        copy.CopyFrom(_disks[0]);
        await _server.RestartAsync([copy, .. _disks[1..]]);
        Assert.Equal("disk-1", (await _server.WaitUntilHealthyAsync()).Disk(copy.Folder).Name);
    }

    private SimulatedDisk Replace(SimulatedDisk disk)
    {
        disk.Unplug();
        return _server.Hardware.Add(disk.Folder);
    }

    private async Task StoreAndStopAsync()
    {
        await _server.StoreAsync(2);
        await _server.WaitUntilHealthyAsync();
        await _server.StopAsync();
    }
}
