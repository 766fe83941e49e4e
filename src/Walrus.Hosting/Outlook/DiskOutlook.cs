using Walrus.Client.Text;
using Walrus.Grains.Outlook;

namespace Walrus.Hosting.Outlook;

/// <summary>A part of the process that writes to a folder.</summary>
internal sealed record DiskUser(string Name, string Folder, bool IsNode = false);

/// <summary>The free space on each file system that this process writes to. A disk is named after its first user.</summary>
internal sealed class DiskOutlook(DiskUser[] users) : IOutlookSource
{
    // With less than this, and less than a twentieth of the disk, a gateway refuses uploads.
    private const long Reserve = 256L << 20;

    private DiskUser[][]? _disks;

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        _disks ??= GroupByDisk(users, Directory.GetLogicalDrives());
        return new(Array.ConvertAll(_disks, Describe));
    }

    /// <summary>Leaves out network shares on Windows, which have no <see cref="DriveInfo"/>.</summary>
    internal static DiskUser[][] GroupByDisk(DiskUser[] users, string[] mountPoints) =>
    [
        .. from user in users
           let folder = Resolve(new DirectoryInfo(user.Folder))
           where !folder.StartsWith(@"\\", StringComparison.Ordinal)
           let mountPoint = mountPoints.Where(point => Contains(point, folder)).MaxBy(static point => point.Length)
           group user with { Folder = folder } by mountPoint into disk
           select disk.ToArray(),
    ];

    private static bool Contains(string parent, string folder) =>
        WithSeparator(folder).StartsWith(WithSeparator(parent), StringComparison.OrdinalIgnoreCase);

    private static string WithSeparator(string path) => Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;

    /// <summary>The path without symbolic links, as far as it exists.</summary>
    private static string Resolve(DirectoryInfo folder)
    {
        if (folder.Parent is not { } parent)
            return folder.FullName;
        if (!folder.Exists)
            return Resolve(parent);
        string path = Path.Combine(Resolve(parent), folder.Name);
        return Directory.ResolveLinkTarget(path, returnFinalTarget: true) is { } target ? Resolve(new(target.FullName)) : path;
    }

    private static OutlookEntry Describe(DiskUser[] sharing)
    {
        DiskUser first = sharing[0];
        string title = sharing.Count(static user => user.IsNode) switch
        {
            0 => $"The {first.Name} disk",
            1 => $"The disk of {first.Name}",
            int nodes => $"The disk of {first.Name} and {RoundText.Count(nodes - 1, "other node")}",
        };
        OutlookEntry entry = new(OutlookKind.Disk, first.Name, title, "Its free space cannot be read.");
        DriveInfo drive = new(first.Folder);
        if (!drive.IsReady)
            return entry with { IsAtRisk = true, Remedy = "Check that it is mounted." };

        (long free, long total) = (drive.AvailableFreeSpace, drive.TotalSize);
        return entry with
        {
            State = $"{RoundText.Size(free)} of {RoundText.Size(total)} free.",
            Left = free,
            IsAtRisk = free < Math.Min(Reserve, total / 20),
            Consequence = "A full disk takes no uploads.",
            Remedy = first.IsNode ? "Free some space, enlarge the disk, or add a node on another disk." : "Free some space, or enlarge it.",
        };
    }
}
