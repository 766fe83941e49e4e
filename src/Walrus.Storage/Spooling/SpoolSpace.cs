namespace Walrus.Storage.Spooling;

/// <summary>
/// The memory and disk budget that the spools of a folder share. Space is reserved as bytes arrive, so a body that is announced but never
/// sent does not block others. Safe for concurrent use.
/// </summary>
/// <param name="folder">The folder for bodies that do not fit in memory. It is created on demand.</param>
/// <param name="memoryBytes">The maximum number of bytes in memory.</param>
/// <param name="diskBytes">The maximum number of bytes on disk.</param>
/// <param name="freeBytes">
/// Returns the space available for bodies on a folder's disk. The default is the free space minus a reserve.
/// </param>
internal sealed class SpoolSpace(
    string folder, long memoryBytes = long.MaxValue, long diskBytes = long.MaxValue, Func<string, long>? freeBytes = null)
{
    private readonly Func<string, long> _freeBytes = freeBytes ?? SpoolDisk.FreeBytes;
    private long _memory;
    private long _disk;

    /// <summary>The folder for bodies that do not fit in memory.</summary>
    public string Folder => folder;

    /// <summary>Bytes of memory in use.</summary>
    public long MemoryInUse => Volatile.Read(ref _memory);

    /// <summary>Bytes of disk in use.</summary>
    public long DiskInUse => Volatile.Read(ref _disk);

    /// <summary>Whether the disk is too full to accept any body.</summary>
    public bool IsDiskFull => _freeBytes(folder) <= 0;

    /// <summary>
    /// Rejects a body that cannot fit. Call this before the body is sent. On a full disk, even an empty body is rejected.
    /// </summary>
    /// <exception cref="SpoolFullException">There is currently no space for the bytes.</exception>
    public void RequireDisk(long bytes)
    {
        if (DiskInUse > diskBytes - bytes)
            throw new SpoolFullException($"other uploads fill the spool, which holds {diskBytes} bytes", isDiskFull: false);
        if (_freeBytes(folder) < Math.Max(bytes, 1))
            throw DiskFull();
    }

    internal static SpoolFullException DiskFull() => new("its disk is full", isDiskFull: true);

    internal bool TryTakeMemory(long bytes)
    {
        if (Interlocked.Add(ref _memory, bytes) <= memoryBytes)
            return true;
        GiveMemory(bytes);
        return false;
    }

    internal void GiveMemory(long bytes) => Interlocked.Add(ref _memory, -bytes);

    /// <summary>Reserves disk space for incoming bytes.</summary>
    /// <exception cref="SpoolFullException">There is currently no space for the bytes.</exception>
    public void TakeDisk(long bytes)
    {
        RequireDisk(bytes);
        CountDisk(bytes);
    }

    /// <summary>Counts bytes that are on disk already.</summary>
    public void CountDisk(long bytes) => Interlocked.Add(ref _disk, bytes);

    /// <summary>Releases reserved disk space.</summary>
    public void GiveDisk(long bytes) => Interlocked.Add(ref _disk, -bytes);
}
