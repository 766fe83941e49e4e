using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Matches the folders in <c>--disks</c> with the disks of the previous startup, without writing anything. Disks are identified by their
/// labels, so their order and paths may change.
/// </summary>
internal sealed class DiskSearch(ServerOptions options, KnownDisk[] known)
{
    private readonly string _data = DiskFolders.Normalize(options.DataFolder!);
    private readonly string[] _systemDisks =
        [options.Hardware.FindMount("/").FileSystem, options.Hardware.FindMount(options.DataFolder!).FileSystem];
    private readonly List<Disk> _found = [];

    private IEnumerable<KnownDisk> Unmatched => known.Where(disk => !_found.Exists(found => found.Known.Number == disk.Number));

    /// <summary>
    /// Finds the disks. A known disk that is neither listed nor found counts as missing until it is released, because it may hold the only
    /// copies.
    /// </summary>
    /// <exception cref="OptionException">A new folder cannot be used, or two folders are the same disk.</exception>
    public List<Disk> Run()
    {
        IEnumerable<string> others = known.Select(static disk => disk.Folder).Append(_data).Distinct().Except(options.Disks!);
        List<Sighting> unlisted = [.. others.Select(Inspect)], inspected = [.. options.Disks!.Select(Inspect)];
        List<Sighting> listed = inspected.ConvertAll(sighting => RejectMountPoint(sighting, inspected));

        // Match by label first, because a disk may now be mounted at another disk's path.
        foreach (Sighting sighting in listed.Where(static sighting => sighting.Obstacle is null).OrderByDescending(IsKnown))
            AddListed(sighting, unlisted);
        foreach (Sighting sighting in unlisted.Where(MayHoldOurSlivers))
            Add(sighting, isListed: false);
        foreach (Sighting sighting in listed.Where(static sighting => sighting.Obstacle is not null).OrderByDescending(IsAtKnownPath))
            AddMissing(sighting);
        foreach (KnownDisk gone in Unmatched.Where(static disk => !disk.IsReleased))
            AddAbsent(gone with { Nodes = [] }, isListed: false, $"It left {gone.Folder} before it was emptied.");

        List<Disk> disks = [.. _found.OrderBy(static disk => disk.Known.Number)];
        foreach (Disk disk in disks.Where(static disk => disk.Mount is not null))
        {
            Disk first = disks.First(other => other.Mount?.FileSystem == disk.Mount!.FileSystem);
            disk.Known = disk.Known with { FileSystem = first.Known.Number };
        }

        return disks;
    }

    /// <summary>
    /// Looks for a blank replacement at the path of a failed or missing disk. Leaves the other disks untouched, because the running server
    /// is using them.
    /// </summary>
    /// <returns>The blank disk, or null if the path still leads to the failed disk or to no disk.</returns>
    /// <exception cref="OptionException">The path leads to a folder that cannot replace the disk.</exception>
    public Disk? FindBlank(Disk lost, IReadOnlyList<Disk> working)
    {
        if (!IsReadable(lost.Folder))
            return null;
        List<Sighting> others = [.. working.Select(static disk => new Sighting(disk.Folder, Obstacle: null, disk.Known.Id, disk.Mount))];
        Sighting sighting = RejectMountPoint(Inspect(lost.Folder), others);
        if (sighting.Obstacle is { } obstacle)
            return obstacle == lost.Absence ? null : throw new OptionException(obstacle);
        if (!DiskFolders.IsBlank(lost.Folder))
        {
            bool isFailedDisk = lost.Absence is null && (sighting.Label ?? lost.Known.Id) == lost.Known.Id;
            return isFailedDisk ? null : throw new OptionException($"{lost.Folder} has slivers. Restart the server to use that disk.");
        }

        Add(sighting, isListed: true);
        Disk blank = _found[^1];
        Disk? sharing = working.FirstOrDefault(disk => disk.Mount!.FileSystem == blank.Mount!.FileSystem);
        blank.Known = blank.Known with { FileSystem = sharing?.Known.FileSystem ?? blank.Known.Number };
        return blank;
    }

    /// <summary>
    /// Returns false if the folder is missing or its disk is failing. Even on a failing disk, listing a folder may succeed from the cache.
    /// This method therefore also reads the <c>disk.id</c> file.
    /// </summary>
    /// <exception cref="UnauthorizedAccessException">The folder exists, but this process may not read it.</exception>
    private static bool IsReadable(string folder)
    {
        try
        {
            if (!DiskFolders.IsBlank(folder))
                _ = ReadLabel(folder);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static Guid? ReadLabel(string folder) =>
        File.Exists(DiskFolders.Label(folder)) && Guid.TryParse(File.ReadAllText(DiskFolders.Label(folder)), out Guid id) ? id : null;

    private bool IsKnown(Sighting sighting) => known.Any(disk => disk.Id == sighting.Label);

    private bool IsAtKnownPath(Sighting sighting) => Unmatched.Any(disk => disk.Folder == sighting.Folder);

    private bool MayHoldOurSlivers(Sighting sighting) =>
        sighting.Obstacle is null && FindSame(sighting) is null
        && (IsKnown(sighting) || (sighting.Folder == _data && Directory.Exists(DiskFolders.Slivers(_data))));

    private Disk? FindSame(Sighting sighting) =>
        _found.Find(disk => disk.Known.Id == sighting.Label || DiskFolders.AreSame(disk.Folder, sighting.Folder));

    private void AddListed(Sighting sighting, List<Sighting> unlisted)
    {
        if (FindSame(sighting) is { } same)
            throw new OptionException($"--disks: {same.Folder} and {sighting.Folder} are the same disk, or copies of it. Name only one.");
        string? formerFolder = known.FirstOrDefault(disk => disk.Id == sighting.Label)?.Folder;
        Sighting? original = unlisted.Find(other => other.Folder == formerFolder && other.Label == sighting.Label);
        Add(sighting, isListed: true, original?.Folder);
    }

    /// <summary>Adds a disk. A blank disk at the path of a missing one replaces it, and inherits its name and nodes.</summary>
    private void Add(Sighting sighting, bool isListed, string? original = null)
    {
        KnownDisk? before = Unmatched.FirstOrDefault(disk => disk.Id == sighting.Label)
            ?? Unmatched.FirstOrDefault(disk => disk.Folder == sighting.Folder);
        KnownDisk now = new(
            sighting.Label ?? Guid.NewGuid(),
            before?.Number ?? NextNumber(),
            sighting.Folder,
            _systemDisks.Contains(sighting.Mount!.FileSystem),
            sighting.Space!.Total,
            isListed ? before?.Nodes ?? [] : [])
        {
            MountPoint = sighting.Mount.IsSubfolder ? null : sighting.Mount.Point,
            Device = options.Hardware.FindDevice(sighting.Mount),
        };
        _found.Add(new Disk(now, isListed, options.Hardware)
        {
            Mount = sighting.Mount,
            Space = sighting.Space,
            HadLabel = sighting.Label is not null,
            Original = original,
        });
    }

    /// <summary>Adds a missing disk. The disk keeps its nodes, so that no data moves between the other disks while it is missing.</summary>
    private void AddMissing(Sighting sighting)
    {
        KnownDisk before = Unmatched.FirstOrDefault(disk => disk.Folder == sighting.Folder)
            ?? Unmatched.FirstOrDefault(static disk => disk.Nodes is not [])
            ?? throw new OptionException($"--disks: {sighting.Obstacle}");
        AddAbsent(before with { Folder = sighting.Folder, IsReleased = false }, isListed: true, sighting.Obstacle!);
    }

    private void AddAbsent(KnownDisk disk, bool isListed, string reason) =>
        _found.Add(new Disk(disk, isListed, options.Hardware) { Absence = reason });

    private int NextNumber() =>
        known.Concat(_found.Select(static disk => disk.Known)).Select(static disk => disk.Number).DefaultIfEmpty().Max() + 1;

    private Sighting Inspect(string folder)
    {
        if (!Directory.Exists(folder))
            return new Sighting(folder, $"{folder} does not exist. Mount the disk. If it is new, create this folder on it.");
        try
        {
            string slivers = DiskFolders.Slivers(folder);
            Mount mount = options.Hardware.FindMount(slivers);
            if (!Directory.Exists(slivers) && ExplainMissingMount(folder, mount) is { } sign)
                return new Sighting(folder, $"{sign} Mount its own disk, or create {slivers} to use it as it is.");
            return new Sighting(folder, Obstacle: null, ReadLabel(folder), mount, options.Hardware.Measure(folder));
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new Sighting(folder, $"{folder} cannot be used. {ex.Message}");
        }
    }

    /// <summary>Returns a message if a blank folder looks like an unused mount point. Otherwise returns null.</summary>
    private string? ExplainMissingMount(string folder, Mount mount)
    {
        KnownDisk? before = known.FirstOrDefault(disk => disk.Folder == folder);
        if (folder == _data)
            return null;

        // A blank folder on the system disk is usually an unmounted mount point, so reject it. Allow it if it was also on the system disk
        // in the last run, or if a development server is adding it.
        if (_systemDisks.Contains(mount.FileSystem) && !(before?.IsOnSystemDisk ?? options.Dev))
            return $"{folder} is on the disk of the system or of --data.";
        return before?.MountPoint is { } former && mount.Point.Length < former.Length && mount.Contains(former)
            ? $"{folder} is empty, and nothing is mounted at {former}."
            : null;
    }

    /// <summary>
    /// Detects unused mount points in a container, which are on the host's file system. Such a folder now shares a file system with another
    /// disk, although it did not before.
    /// </summary>
    private Sighting RejectMountPoint(Sighting sighting, List<Sighting> listed)
    {
        string slivers = DiskFolders.Slivers(sighting.Folder);
        if (sighting.Obstacle is not null || Directory.Exists(slivers) || FindFormerFileSystem(sighting) is not { } former)
            return sighting;
        Sighting? neighbor = listed.Find(other =>
            other.Mount?.FileSystem == sighting.Mount!.FileSystem && FindFormerFileSystem(other) is { } theirs && theirs != former);
        if (neighbor is null)
            return sighting;
        string remedy = $"Mount its own disk, or create {slivers} to use it as it is.";
        return new Sighting(sighting.Folder, $"{sighting.Folder} is empty, and now shares a file system with {neighbor.Folder}. {remedy}");
    }

    private int? FindFormerFileSystem(Sighting sighting) =>
        (known.FirstOrDefault(disk => disk.Id == sighting.Label) ?? known.FirstOrDefault(disk => disk.Folder == sighting.Folder))
        ?.FileSystem;

    /// <summary>The result of inspecting a path: either an error, or a mount with its space and an optional label.</summary>
    private sealed record Sighting(string Folder, string? Obstacle, Guid? Label = null, Mount? Mount = null, DiskSpace? Space = null);
}
