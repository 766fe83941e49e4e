using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests a production server on real file systems, where disk errors come from the kernel and not from a fake device.</summary>
[Needs(Tool.Root, Tool.Ext4)]
public sealed class RealDiskTests : IAsyncLifetime
{
    private readonly Ext4Server _server = new();

    public async ValueTask InitializeAsync() => await _server.MountDisksAsync(bytes: 128 << 20);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_put_is_acknowledged_whose_sync_failed(bool failsDataFolder)
    {
        Ext4Disk[] failing = failsDataFolder ? [await _server.MountDataFolderAsync()] : _server.Disks;
        await _server.StartAsync();
        Assert.True(await _server.TryPutAsync(1_000_000));

        foreach (Ext4Disk disk in failing)
            await disk.ExhaustPoolAsync();
        bool[] results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _server.TryPutAsync(1_000_000)));

        // A put may succeed even though the data folder's disk cannot allocate new blocks. The put writes only small records there, which
        // can fit in blocks that are already allocated.
        if (!failsDataFolder)
            Assert.DoesNotContain("Healthy", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        Assert.True(failsDataFolder || !results.Contains(true));
        await _server.KillAsync();
        foreach (Ext4Disk disk in failing)
            await disk.RebootAsync();
        await _server.StartAsync();
        await _server.AssertAllObjectsReadAsync();
        Assert.True(await _server.TryPutAsync(1_000_000));
    }

    [Fact]
    public async Task A_service_takes_a_new_disk_into_service_or_advises_a_restart_if_it_cannot_see_it()
    {
        // Let the server write anywhere on disk 0, as the manual recommends. On disk 1, let it write only to its own folder, as in release
        // 1.3.
        string[] writable = [_server.Disks[0].Point, _server.FolderOf(1), _server.Disks[2].Point, _server.Disks[3].Point];
        await _server.StartAsync(_server.IsolateLikeSystemd(writable));
        Assert.True(await _server.TryPutAsync(2_000_000));

        await _server.KillDiskAsync(0);
        Assert.Contains("within a minute", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        await _server.ReplaceDiskAsync(0);
        await _server.WaitForFullMarginAsync();

        await _server.KillDiskAsync(1);
        await _server.AssertAllObjectsReadAsync();
        await _server.ReplaceDiskAsync(1);
        Assert.Contains("restart the server, which cannot see", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        await _server.KillAsync();
        await _server.StartAsync();
        await _server.WaitForFullMarginAsync();
    }
}
