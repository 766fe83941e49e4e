using Walrus.Client.Files;
using Walrus.Hosting.Hardware;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Options;

/// <summary>Keeps a server's files out of the layer of its container, which is deleted with the container.</summary>
/// <param name="home">The data folder that <c>walrus serve</c> would use by default outside a container.</param>
/// <param name="listDataFolders">Lists the folders on the volumes that may be a server's data folder.</param>
internal sealed class ContainerFolders(ServedFolder home, Func<string, Mount> findMount, Func<IEnumerable<string>> listDataFolders)
{
    // The steps depend on that container's user and on the number of disks.
    private const string SeeUpgrade =
        "Copy the folder out with `docker cp`, as docs/run/upgrade.md says under \"Upgrade a container of release 1.5\".";

    /// <summary>The folders of this process, or null if it does not run in the image.</summary>
    public static ContainerFolders? OfProcess =>
        ImageContainer.IsRunning ? new ContainerFolders(ServedFolder.OfUser, Mount.Of, ImageContainer.ListDataFolders) : null;

    /// <summary>In the image, refuses a folder that this process can neither write to nor create.</summary>
    /// <exception cref="OptionException">The message says how to make the folder writable.</exception>
    public static void RequireWritable(string folder)
    {
        if (!ImageContainer.IsRunning)
            return;
        string existing = Path.GetFullPath(folder);
        while (!Directory.Exists(existing))
            existing = Path.GetDirectoryName(existing)!;
        bool isDenied = ImageContainer.IsDenied(existing);
        if (!isDenied && !ImageContainer.IsReadOnly(existing))
            return;

        (uint user, uint group) = ImageContainer.Identity;
        throw new OptionException(
            Mount.Of(existing) is not { Point: not "/" } mount
                ? $"User {user} cannot write to {folder}, and nothing is mounted there. Mount a volume, as in `-v walrus:/data`, and "
                    + "name it with `serve /data` or `--data /data`."
            : isDenied
                ? $"The server runs as user {user}, who may not write to {existing}. On the host, run `chown -R {user}:{group} FOLDER` "
                    + $"for the folder that is mounted at {mount.Point}, or start the container with the --user that owns it. "
                    + "If the folder should hold a server already, first check that its disk is mounted on the host."
            : $"{mount.Point} is mounted read-only, but the server must write to {folder}.");
    }

    /// <summary>Chooses the data folder for these disks if <c>--data</c> is not given. An existing server keeps its folder.</summary>
    /// <exception cref="OptionException">Another volume has a server, or several disks could hold the new folder.</exception>
    public ServedFolder Choose(IReadOnlyList<string> disks)
    {
        ServedFolder[] onDisks = [.. disks.Select(static disk => new ServedFolder(Path.Combine(disk, ImageContainer.DataFolderName)))];
        if (onDisks.Prepend(home).FirstOrDefault(static folder => folder.HasSettings) is { } existing)
            return existing;
        if (listDataFolders().FirstOrDefault(static folder => new ServedFolder(folder).HasSettings) is { } other)
        {
            throw new OptionException(
                $"There is a server in {other}. To give it these disks, add `--data {other}`. For a second server, name a new folder "
                + "with --data.");
        }

        if (Lasts(home.Root) || disks.All(IsInLayer))
            return home;
        return onDisks is [var only] ? only : throw new OptionException(
            "The keys and names would be kept inside this container, and all objects would be lost with it. Mount a volume of their own "
            + "for them, and name it with --data, as in `-v walrus:/data` and `--data /data`. "
            + $"If the disks come from an older container, do not remove it. {SeeUpgrade}");
    }

    /// <summary>Refuses to found a server on a disk whose data folder was left in another container.</summary>
    /// <exception cref="OptionException">The disk holds slivers, but not the data folder that <see cref="Choose"/> has chosen.</exception>
    public void RequireOwnDisk(ServedFolder folder, IReadOnlyList<string> disks)
    {
        if (folder == home || Directory.Exists(folder.Root) || disks is not [var disk] || !Directory.Exists(disk))
            return;
        RequireWritable(disk);
        if (!DiskFolders.IsBlank(disk))
        {
            throw new OptionException(
                $"{disk} belongs to a server whose data folder is not there. Name that folder with --data. If it is in an older "
                + $"container, do not remove that one. {SeeUpgrade} Nothing was changed.");
        }
    }

    /// <summary>
    /// Refuses to found a server in a folder that ends with the container. A server that is there already still starts, because a refusal
    /// would keep its objects from being copied out.
    /// </summary>
    /// <exception cref="OptionException">The message says how to mount a volume.</exception>
    public void RequireVolumes(ServerOptions options)
    {
        string[] fleeting = [.. ListFleeting(options)];
        if (fleeting is [] || HasFiles(options.DataFolder!))
            return;
        throw new OptionException(
            $"No persistent volume is mounted for {string.Join(" and ", fleeting)}, so everything would be lost with this container. "
            + "Mount a named volume, as in `-v walrus:/data`, and use it with `serve /data` or `--data /data`. "
            + "For a network that keeps nothing, use `--data memory`, without `serve`.");

        static bool HasFiles(string folder) => Directory.Exists(folder)
            && Directory.EnumerateFiles(folder, "*", new EnumerationOptions { RecurseSubdirectories = true }).Any();
    }

    /// <summary>Returns a warning if a folder of the server is deleted with the container or with one of its disks, or else null.</summary>
    public string? DescribeRisk(ServerOptions options)
    {
        if (options.DataFolder is not { } data)
            return null;
        string[] fleeting = [.. ListFleeting(options)];
        return fleeting is []
            ? DescribeSharedDisk(data, options.Disks ?? [])
            : $"No persistent volume is mounted for {string.Join(" and ", fleeting)}, so this server's data is lost when the container is "
                + "removed.";
    }

    /// <summary>
    /// Refuses to found a server in /app if a relative path means an existing one in the root. The program moves from the root to /app, and
    /// cannot tell whether the operator has chosen the root as the working folder.
    /// </summary>
    /// <exception cref="OptionException">The other folder has a server's keys.</exception>
    public static void RequireUnambiguous(string data, string programs, string root)
    {
        string other = Path.Combine(root, Path.GetRelativePath(programs, data));
        bool isNew = data.StartsWith(programs, StringComparison.Ordinal) && !Directory.Exists(data);
        if (isNew && Directory.Exists(new ServedFolder(other).KeysFolder))
            throw new OptionException($"There is no server in {data}, but there is one in {other}. Name it with --data {other}.");
    }

    /// <summary>Returns a warning if the data folder is on a disk that may fail or be removed without its blobs being lost.</summary>
    private static string? DescribeSharedDisk(string data, IReadOnlyList<string> disks)
    {
        string? disk = Path.GetDirectoryName(data);
        if (disk is null || disks is [] || disks.SequenceEqual([disk]) || !Directory.Exists(DiskFolders.Slivers(disk)))
            return null;
        return $"The data folder {data} has the keys and names, so keep {disk} mounted even if the status calls it empty, and do not count "
            + "on surviving its failure. Stop the server, move the folder to a volume of its own, and name it with --data.";
    }

    private IEnumerable<string> ListFleeting(ServerOptions options) =>
        options.DataFolder is { } data ? (options.Disks ?? []).Prepend(data).Where(folder => !Lasts(folder)).Distinct() : [];

    private bool IsInLayer(string folder) => findMount(folder).Point == "/";

    private bool Lasts(string folder) => findMount(folder) is { Point: not "/", IsTemporary: false };
}
