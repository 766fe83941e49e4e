using System.Buffers;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Walrus.Core.Buffers;

/// <summary>
/// A pool of native memory for the codec, encoded slivers and request bodies. Blocks are reused because faulting in new pages costs more
/// than filling them. Blocks that stay unused for a while are released to the operating system.
/// </summary>
/// <param name="maxBytes">Idle blocks are freed when keeping them, or allocating a new block, would grow the pool beyond this size.</param>
/// <param name="time">The clock that is used to measure <see cref="IdleTimeout"/>.</param>
internal sealed unsafe partial class NativePool(long maxBytes, TimeProvider time)
{
    /// <summary>The alignment of every block in bytes. This is the size of a cache line and of the widest vector.</summary>
    public const int Alignment = 64;

    /// <summary>A block is freed after it has been idle for between one and two of these intervals.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(15);

    /// <summary>On Linux, blocks of at least this size are aligned to it and request huge pages.</summary>
    public const int HugePage = 2 << 20;

    private const int AdviseUnneeded = 4, AdviseHugePages = 14;

    private static readonly NativePool Shared = new(MemoryPlan.Current.PoolBytes, TimeProvider.System);

    private readonly Lock _gate = new();

    // The idle blocks, keyed by capacity. Each list is in the order in which its blocks were returned.
    private readonly Dictionary<long, List<IdleBlock>> _idle = [];
    private long _rentedBytes;
    private ITimer? _sweep;

    /// <summary>The total size of the idle blocks in bytes.</summary>
    public long IdleBytes { get; private set; }

    /// <summary>Rents a block from the process-wide pool. The block is not cleared, so it may contain old data.</summary>
    public static NativeMemoryBlock Rent(long length) => Shared.Take(length);

    /// <summary>Rents a block from this pool.</summary>
    public NativeMemoryBlock Take(long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        long capacity = CapacityFor(length);
        lock (_gate)
        {
            IdleBlock? idle = TakeIdle(capacity);

            // Free idle blocks only to make room for a large block. A small request should not evict a large block that may be reused soon.
            if (idle is null && capacity >= HugePage)
                TrimTo(maxBytes - _rentedBytes - capacity);
            byte* address = idle is { } block ? (byte*)block.Address : Allocate(capacity);
            capacity = idle?.Capacity ?? capacity;
            _rentedBytes += capacity;
            return new NativeMemoryBlock(this, address, length, capacity);
        }
    }

    internal void Return(byte* address, long capacity)
    {
        var block = new IdleBlock((nint)address, capacity, time.GetTimestamp());
        lock (_gate)
        {
            _rentedBytes -= block.Capacity;
            if (block.Capacity <= maxBytes)
            {
                TrimTo(maxBytes - block.Capacity);
                (CollectionsMarshal.GetValueRefOrAddDefault(_idle, block.Capacity, out _) ??= []).Add(block);
                IdleBytes += block.Capacity;
                _sweep ??= StartSweeping();
                return;
            }
        }
        Free(block);
    }

    /// <summary>
    /// Removes and returns a suitable idle block, or returns null if there is none. For a large request, the block may be up to 50 % larger
    /// than needed, so that blobs of similar sizes can share blocks.
    /// </summary>
    private IdleBlock? TakeIdle(long capacity)
    {
        for (long largest = capacity < HugePage ? capacity : capacity + capacity / 2;
            capacity <= largest;
            capacity = CapacityFor(capacity + 1))
        {
            if (_idle.TryGetValue(capacity, out List<IdleBlock>? blocks) && blocks.Count > 0)
                return RemoveIdle(blocks, blocks.Count - 1);
        }

        return null;
    }

    // Rounds a length up to a size class. There are eight classes per power of two, so at most an eighth of a block is wasted, and requests
    // of similar sizes can share blocks.
    private static long CapacityFor(long length)
    {
        length = Math.Max(length, 4096);
        long step = (long)BitOperations.RoundUpToPowerOf2((ulong)length) >> 4;
        return (length + step - 1) / step * step;
    }

    private ITimer StartSweeping()
    {
        // Do not capture the execution context, because the timer outlives the request that happens to start it.
        using (ExecutionContext.SuppressFlow())
            return time.CreateTimer(static pool => ((NativePool)pool!).Sweep(), this, IdleTimeout, IdleTimeout);
    }

    private void Sweep()
    {
        lock (_gate)
        {
            foreach (List<IdleBlock> blocks in _idle.Values)
            {
                while (blocks.Count > 0 && time.GetElapsedTime(blocks[0].Since) >= IdleTimeout)
                    Free(RemoveIdle(blocks, 0));
            }
            if (IdleBytes > 0)
                return;
            _sweep?.Dispose();
            _sweep = null;
        }
    }

    /// <summary>Frees idle blocks, the oldest first.</summary>
    private void TrimTo(long idleBytes)
    {
        while (IdleBytes > Math.Max(idleBytes, 0))
            Free(RemoveIdle(_idle.Values.Where(static blocks => blocks.Count > 0).MinBy(static blocks => blocks[0].Since)!, 0));
    }

    private IdleBlock RemoveIdle(List<IdleBlock> blocks, int index)
    {
        IdleBlock block = blocks[index];
        blocks.RemoveAt(index);
        IdleBytes -= block.Capacity;
        return block;
    }

    private static byte* Allocate(long capacity)
    {
        bool isLarge = OperatingSystem.IsLinux() && capacity >= HugePage;
        byte* address = (byte*)NativeMemory.AlignedAlloc((nuint)capacity, (nuint)(isLarge ? HugePage : Alignment));
        // Ask the kernel for huge pages, although it may ignore the request. With 4 KiB pages, the page faults for an upload's slivers can
        // take longer than encoding and sending the slivers.
        if (isLarge)
            _ = Advise((nuint)address, (nuint)(capacity / HugePage * HugePage), AdviseHugePages);
        return address;
    }

    private static void Free(IdleBlock block)
    {
        // Return the block's pages to the operating system first, because the C allocator keeps freed blocks of up to 32 MiB resident.
        nuint page = (nuint)Environment.SystemPageSize, address = (nuint)block.Address;
        nuint start = (address + page - 1) / page * page, end = (address + (nuint)block.Capacity) / page * page;
        if (OperatingSystem.IsLinux() && end > start)
            _ = Advise(start, end - start, AdviseUnneeded);
        NativeMemory.AlignedFree((void*)address);
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint address, nuint length, int advice);

    private readonly record struct IdleBlock(nint Address, long Capacity, long Since);
}

/// <summary>A rented block of native memory. Disposing returns it to its pool; no slice of it may be used afterwards.</summary>
internal sealed unsafe class NativeMemoryBlock(NativePool pool, byte* address, long length, long capacity) : IDisposable
{
    private nint _address = (nint)address;

    /// <summary>The address of the first byte, which is a multiple of <see cref="NativePool.Alignment"/>.</summary>
    public byte* Address => _address is not 0 and nint first ? (byte*)first : throw new ObjectDisposedException(nameof(NativeMemoryBlock));

    /// <summary>The number of usable bytes.</summary>
    public long Length => length;

    /// <summary>Returns a range of the block as memory.</summary>
    public Memory<byte> Slice(long offset, int count) => new View(AddressOf(offset, count), count).Memory;

    /// <summary>Returns a range of the block as a span.</summary>
    public Span<byte> Span(long offset, int count) => new(AddressOf(offset, count), count);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _address, 0) is not 0 and nint first)
            pool.Return((byte*)first, capacity);
    }

    private byte* AddressOf(long offset, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, length - count);
        return Address + offset;
    }

    private sealed class View(byte* address, int length) : MemoryManager<byte>
    {
        public override Span<byte> GetSpan() => new(address, length);

        public override MemoryHandle Pin(int elementIndex = 0) => new(address + elementIndex);

        public override void Unpin() { }

        protected override void Dispose(bool disposing) { }
    }
}
