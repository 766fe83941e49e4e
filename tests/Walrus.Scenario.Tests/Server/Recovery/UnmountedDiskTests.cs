using Walrus.Client.Json;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a recovery on a machine whose disks are mounted below a partition of their own.</summary>
[LinuxOnly]
public sealed class UnmountedDiskTests
{
    [Fact]
    public async Task An_empty_mount_point_is_a_missing_disk_after_a_recovery()
    {
        await using RecoverySite site = new(partition: "srv");
        await site.FoundAsync();
        await site.Services.WaitForCopiesAsync(4);
        await site.StopAsync();
        site.LoseDataFolder();
        site.Disks[1].Unplug();
        string point = Directory.CreateDirectory(site.Disks[1].Folder).FullName;

        await site.RecoverAsync();

        Assert.Empty(Directory.GetFileSystemEntries(point));
        await site.Gateway.WaitForAsync("the disk is missed", status => status.Disk(point).State == DiskBody.Missing);
    }
}
