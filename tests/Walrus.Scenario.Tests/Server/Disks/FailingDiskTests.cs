using Walrus.Client.Json;

namespace Walrus.Scenario.Tests.Server.Disks;

[LinuxOnly]
public sealed class FailingDiskTests : IAsyncDisposable
{
    private readonly SimulatedServer _server = new();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task The_status_shows_disks_that_are_full_read_only_or_unplugged()
    {
        SimulatedDisk[] disks = await StartAsync();
        await _server.Gateway.WaitForAsync("all disks count", static status => status.DiskTolerance is { Writes: 1, Reads: 2 });

        await _server.StopAsync();
        disks[0].IsReadOnly = true;
        await _server.RestartAsync(disks);
        disks[1].Fill();
        disks[2].Unplug();
        string[] expected = [DiskBody.ReadOnly, DiskBody.Full, DiskBody.Failed, DiskBody.Ok];
        await _server.Gateway.WaitForAsync(
            "each fault shows", status => disks.Select(disk => status.Disk(disk.Folder).State).SequenceEqual(expected));
        await _server.AssertAllBlobsReadAsync();

        await _server.StopAsync();
        disks[0].IsReadOnly = false;
        disks[1].Unfill();
        disks[2].PlugIn();
        await _server.RestartAsync(disks);
        await _server.WaitUntilHealthyAsync();
        await _server.AssertAllBlobsReadAsync();
    }

    [Fact]
    public async Task A_file_system_that_has_shut_down_is_detected_without_client_reads()
    {
        SimulatedDisk[] disks = await StartAsync();
        disks[0].Failing = DiskCalls.Reads;
        await _server.Gateway.WaitForAsync(
            "the disk does not count", static status => status.Has("disk_failed") && status.DiskTolerance is { Writes: 0, Reads: 1 });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_hung_disk_is_reported_does_not_block_other_disks_and_recovers(bool servesReads)
    {
        _server.Hardware.HangTimeout = TimeSpan.FromSeconds(2);
        SimulatedDisk[] disks = await StartAsync();
        disks[0].Hang(servesReads ? DiskCalls.Writes : DiskCalls.All);
        await _server.StoreAsync(2);
        NetworkStatusBody hung = await _server.Gateway.WaitForAsync("the disk is hung and does not count", status =>
            status.Disk(disks[0].Folder).State == DiskBody.Hung && status.DiskTolerance is { Writes: 0, Reads: 1 });
        Assert.DoesNotContain(hung.Nodes, static node => node.State == NodeStatusBody.Down);
        Assert.Contains("disk_hung: disk-1", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        await _server.StoreAsync(1, length: 1_800_000);
        await _server.AssertAllBlobsReadAsync();

        disks[3].Fill();
        await _server.Gateway.WaitForAsync("the others are still checked", status => status.Disk(disks[3].Folder).State == DiskBody.Full);
        disks[3].Unfill();
        disks[0].Resume();
        await _server.Gateway.WaitForAsync(
            "the disk has caught up", static status => status is { Status: NetworkStatusBody.Healthy, DiskTolerance.Reads: 2 });
    }

    [Fact]
    public async Task The_first_read_that_meets_a_hung_disk_continues_on_the_other_disks()
    {
        SimulatedDisk[] disks = await StartAsync();
        await _server.StoreAsync(4, length: 1_800_000);

        disks[0].Hang(DiskCalls.Reads);
        await _server.AssertAllBlobsReadAsync();

        disks[0].Resume();
    }

    [Fact]
    public async Task Adding_the_recommended_number_of_disks_restores_writes()
    {
        SimulatedDisk[] disks = await StartAsync();
        Array.ForEach(disks[1..], static disk => disk.Fill());
        await WaitForAdviceAsync("add 3 disks");

        await _server.RestartAsync([.. disks, .. _server.AddDisks("e", "f", "g")]);
        await _server.StoreAsync(2);
        Assert.DoesNotContain("disk_full", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        await _server.AssertAllBlobsReadAsync();
    }

    [Fact]
    public async Task Replacing_a_full_disk_shared_by_several_nodes_restores_writes()
    {
        SimulatedDisk[] disks = _server.AddDisks("a", "b");
        await _server.RestartAsync(disks);
        await _server.StoreAsync(2);
        disks[0].Fill();
        await WaitForAdviceAsync("replace each full disk with a larger one");

        await _server.RestartAsync([disks[1], _server.Hardware.Add("larger", size: 2L << 30)]);
        await _server.StoreAsync(2);
        await _server.Gateway.WaitForAsync("the old disk is empty", status => status.Disk(disks[0].Folder).State == DiskBody.Empty);
        await _server.AssertAllBlobsReadAsync();
    }

    private async Task<SimulatedDisk[]> StartAsync()
    {
        SimulatedDisk[] disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(disks);
        await _server.StoreAsync(2);
        await _server.WaitUntilHealthyAsync();
        return disks;
    }

    private async Task WaitForAdviceAsync(string advice) => await Until(
        $"/health says to {advice}",
        async () => (await _server.Gateway.GetTextAsync("/health")).Contains(advice, StringComparison.Ordinal));
}
