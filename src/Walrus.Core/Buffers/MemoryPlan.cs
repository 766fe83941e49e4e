namespace Walrus.Core.Buffers;

/// <summary>
/// Divides the memory that a process may use among its budgets. A fixed part is reserved for the program itself. Each budget gets a share
/// of the rest, up to a size beyond which more memory gains nothing.
/// </summary>
/// <param name="TotalBytes">The memory that the process may use.</param>
/// <param name="Nodes">The number of storage nodes in the process.</param>
/// <param name="ServesClients">Whether the process has a gateway, S3 or a dashboard.</param>
internal sealed record MemoryPlan(long TotalBytes, int Nodes = 1, bool ServesClients = true)
{
    /// <summary>The memory for the parity data of one encoding when memory is plentiful.</summary>
    public const long MaxParityBytes = 64 * MiB;

    private const long MiB = 1 << 20;

    // The runtime, the compiled code, and the garbage that accumulates between two collections.
    private const long ProgramBytes = 236 * MiB, BytesPerNode = 2 * MiB;
    private const long MinSharedBytes = 128 * MiB;

    // Percentages of the shared memory. The shares of a role that the process does not have are divided among the others.
    private const int ReadShare = 24, CacheShare = 16, RepairShare = 8;
    private const int EncodeShare = 32, ParityShare = 4, QuiltShare = 6;

    // Request bodies use an eighth of the encoding budget.
    private const int ClientShares = EncodeShare + EncodeShare / 8 + ParityShare + QuiltShare;

    // The approximate total of all caches at their full sizes.
    private const long FullCacheBytes = 512 * MiB;

    /// <summary>The memory limit of the container or service, or else the machine's memory.</summary>
    public static long AvailableBytes { get; } = DetectLimit();

    /// <summary>The plan of this process. A server sets it at startup, before it creates any budget.</summary>
    public static MemoryPlan Current { get; set; } = new(AvailableBytes);

    /// <summary>The least memory that a server needs.</summary>
    public long MinBytes => ReservedBytes + MinSharedBytes;

    /// <summary>The budget for the slivers of uploads.</summary>
    public long EncodeBytes => Share(EncodeShare, max: 2048 * MiB);

    /// <summary>The budget for reading blobs.</summary>
    public long ReadBytes => Share(ReadShare, max: 2048 * MiB);

    /// <summary>The bytes that one read prefetches. A small budget serves more readers with a small window.</summary>
    public int ReadWindowBytes => (int)Math.Clamp(ReadBytes / 64, MiB, 8 * MiB);

    /// <summary>The bytes that an S3 download buffers in its connection.</summary>
    public int SendBufferBytes => ReadWindowBytes / 8;

    /// <summary>The budget for reading the files of quilts. It always fits the largest column.</summary>
    public long QuiltBytes => Math.Clamp(Share(QuiltShare), 24 * MiB, 512 * MiB);

    /// <summary>The budget for repairs. They pause during a storage challenge, which uses this memory instead.</summary>
    public long RepairBytes => Share(RepairShare, max: 256 * MiB);

    /// <summary>The size of each of a node's three budgets: for requests, for responses and for pending uploads.</summary>
    public long NodeBufferBytes => Math.Clamp(Share(NodeBufferShare) / Math.Max(Nodes, 1), 32 * MiB, 512 * MiB);

    /// <summary>The size up to which the native pool keeps the blocks of finished uploads for reuse.</summary>
    public long PoolBytes => Share(
        ServesClients ? ClientShares - QuiltShare : NodeShares,
        max: Math.Clamp(Environment.ProcessorCount * 184 * MiB, 368 * MiB, 2048 * MiB));

    private long ReservedBytes => ProgramBytes + Nodes * BytesPerNode;

    // Nodes need few buffers beside a gateway, which passes slivers to them in memory.
    private int NodeBufferShare => ServesClients ? 2 : 10;

    private int NodeShares => RepairShare + 3 * NodeBufferShare;

    /// <summary>Returns the memory for parity data that each of several concurrent encodings may use.</summary>
    public long ParityBytes(int encodings) => Math.Min(Share(ParityShare) / encodings, MaxParityBytes);

    /// <summary>
    /// Returns the memory that one read may use if it exceeds <see cref="ReadBytes"/>. Decoding a whole blob can be the only way to read
    /// or repair it, so this follows the memory that the process can really get.
    /// </summary>
    public long OversizedReadBytes(long availableBytes) => Math.Clamp((availableBytes - ReservedBytes) / 2, 0, 2048 * MiB);

    /// <summary>Returns the size of a cache or a write buffer, given the size that it has when memory is plentiful.</summary>
    public int Cache(int fullBytes) => (int)(fullBytes * Share(CacheShare, max: FullCacheBytes) / FullCacheBytes);

    private long Share(int share, long max = long.MaxValue)
    {
        int shares = ReadShare + CacheShare + (ServesClients ? ClientShares : 0) + (Nodes > 0 ? NodeShares : 0);
        long sharedBytes = Math.Max(TotalBytes - ReservedBytes, MinSharedBytes);
        return Math.Min(sharedBytes / shares * share, max);
    }

    private static long DetectLimit()
    {
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        long heap = memory.TotalAvailableMemoryBytes;
        if (GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") is not (long and > 0))
            return heap;

        // In a container, the runtime limits its heap to three quarters of the memory. An operator may have raised that fraction, so the
        // result is capped by the memory that the runtime sees, of which it regards nine tenths as a high load.
        double limit = Math.Min(heap / 0.75, memory.HighMemoryLoadThresholdBytes / 0.9);
        return (long)Math.Round(limit / MiB) * MiB;
    }
}
