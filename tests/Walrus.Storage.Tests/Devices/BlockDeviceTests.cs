using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Finds disks in a folder that is laid out like Linux's sysfs.</summary>
[LinuxOnly]
public sealed class BlockDeviceTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("serial", "WD-1234\n", "WD-1234")]
    [InlineData("device/serial", "  WD-1234  \n", "WD-1234")]
    [InlineData("device/vpd_pg80", "\0\0\0$     WD-1234", "WD-1234")]
    [InlineData("size", "1000\n", null)]
    public void A_partition_leads_to_its_disk_and_the_serial_number(string file, string content, string? serial)
    {
        Directory.CreateDirectory(_root.Of("sdb/sdb1"));
        Directory.CreateDirectory(_root.Of("sdb/device"));
        File.WriteAllText(_root.Of("sdb/sdb1/partition"), "1");
        File.WriteAllText(_root.Of($"sdb/{file}"), content);
        Directory.CreateSymbolicLink(_root.Of("8:17"), "sdb/sdb1");

        Assert.Equal(new BlockDevice("/dev/sdb", serial), BlockDevice.Find(new Mount("/mnt/b", "8:17", "8:17"), _root.Path));
        Assert.Null(BlockDevice.Find(new Mount("/mnt/b", "0:40", "0:40"), _root.Path));
    }
}
