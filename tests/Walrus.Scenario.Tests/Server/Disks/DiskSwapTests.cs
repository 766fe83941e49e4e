using Walrus.Client.Json;
using Walrus.Network.Support.Node.Support;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Replaces disks while the server runs. Each of the four disks holds one node.</summary>
[LinuxOnly]
public sealed class DiskSwapTests : IAsyncLifetime
{
    private readonly SimulatedServer _server = new();
    private SimulatedDisk[] _disks = [];
    private CompactBlob _blob = null!;

    public async ValueTask InitializeAsync()
    {
        _disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(_disks);
        _blob = await CompactBlob.StoreAsync(_server.Gateway, 200_000);
        await _server.WaitUntilHealthyAsync();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_blank_disk_is_rebuilt_without_a_restart_and_still_counts_after_one(bool isMissingAtStart)
    {
        await UnplugAsync(_disks[1]);
        if (isMissingAtStart)
            await _server.RestartAsync(_disks);
        await _server.StoreAsync(1);
        await WaitForHealthAsync($"mount a blank disk at {_disks[1].Folder}");

        _disks[1] = _server.Hardware.Add(_disks[1].Folder);
        Assert.Equal("disk-2", (await WaitForFullMarginAsync()).Disk(_disks[1].Folder).Name);
        await Until(
            "the new disk names its ledger", () => Directory.GetFiles(_disks[1].Folder, "ledger-?", SearchOption.AllDirectories) is not []);

        await _server.RestartAsync(_disks);
        await UnplugAsync(_disks[0]);
        await _blob.AssertReadsAsync(_server.Gateway);
        await _server.AssertAllBlobsReadAsync();
    }

    [Fact]
    public async Task A_blank_disk_is_refused_while_too_few_shards_are_left_and_accepted_when_another_disk_returns()
    {
        await UnplugAsync(_disks[0]);
        await UnplugAsync(_disks[1]);
        SimulatedDisk blank = _server.Hardware.Add(_disks[1].Folder);

        await WaitForHealthAsync("a compact blob needs 7. Mount the original disks");
        Assert.Empty(Directory.GetFileSystemEntries(blank.Folder));

        await _server.StopAsync();
        Assert.Contains("a compact blob needs 7", await _server.RefusalAsync(_disks), StringComparison.Ordinal);
        _disks[0].PlugIn();
        await _server.RestartAsync(_disks);
        await WaitForFullMarginAsync();
    }

    [Fact]
    public async Task An_empty_mount_point_on_another_file_system_does_not_replace_a_disk()
    {
        string point = Path.Combine(_server.Hardware.Add("srv").Folder, "e");
        Directory.CreateDirectory(point);
        SimulatedDisk disk = _server.Hardware.Add(point);
        await _server.RestartAsync([.. _disks, disk]);

        await UnplugAsync(disk);

        await WaitForHealthAsync($"nothing is mounted at {point}");
        Assert.Empty(Directory.GetFileSystemEntries(point));
    }

    [Fact]
    public async Task An_empty_mount_point_and_a_disk_with_slivers_are_refused_until_a_blank_disk_is_mounted()
    {
        string folder = _disks[0].Folder;
        await UnplugAsync(_disks[0]);
        Directory.CreateDirectory(folder);
        await WaitForHealthAsync($"{folder} is on the disk of the system");
        Assert.Empty(Directory.GetFileSystemEntries(folder));

        SimulatedDisk copy = _server.Hardware.Add("copy");
        copy.CopyFrom(_disks[1]);
        copy.Unplug();
        copy.PlugIn(folder);
        await WaitForHealthAsync($"{folder} has slivers. Restart the server");

        copy.Unplug();
        _server.Hardware.Add(folder);
        await WaitForFullMarginAsync();
    }

    private async Task UnplugAsync(SimulatedDisk disk)
    {
        disk.Unplug();
        await WaitForHealthAsync($"at {disk.Folder} has failed");
    }

    private Task<NetworkStatusBody> WaitForFullMarginAsync() => _server.Gateway.WaitForAsync(
        "every disk is rebuilt",
        static status => status.IsSettled() && status is { Status: NetworkStatusBody.Healthy, DiskTolerance.Reads: 1 });

    private async Task WaitForHealthAsync(string text)
    {
        string health = "";
        await Until(
            $"/health says: {text}",
            async () => (health = await _server.Gateway.GetTextAsync("/health")).Contains(text, StringComparison.Ordinal),
            () => health);
    }
}
