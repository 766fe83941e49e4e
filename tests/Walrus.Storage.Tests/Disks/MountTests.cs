using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Disks;

[LinuxOnly]
public sealed class MountTests
{
    private static readonly string[] Table =
    [
        "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw",
        "21 20 8:17 / /mnt/a rw - xfs /dev/sdb1 rw",
        "22 21 8:33 / /mnt/a rw - xfs /dev/sdc1 rw",
        @"23 20 0:51 / /mnt/my\040photos rw - zfs tank/photos rw",
        "24 20 8:1 /mnt/b /mnt/b rw master:1 - ext4 /dev/sda1 rw",
    ];

    [Theory]
    [InlineData("/mnt/a/walrus", "8:33")]
    [InlineData("/mnt/ab", "8:1")]
    [InlineData("/mnt/b", "8:1")]
    [InlineData("/mnt/my photos/walrus", "tank")]
    public void A_folder_resolves_to_the_innermost_and_most_recent_mount(string folder, string fileSystem) =>
        Assert.Equal(fileSystem, Mount.Find(folder, Table.Select(Mount.Parse))?.FileSystem);
}
