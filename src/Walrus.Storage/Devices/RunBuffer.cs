using System.Buffers;
using Walrus.Core.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>A pooled buffer that holds a contiguous range of a file and has exactly the range's length.</summary>
/// <param name="owner">Releases the memory when disposed.</param>
/// <param name="memory">The bytes.</param>
internal sealed class RunBuffer(IDisposable owner, Memory<byte> memory) : IMemoryOwner<byte>
{
    // The shared pool retains too few larger arrays for concurrent downloads, and the excess would linger until a full GC.
    private const int MaxManagedBytes = 64 << 10;

    public Memory<byte> Memory => memory;

    public static RunBuffer Rent(int length)
    {
        if (length <= MaxManagedBytes)
        {
            IMemoryOwner<byte> array = MemoryPool<byte>.Shared.Rent(length);
            return new RunBuffer(array, array.Memory[..length]);
        }

        NativeMemoryBlock block = NativePool.Rent(length);
        return new RunBuffer(block, block.Slice(0, length));
    }

    public void Dispose() => owner.Dispose();
}
