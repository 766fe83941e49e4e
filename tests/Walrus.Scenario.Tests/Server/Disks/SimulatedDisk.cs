using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Devices;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>The kinds of calls that a <see cref="SimulatedDisk"/> can fail or block.</summary>
[Flags]
internal enum DiskCalls
{
    None = 0,
    Reads = 1,

    /// <summary>All calls that modify the disk, including syncs.</summary>
    Writes = 2,
    Opens = 4,

    /// <summary>Calls that list a folder or measure the free space. The disk probe uses listings, opens and reads.</summary>
    Listing = 8,
    All = Reads | Writes | Opens | Listing,

    /// <summary>
    /// Calls that sync a file. When a thinly provisioned disk runs out of physical storage, syncing fails although writing still succeeds.
    /// </summary>
    Syncs = 16,
}

/// <summary>A single disk of <see cref="SimulatedDisks"/>. A test can inject faults while a server is using the disk.</summary>
internal sealed class SimulatedDisk
{
    private const int InputOutputError = 5;

    private readonly string _shelf;
    private volatile Hanging? _hang;
    private volatile object? _connection;
    private long _foreignBytes;

    /// <param name="shelf">The folder that holds the disk's files while it is unplugged.</param>
    /// <param name="size">The disk's size in bytes. Only segments and <see cref="Fill"/> count as used space.</param>
    public SimulatedDisk(string shelf, long size)
    {
        (_shelf, Size) = (shelf, size);
        Directory.CreateDirectory(shelf);
    }

    public string Id => Path.GetFileName(_shelf);

    public long Size { get; }

    /// <summary>Disks with the same pool name appear to the server as one file system, like the datasets of a ZFS pool.</summary>
    public string? Pool { get; set; }

    /// <summary>The current or most recent mount point.</summary>
    public string Folder { get; private set; } = "";

    /// <summary>The folder that currently holds the disk's files.</summary>
    public string Contents => IsPluggedIn ? Folder : _shelf;

    public bool IsPluggedIn => _connection is not null;

    /// <summary>The calls that return an I/O error.</summary>
    public DiskCalls Failing { get; set; }

    public bool IsReadOnly { get; set; }

    public SimulatedSectors Sectors { get; } = new();

    /// <summary>
    /// Whether the probe succeeds from the cache, as a real probe does until the file system detects the errors and shuts down.
    /// </summary>
    public bool IsProbeCached { get; set; }

    /// <summary>A token that changes whenever the disk is plugged in or unplugged.</summary>
    public object? Connection => _connection;

    private string CoveredFolder => $"{_shelf}.covered";

    /// <summary>Blocks these calls until <see cref="Resume"/> is called. To simulate a frozen file system, block only writes.</summary>
    public void Hang(DiskCalls calls = DiskCalls.All) => _hang = new Hanging(calls, _hang?.End ?? new TaskCompletionSource());

    public void Resume() => Interlocked.Exchange(ref _hang, null)?.End.SetResult();

    /// <summary>
    /// Simulates another program that uses all the free space except for the given number of bytes. Deleting slivers still frees space.
    /// </summary>
    public void Fill(long leaving = 0) => Interlocked.Add(ref _foreignBytes, MeasureFree() - leaving);

    /// <summary>Frees the space that <see cref="Fill"/> used.</summary>
    public void Unfill() => Interlocked.Exchange(ref _foreignBytes, 0);

    /// <summary>
    /// Unmounts the disk, which removes its folder or restores the folder that the mount hid. Files that were open keep failing even after
    /// the disk is plugged in again.
    /// </summary>
    public void Unplug()
    {
        _connection = null;
        Resume();
        Directory.Move(Folder, _shelf);
        if (Directory.Exists(CoveredFolder))
            Directory.Move(CoveredFolder, Folder);
    }

    /// <summary>
    /// Mounts the disk at the given path or at its previous path. The mount hides any existing folder there, which must not be another
    /// disk.
    /// </summary>
    public void PlugIn(string? folder = null)
    {
        Folder = folder ?? Folder;
        Directory.CreateDirectory(Path.GetDirectoryName(Folder)!);
        if (Directory.Exists(Folder))
            Directory.Move(Folder, CoveredFolder);
        Directory.Move(_shelf, Folder);
        _connection = new object();
    }

    /// <summary>Replaces this disk's files with a copy of another disk's files, including the label.</summary>
    public void CopyFrom(SimulatedDisk source)
    {
        Directory.Delete(Contents, recursive: true);
        Directory.CreateDirectory(Contents);
        foreach (string file in Directory.GetFiles(source.Contents, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(Contents, Path.GetRelativePath(source.Contents, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);

            // A lock file is empty, and cannot be read while a server holds it.
            File.WriteAllBytes(copy, new FileInfo(file).Length == 0 ? [] : File.ReadAllBytes(file));
        }
    }

    public string[] ListSegments() => Directory.GetFiles(Contents, "*.slivers", SearchOption.AllDirectories);

    /// <summary>Lists the disk's files that this process has open. A real disk could not be unmounted until they are closed.</summary>
    public string[] ListOpenFiles() =>
    [
        .. Directory.GetFileSystemEntries("/proc/self/fd").Select(static descriptor => new FileInfo(descriptor).LinkTarget).OfType<string>()
            .Where(file => file.StartsWith($"{Contents}/", StringComparison.Ordinal)),
    ];

    public long MeasureFree() => Math.Max(0, Size - ListSegments().Sum(MeasureFile) - Interlocked.Read(ref _foreignBytes));

    /// <summary>Blocks while this kind of call is set to hang, and then returns whether the call should succeed.</summary>
    public bool Allows(DiskCalls call)
    {
        if (_hang is { } hang && hang.Calls.HasFlag(call))
            hang.End.Task.Wait();
        return IsPluggedIn && !Failing.HasFlag(call);
    }

    /// <summary>Blocks while this kind of call is set to hang, and then throws if the call should fail.</summary>
    public void Require(DiskCalls call)
    {
        if (!Allows(call))
            throw CreateError();
    }

    public IOException CreateError() => new($"Injected: input/output error in {Folder}.", InputOutputError);

    private static long MeasureFile(string path)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return SystemCalls.FindAllocatedBytes(file) ?? RandomAccess.GetLength(file);
        }
        catch (FileNotFoundException)
        {
            // The server has just deleted the file.
            return 0;
        }
    }

    private sealed record Hanging(DiskCalls Calls, TaskCompletionSource End);
}
