using Walrus.Client.Json;

namespace Walrus.Server.Tests.Disks;

[LinuxOnly]
public sealed class FailingDiskTests : IAsyncDisposable
{
    private readonly SimulatedServer _server = new();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task The_status_shows_disks_that_are_full_read_only_or_unplugged()
    {
        SimulatedDisk[] disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(disks);
        await _server.StoreAsync(3);
        Assert.Equal(new ToleranceBody(Writes: 1, Reads: 2), (await _server.WaitUntilHealthyAsync()).DiskTolerance);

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
}
