using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Devices;

namespace Walrus.Server.Tests.Disks;

/// <summary>The kinds of calls that a <see cref="SimulatedDisk"/> can fail or block.</summary>
[Flags]
internal enum DiskCalls
{
    None = 0,
    Reads = 1,

    /// <summary>Everything that changes the disk, including syncs.</summary>
    Writes = 2,
    Opens = 4,

    /// <summary>Listing a folder, and measuring the space. The probe lists, opens and reads.</summary>
    Listing = 8,
    All = Reads | Writes | Opens | Listing,
}

/// <summary>One of the <see cref="SimulatedDisks"/>. Its faults may change while a server uses it.</summary>
internal sealed class SimulatedDisk
{
    private const int InputOutputError = 5;

    private readonly string _shelf;
    private volatile Hanging? _hang;
    private volatile object? _connection;
    private long _foreignBytes;

    /// <param name="shelf">Where its files are while it is unplugged.</param>
    /// <param name="size">Its size in bytes. Only segments and <see cref="Fill"/> take space.</param>
    public SimulatedDisk(string shelf, long size)
    {
        (_shelf, Size) = (shelf, size);
        Directory.CreateDirectory(shelf);
    }

    public string Id => Path.GetFileName(_shelf);

    public long Size { get; }

    /// <summary>Where it is mounted, or was mounted last.</summary>
    public string Folder { get; private set; } = "";

    /// <summary>Where its files are now.</summary>
    public string Contents => IsPluggedIn ? Folder : _shelf;

    public bool IsPluggedIn => _connection is not null;

    /// <summary>The calls that return an I/O error.</summary>
    public DiskCalls Failing { get; set; }

    public bool IsReadOnly { get; set; }

    /// <summary>Changes whenever the disk is plugged in or unplugged.</summary>
    public object? Connection => _connection;

    private string CoveredFolder => $"{_shelf}.covered";

    /// <summary>Blocks the threads that make these calls until <see cref="Resume"/>. A frozen file system blocks only writes.</summary>
    public void Hang(DiskCalls calls = DiskCalls.All) => _hang = new Hanging(calls, _hang?.End ?? new TaskCompletionSource());

    public void Resume() => Interlocked.Exchange(ref _hang, null)?.End.SetResult();

    /// <summary>Another program takes all but so many of the free bytes. Deleting slivers still makes room.</summary>
    public void Fill(long leaving = 0) => Interlocked.Add(ref _foreignBytes, MeasureFree() - leaving);

    /// <summary>Removes what <see cref="Fill"/> added.</summary>
    public void Unfill() => Interlocked.Exchange(ref _foreignBytes, 0);

    /// <summary>Its folder disappears, or shows what it covered. Files that were open fail from now on, even after it returns.</summary>
    public void Unplug()
    {
        _connection = null;
        Resume();
        Directory.Move(Folder, _shelf);
        if (Directory.Exists(CoveredFolder))
            Directory.Move(CoveredFolder, Folder);
    }

    /// <summary>Mounts it at its last path or at another. It covers a folder that is there, which must not be another disk.</summary>
    public void PlugIn(string? folder = null)
    {
        Folder = folder ?? Folder;
        Directory.CreateDirectory(Path.GetDirectoryName(Folder)!);
        if (Directory.Exists(Folder))
            Directory.Move(Folder, CoveredFolder);
        Directory.Move(_shelf, Folder);
        _connection = new object();
    }

    /// <summary>Replaces its files with those of another disk, including the label.</summary>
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

    public long MeasureFree()
    {
        long used = Directory.GetFiles(Contents, "*.slivers", SearchOption.AllDirectories).Sum(MeasureFile);
        return Math.Max(0, Size - used - Interlocked.Read(ref _foreignBytes));
    }

    /// <summary>Waits while such calls hang. Returns whether the call succeeds.</summary>
    public bool Allows(DiskCalls call)
    {
        if (_hang is { } hang && hang.Calls.HasFlag(call))
            hang.End.Task.Wait();
        return IsPluggedIn && !Failing.HasFlag(call);
    }

    /// <summary>Waits while such calls hang, and throws if they fail.</summary>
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
            // The server has just deleted it.
            return 0;
        }
    }

    private sealed record Hanging(DiskCalls Calls, TaskCompletionSource End);
}
