using System.Text;

namespace Walrus.Storage.Devices;

/// <summary>The device under a file system, as an administrator finds it in the machine.</summary>
/// <param name="Path">The path of the whole device, such as /dev/sdb, /dev/md0 or /dev/mapper/vault.</param>
/// <param name="Serial">
/// The serial number on the disk's label, or null if Linux does not know it. Those of several disks are separated by commas.
/// </param>
internal sealed record BlockDevice(string Path, string? Serial)
{
    private const string MapperFolder = "/dev/mapper/";

    // SCSI's page of the serial number begins with its type and its length.
    private const int PageHeaderBytes = 4;

    /// <summary>Returns the device of a mount, or null if it has none, as with tmpfs and ZFS, or if this is not Linux.</summary>
    /// <param name="sysfs">The folder in which Linux describes its devices.</param>
    public static BlockDevice? Find(Mount mount, string sysfs = "/sys")
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            return FindLink(mount, sysfs) is { } link ? Describe(link, sysfs) : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A failing disk may vanish during the search, and a container may hide a part of the tree. Neither may stop the server.
            return null;
        }
    }

    private static BlockDevice Describe(string link, string sysfs)
    {
        string device = FindWholeDevice(link);
        IEnumerable<string> disks = ListBtrfsMembers(link, sysfs).DefaultIfEmpty(link).SelectMany(ListDisks);
        string[] serials = [.. disks.Select(ReadSerial).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
        string path = ReadText($"{device}/dm/name") is { } name ? MapperFolder + name : $"/dev/{NameOf(device)}";
        return new BlockDevice(path, serials is [] ? null : string.Join(", ", serials));
    }

    /// <summary>Finds a mount's device by its number. The number of a btrfs belongs to no device, so there the source decides.</summary>
    private static string? FindLink(Mount mount, string sysfs)
    {
        string numbered = $"{sysfs}/dev/block/{mount.FileSystem}";
        if (Directory.Exists(numbered))
            return numbered;
        if (mount.Source is not { } source || !source.StartsWith("/dev/", StringComparison.Ordinal))
            return null;

        // A service or a container has no files for the disks in its /dev, so the name is looked up in sysfs.
        string[] devices = ListFolders($"{sysfs}/class/block");
        if (source.StartsWith(MapperFolder, StringComparison.Ordinal))
            return Array.Find(devices, device => ReadText($"{device}/dm/name") == source[MapperFolder.Length..]);
        return Array.Find(devices, device => $"/dev/{NameOf(device)}" == source);
    }

    /// <summary>Lists the devices of the btrfs that this device belongs to, if any. Its mount names only one of them.</summary>
    private static IEnumerable<string> ListBtrfsMembers(string link, string sysfs)
    {
        string name = NameOf(Mount.ResolveLinks(link));
        return from fileSystem in ListFolders($"{sysfs}/fs/btrfs")
               where Directory.Exists($"{fileSystem}/devices/{name}")
               from member in ListFolders($"{fileSystem}/devices")
               select member;
    }

    /// <summary>Follows the layers of LUKS, LVM and md down to the disks.</summary>
    private static IEnumerable<string> ListDisks(string link)
    {
        string device = FindWholeDevice(link);
        string[] lower = ListFolders($"{device}/slaves");
        return lower is [] ? [device] : lower.SelectMany(ListDisks);
    }

    private static string FindWholeDevice(string link)
    {
        string device = Mount.ResolveLinks(link);
        return File.Exists($"{device}/partition") ? Directory.GetParent(device)!.FullName : device;
    }

    private static string NameOf(string device) => System.IO.Path.GetFileName(device);

    private static string[] ListFolders(string folder) => Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];

    private static string? ReadSerial(string disk) =>
        ReadText($"{disk}/serial") ?? ReadText($"{disk}/device/serial") ?? ReadText($"{disk}/device/vpd_pg80", PageHeaderBytes);

    private static string? ReadText(string file, int skipped = 0)
    {
        try
        {
            using FileStream stream = File.OpenRead(file);
            byte[] bytes = new byte[256];
            byte[] printable = [.. bytes.Take(stream.Read(bytes)).Skip(skipped).Where(static letter => letter is >= 32 and < 127)];
            return Encoding.ASCII.GetString(printable).Trim() is { Length: > 0 } text ? text : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Each kind of device has only one of these files, and a failed one may refuse to answer.
            return null;
        }
    }
}
