using System.Text.RegularExpressions;

namespace Walrus.Storage.Devices;

/// <summary>The file system that holds a folder.</summary>
/// <param name="Point">The mount point.</param>
/// <param name="FileSystem">An identifier that is equal for local folders that share their free space.</param>
/// <param name="Disk">An identifier that is equal for local folders known to share a disk. Partitions are resolved only on Linux.</param>
internal sealed partial record Mount(string Point, string FileSystem, string Disk)
{
    private const string LinuxTable = "/proc/self/mountinfo";

    /// <summary>Whether the mount exposes only a subfolder of its file system, as is common for services and containers.</summary>
    public bool IsSubfolder { get; init; }

    /// <summary>What is mounted, such as /dev/sdb1 or tmpfs. Null if this is not Linux.</summary>
    public string? Source { get; init; }

    /// <summary>Whether the files end with the container: those in memory, an anonymous Docker volume or a pod's emptyDir.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Finds the mount of a folder, which need not exist. This reads the system's mount table, so cache the result.</summary>
    public static Mount Of(string folder)
    {
        string path = ResolveLinks(folder);
        IEnumerable<Mount> mounts = File.Exists(LinuxTable)
            ? File.ReadAllLines(LinuxTable).Select(Parse)
            : Directory.GetLogicalDrives().Select(At);
        Mount mount = Find(path, mounts) ?? At(Path.GetPathRoot(path)!);
        return mount with { Disk = FindWholeDisk(mount.FileSystem) };
    }

    /// <summary>Returns the full path, with symbolic links resolved in the part that exists.</summary>
    public static string ResolveLinks(string folder)
    {
        DirectoryInfo info = new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder)));
        if (info.Parent is not { } parent)
            return info.FullName;
        string path = Path.Combine(ResolveLinks(parent.FullName), info.Name);
        FileSystemInfo? target = info.Exists ? Directory.ResolveLinkTarget(path, returnFinalTarget: true) : null;
        return target is null ? path : ResolveLinks(target.FullName);
    }

    /// <summary>Returns whether a path is at or below the mount point.</summary>
    public bool Contains(string path)
    {
        StringComparison comparison = OperatingSystem.IsLinux() ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;
        return WithSeparator(path).StartsWith(WithSeparator(Point), comparison);
    }

    /// <summary>Finds the innermost mount that contains a path. If several share a mount point, the last one hides the others.</summary>
    internal static Mount? Find(string path, IEnumerable<Mount> mounts) =>
        mounts.Where(mount => mount.Contains(path)).Reverse().MaxBy(static mount => mount.Point.Length);

    /// <summary>
    /// Parses a line of Linux's mount table. The datasets of a ZFS pool count as shared storage, although their device numbers differ.
    /// </summary>
    internal static Mount Parse(string line)
    {
        string[] fields = line.Split(' ');
        int separator = Array.IndexOf(fields, "-");
        (string type, string source) = (fields[separator + 1], fields[separator + 2]);
        string fileSystem = type == "zfs" ? source.Split('/')[0] : fields[2];
        return new Mount(Unescape(fields[4]), fileSystem, fileSystem)
        {
            IsSubfolder = fields[3] != "/",
            IsTemporary = type == "tmpfs" || TemporaryVolume().IsMatch(fields[3]),
            Source = Unescape(source),
        };
    }

    private static string Unescape(string field) =>
        OctalEscape().Replace(field, static escape => $"{(char)Convert.ToInt32(escape.Value[1..], 8)}");

    private static Mount At(string point) => new(point, point, point);

    private static string FindWholeDisk(string device)
    {
        string folder = $"/sys/dev/block/{device}";
        if (!OperatingSystem.IsLinux() || !File.Exists($"{folder}/partition"))
            return device;
        return Path.GetDirectoryName(ResolveLinks(folder))!;
    }

    private static string WithSeparator(string path) => Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex OctalEscape();

    [GeneratedRegex(@"/volumes/([0-9a-f]{64}/_data$|kubernetes\.io~empty-dir/)")]
    private static partial Regex TemporaryVolume();
}
