using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Walrus.Core.Buffers;

namespace Walrus.Hosting.Transport;

/// <summary>
/// The pool of 64 KiB blocks for the connections' send and receive buffers. A system call transfers at most one block, so with Kestrel's 4
/// KiB blocks, a sliver of half a megabyte takes 150 calls. All listeners of a process share one instance.
/// </summary>
internal sealed class ConnectionMemory : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 64 << 10;

    private readonly int _maxIdleBlocks = MemoryPlan.Current.Cache(32 << 20) / BlockBytes;
    private readonly ConcurrentQueue<Block> _idle = new();

    private ConnectionMemory() { }

    /// <summary>The instance shared by this process.</summary>
    public static ConnectionMemory OfProcess { get; } = new();

    /// <inheritdoc/>
    public override int MaxBufferSize => BlockBytes;

    /// <inheritdoc/>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        return _idle.TryDequeue(out Block? block) ? block : new Block(this);
    }

    /// <summary>Does nothing, because other listeners still use the pool when one stops.</summary>
    protected override void Dispose(bool disposing) { }

    private void Return(Block block)
    {
        // Blocks beyond the pool's limit are left to the garbage collector.
        if (_idle.Count < _maxIdleBlocks)
            _idle.Enqueue(block);
    }

    /// <summary>A block of memory. It is pinned because the operating system uses it during a call.</summary>
    private sealed class Block(ConnectionMemory pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = System.Runtime.InteropServices.MemoryMarshal.CreateFromPinnedArray(
            GC.AllocateUninitializedArray<byte>(BlockBytes, pinned: true), 0, BlockBytes);

        public void Dispose() => pool.Return(this);
    }
}
