using System.Globalization;
using Walrus.Core.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Storage;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// The <c>recovery</c> folder on a disk. It is outside <c>slivers</c>, because earlier releases would mistake a folder there for a node.
/// </summary>
internal sealed record RecoveryFolder(string Disk)
{
    public string Root => Path.Combine(Disk, "recovery");

    public string Copy => Path.Combine(Root, "copy");

    /// <summary>The folder in which a damaged recovery copy is kept until its replacement is complete.</summary>
    public string Damaged => Path.Combine(Root, "damaged");

    public string Keys => Path.Combine(Root, "keys");

    private string TakeoverFile => Path.Combine(Root, "taken-over");

    /// <summary>Lists the recovery folders that exist on the configured disks and in the data folder.</summary>
    public static RecoveryFolder[] List(ServerOptions options)
    {
        if (options is not { DataFolder: { } data, Slivers: StorageKind.Local })
            return [];
        IEnumerable<string> disks = (options.Disks ?? []).Append(DiskFolders.Normalize(data)).Distinct();
        return [.. disks.Select(static disk => new RecoveryFolder(disk)).Where(static folder => Directory.Exists(folder.Root))];
    }

    /// <summary>Returns whether an exception means that a disk has failed, or that a file on it is damaged.</summary>
    public static bool IsDiskFault(Exception failure) =>
        failure is IOException or UnauthorizedAccessException or StorageException or InvalidDataException;

    /// <summary>Returns the time at which a data folder was last rebuilt from this disk, or null.</summary>
    public DateTimeOffset? FindTakeover() =>
        File.Exists(TakeoverFile) && DateTimeOffset.TryParse(File.ReadAllText(TakeoverFile), CultureInfo.InvariantCulture, out var time)
            ? time
            : null;

    public void RecordTakeover(DateTimeOffset time) =>
        DurableFile.Replace(TakeoverFile, time.ToString("O", CultureInfo.InvariantCulture));
}
