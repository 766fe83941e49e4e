using Walrus.Hosting.Options;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Matches the folders of <c>--disks</c> with the disks of the last start. A disk is recognized by its label, so order and paths may
/// change. Writes nothing.
/// </summary>
internal sealed class DiskSearch(ServerOptions options, KnownDisk[] known)
{
    private readonly string _data = DiskFolders.Normalize(options.DataFolder!);
    private readonly string[] _systemDisks =
        [options.Hardware.FindMount("/").FileSystem, options.Hardware.FindMount(options.DataFolder!).FileSystem];
    private readonly List<Disk> _found = [];

    private IEnumerable<KnownDisk> Unmatched => known.Where(disk => !_found.Exists(found => found.Known.Number == disk.Number));

    /// <summary>A disk that is neither listed nor found counts as missing until it is released: it may hold the only copies.</summary>
    /// <exception cref="OptionException">A new folder cannot be used, or two folders are the same disk.</exception>
    public List<Disk> Run()
    {
        List<Sighting> listed = [.. options.Disks!.Select(Inspect)];
        IEnumerable<Sighting> unlisted = known.Select(static disk => disk.Folder).Append(_data).Distinct()
            .Except(options.Disks!).Select(Inspect);

        // Labels first: a disk may now be at the path of another.
        foreach (Sighting sighting in listed.Where(static sighting => sighting.Obstacle is null).OrderByDescending(IsKnown))
            AddListed(sighting);
        foreach (Sighting sighting in unlisted.Where(MayHoldOurSlivers))
            Add(sighting, isListed: false);
        foreach (Sighting sighting in listed.Where(static sighting => sighting.Obstacle is not null).OrderByDescending(IsAtKnownPath))
            AddMissing(sighting);
        foreach (KnownDisk gone in Unmatched.Where(static disk => !disk.IsReleased))
            _found.Add(new Disk(gone with { Nodes = [] }, isListed: false) { Absence = $"It left {gone.Folder} before it was emptied." });
        return [.. _found.OrderBy(static disk => disk.Known.Number)];
    }

    private bool IsKnown(Sighting sighting) => known.Any(disk => disk.Id == sighting.Label);

    private bool IsAtKnownPath(Sighting sighting) => Unmatched.Any(disk => disk.Folder == sighting.Folder);

    private bool MayHoldOurSlivers(Sighting sighting) =>
        sighting.Obstacle is null && FindSame(sighting) is null
        && (IsKnown(sighting) || (sighting.Folder == _data && Directory.Exists(DiskFolders.Slivers(_data))));

    private Disk? FindSame(Sighting sighting) =>
        _found.Find(disk => disk.Known.Id == sighting.Label || DiskFolders.AreSame(disk.Folder, sighting.Folder));

    private void AddListed(Sighting sighting)
    {
        if (FindSame(sighting) is { } same)
            throw new OptionException($"--disks: {same.Folder} and {sighting.Folder} are the same disk, or copies of it. Name only one.");
        Add(sighting, isListed: true);
    }

    /// <summary>A blank disk at the path of one that is gone replaces it, with its name and its nodes.</summary>
    private void Add(Sighting sighting, bool isListed)
    {
        KnownDisk? before = Unmatched.FirstOrDefault(disk => disk.Id == sighting.Label)
            ?? Unmatched.FirstOrDefault(disk => disk.Folder == sighting.Folder);
        KnownDisk now = new(
            sighting.Label ?? Guid.NewGuid(),
            before?.Number ?? NextNumber(),
            sighting.Folder,
            _systemDisks.Contains(sighting.Mount!.FileSystem),
            sighting.Space!.Total,
            isListed ? before?.Nodes ?? [] : []);
        _found.Add(new Disk(now, isListed) { Mount = sighting.Mount, Space = sighting.Space });
    }

    /// <summary>A missing disk keeps its nodes, so that nothing moves between the other disks while it is away.</summary>
    private void AddMissing(Sighting sighting)
    {
        KnownDisk before = Unmatched.FirstOrDefault(disk => disk.Folder == sighting.Folder)
            ?? Unmatched.FirstOrDefault(static disk => disk.Nodes is not [])
            ?? throw new OptionException($"--disks: {sighting.Obstacle}");
        _found.Add(new Disk(before with { Folder = sighting.Folder, IsReleased = false }, isListed: true) { Absence = sighting.Obstacle });
    }

    private int NextNumber() =>
        known.Concat(_found.Select(static disk => disk.Known)).Select(static disk => disk.Number).DefaultIfEmpty().Max() + 1;

    private Sighting Inspect(string folder)
    {
        if (!Directory.Exists(folder))
            return new Sighting(folder, $"{folder} does not exist. Mount the disk. If it is new, create this folder on it.");
        try
        {
            string slivers = DiskFolders.Slivers(folder), label = DiskFolders.Label(folder);
            Mount mount = options.Hardware.FindMount(slivers);
            if (!Directory.Exists(slivers) && LooksUnmounted(folder, mount))
            {
                string remedy = $"Mount its own disk, or create {slivers} to use it as it is.";
                return new Sighting(folder, $"{folder} is on the disk of the system or of --data. {remedy}");
            }

            Guid? id = File.Exists(label) && Guid.TryParse(File.ReadAllText(label), out Guid parsed) ? parsed : null;
            return new Sighting(folder, Obstacle: null, id, mount, options.Hardware.Measure(folder));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new Sighting(folder, $"{folder} cannot be used. {error.Message}");
        }
    }

    /// <summary>A mount point without its disk is an empty folder on the system's disk. A development server may use it.</summary>
    private bool LooksUnmounted(string folder, Mount mount)
    {
        bool belongsThere = known.FirstOrDefault(disk => disk.Folder == folder)?.IsOnSystemDisk ?? options.Dev;
        return _systemDisks.Contains(mount.FileSystem) && !belongsThere && folder != _data;
    }

    /// <summary>What is at a path: either an obstacle, or a mount with its space and perhaps a label.</summary>
    private sealed record Sighting(string Folder, string? Obstacle, Guid? Label = null, Mount? Mount = null, DiskSpace? Space = null);
}
