namespace Walrus.Storage.Spooling;

/// <summary>
/// The space that the spools of a folder may take together, in memory and on disk. Bodies take it as their bytes arrive, so that one
/// announced and never sent blocks no others. Safe for concurrent use.
/// </summary>
/// <param name="folder">Where bodies go that memory has no room for; made when it is needed.</param>
/// <param name="memoryBytes">Most bytes in memory.</param>
/// <param name="diskBytes">Most bytes on disk.</param>
/// <param name="freeBytes">Bytes that the disk of a folder has left for bodies; null: asks the system, and leaves some for others.</param>
public sealed class SpoolSpace(
    string folder, long memoryBytes = long.MaxValue, long diskBytes = long.MaxValue, Func<string, long>? freeBytes = null)
{
    private readonly Func<string, long> _freeBytes = freeBytes ?? SpoolDisk.FreeBytes;
    private long _memory;
    private long _disk;

    /// <summary>Where bodies go that memory has no room for.</summary>
    public string Folder => folder;

    /// <summary>Bytes of memory in use.</summary>
    public long MemoryInUse => Volatile.Read(ref _memory);

    /// <summary>Bytes of disk in use.</summary>
    public long DiskInUse => Volatile.Read(ref _disk);

    /// <summary>Whether the disk has no room for bodies, however few there are.</summary>
    public bool IsDiskFull => _freeBytes(folder) <= 0;

    /// <summary>
    /// Refuses a body that has no chance: call it before so many bytes are sent. On a full disk, not even an empty one has.
    /// </summary>
    /// <exception cref="SpoolFullException">There is no room for them now.</exception>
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

    /// <summary>Takes room on disk for bytes that come.</summary>
    /// <exception cref="SpoolFullException">There is no room for them now.</exception>
    public void TakeDisk(long bytes)
    {
        RequireDisk(bytes);
        CountDisk(bytes);
    }

    /// <summary>Counts bytes that are on disk already.</summary>
    public void CountDisk(long bytes) => Interlocked.Add(ref _disk, bytes);

    /// <summary>Gives room on disk back.</summary>
    public void GiveDisk(long bytes) => Interlocked.Add(ref _disk, -bytes);
}
