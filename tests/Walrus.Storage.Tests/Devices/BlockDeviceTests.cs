using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Finds disks in a folder that is laid out like Linux's sysfs.</summary>
[LinuxOnly]
public sealed class BlockDeviceTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    public BlockDeviceTests()
    {
        AddDisk("sdb", "8:16", "8:17", "WD-B");
        AddDisk("sdc", "8:32", "8:33", "WD-C");
    }

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("serial", "WD-1234\n", "WD-1234")]
    [InlineData("device/serial", "  WD-1234  \n", "WD-1234")]
    [InlineData("device/vpd_pg80", "\0\0\0$     WD-1234", "WD-1234")]
    [InlineData("size", "1000\n", null)]
    public void A_partition_leads_to_its_disk_and_the_serial_number(string file, string content, string? serial)
    {
        AddDisk("sdd", "8:48", "8:49", serial: null);
        Write($"devices/sdd/{file}", content);

        Assert.Equal(new BlockDevice("/dev/sdd", serial), Find("8:49", "ext4 /dev/sdd1"));
    }

    [Theory]
    [InlineData("tmpfs tmpfs")]
    [InlineData("zfs sdb")]
    [InlineData("btrfs /dev/sdz")]
    [InlineData("btrfs /dev/mapper/")]
    public void A_file_system_without_a_known_device_has_none(string typeAndSource) => Assert.Null(Find("0:40", typeAndSource));

    [Fact]
    public void A_logical_volume_on_an_encrypted_partition_leads_to_the_disk()
    {
        AddMapping("dm-0", "253:0", "vault", "sdb/sdb1");
        AddMapping("dm-1", "253:1", "pool-objects", "dm-0");

        Assert.Equal(new BlockDevice("/dev/mapper/pool-objects", "WD-B"), Find("253:1", "xfs /dev/mapper/pool-objects"));
    }

    [Fact]
    public void A_partition_of_an_array_leads_to_all_its_disks()
    {
        AddDevice("md0", "9:0", "sdc/sdc1", "sdb/sdb1");
        AddPartition("md0/md0p1", "259:0");

        Assert.Equal(new BlockDevice("/dev/md0", "WD-B, WD-C"), Find("259:0", "ext4 /dev/md0p1"));
    }

    [Fact]
    public void A_disk_with_two_paths_is_named_once()
    {
        AddDisk("sdd", "8:48", "8:49", "WD-B");
        AddMapping("dm-0", "253:0", "mpatha", "sdb", "sdd");

        Assert.Equal(new BlockDevice("/dev/mapper/mpatha", "WD-B"), Find("253:0", "ext4 /dev/mapper/mpatha"));
    }

    [Fact]
    public void A_btrfs_is_found_by_its_source()
    {
        AddMapping("dm-0", "253:0", "my vault", "sdc");
        Link("fs/btrfs/first/devices/sdb1", "sdb/sdb1");
        Link("fs/btrfs/second/devices/dm-0", "dm-0");
        Write("fs/btrfs/features/raid56", "0");

        Assert.Equal(new BlockDevice("/dev/sdb", "WD-B"), Find("0:40", "btrfs /dev/sdb1"));
        Assert.Equal(new BlockDevice("/dev/mapper/my vault", "WD-C"), Find("0:41", @"btrfs /dev/mapper/my\040vault"));
    }

    [Fact]
    public void A_btrfs_on_several_disks_leads_to_all_of_them()
    {
        Link("fs/btrfs/first/devices/sdb1", "sdb/sdb1");
        Link("fs/btrfs/first/devices/sdc", "sdc");

        Assert.Equal(new BlockDevice("/dev/sdc", "WD-B, WD-C"), Find("0:40", "btrfs /dev/sdc"));
    }

    private BlockDevice? Find(string number, string typeAndSource) =>
        BlockDevice.Find(Mount.Parse($"36 35 {number} / /mnt/b rw,noatime shared:1 - {typeAndSource} rw"), _root.Path);

    private void AddDisk(string name, string number, string partitionNumber, string? serial)
    {
        AddDevice(name, number);
        AddPartition($"{name}/{name}1", partitionNumber);
        if (serial is not null)
            Write($"devices/{name}/device/serial", serial);
    }

    private void AddMapping(string device, string number, string name, params string[] lower)
    {
        AddDevice(device, number, lower);
        Write($"devices/{device}/dm/name", $"{name}\n");
    }

    private void AddDevice(string device, string number, params string[] lower)
    {
        Directory.CreateDirectory(_root.Of($"devices/{device}/slaves"));
        Register(device, number);
        foreach (string other in lower)
            Link($"devices/{device}/slaves/{Path.GetFileName(other)}", other);
    }

    private void AddPartition(string device, string number)
    {
        Write($"devices/{device}/partition", "1\n");
        Register(device, number);
    }

    private void Register(string device, string number)
    {
        Link($"dev/block/{number}", device);
        Link($"class/block/{Path.GetFileName(device)}", device);
    }

    /// <summary>Creates a relative link, as all in sysfs are.</summary>
    private void Link(string link, string device) =>
        Directory.CreateSymbolicLink(_root.Of(link), Path.GetRelativePath(CreateParent(link), _root.Of($"devices/{device}")));

    private void Write(string file, string content)
    {
        CreateParent(file);
        File.WriteAllText(_root.Of(file), content);
    }

    private string CreateParent(string path) => Directory.CreateDirectory(Path.GetDirectoryName(_root.Of(path))!).FullName;
}
