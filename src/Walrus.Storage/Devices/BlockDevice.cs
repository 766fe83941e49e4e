using System.Text;

namespace Walrus.Storage.Devices;

/// <summary>The disk under a file system, as an administrator finds it in the machine.</summary>
/// <param name="Path">The path of the whole device, such as /dev/sdb.</param>
/// <param name="Serial">The serial number on its label, or null if Linux does not know it.</param>
internal sealed record BlockDevice(string Path, string? Serial)
{
    // SCSI's page of the serial number begins with its type and its length.
    private const int PageHeaderBytes = 4;

    /// <summary>Returns the disk of a mount, or null if it has none, as with tmpfs and ZFS, or if this is not Linux.</summary>
    /// <param name="devices">The folder that has a link for each device number.</param>
    public static BlockDevice? Find(Mount mount, string devices = "/sys/dev/block")
    {
        string link = $"{devices}/{mount.FileSystem}";
        if (!OperatingSystem.IsLinux() || !Directory.Exists(link))
            return null;
        DirectoryInfo disk = new(Mount.ResolveLinks(link));
        if (File.Exists($"{disk.FullName}/partition"))
            disk = disk.Parent!;
        string? serial = ReadText($"{disk.FullName}/serial") ?? ReadText($"{disk.FullName}/device/serial")
            ?? ReadText($"{disk.FullName}/device/vpd_pg80", PageHeaderBytes);
        return new BlockDevice(ReadText($"{disk.FullName}/dm/name") is { } name ? $"/dev/mapper/{name}" : $"/dev/{disk.Name}", serial);
    }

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
