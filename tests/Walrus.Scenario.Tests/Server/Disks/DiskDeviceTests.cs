using Walrus.Client.Json;
using Walrus.Scenario.Tests.Server.Serving;
using Walrus.Storage.Devices;

namespace Walrus.Scenario.Tests.Server.Disks;

[LinuxOnly]
public sealed class DiskDeviceTests : IAsyncDisposable
{
    private readonly ServedSite _site = new(disks: 4);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_missing_disk_keeps_its_serial_number_across_restarts_and_gets_its_new_name_when_it_returns()
    {
        SimulatedDisk disk = _site.Disks.All.Last();
        _site.Disks.Devices[disk.Id] = new BlockDevice("/dev/sdd", "WD-1234");
        await _site.RestartAsync();
        await _site.StopAsync();
        disk.Unplug();

        await _site.RestartAsync();
        await _site.RestartAsync();
        string printed = await _site.Server.Gateway.PrintStatusAsync();
        Assert.Contains($"disk-4 at {disk.Folder} is the former /dev/sdd, serial number WD-1234.", printed, StringComparison.Ordinal);

        await _site.StopAsync();
        disk.PlugIn();
        _site.Disks.Devices[disk.Id] = new BlockDevice("/dev/md0", "WD-1234, WD-5678");
        await _site.RestartAsync();
        NetworkStatusBody status = await _site.Server.Gateway.WaitForAsync("the disk is back", static status => status.IsSettled());
        Assert.Equal("/dev/md0, serial numbers WD-1234, WD-5678", status.Disk(disk.Folder).DescribeDevice());
    }
}
