using System.Buffers;
using Walrus.Core.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>Pooled memory for consecutive bytes of a file, of exactly their length.</summary>
/// <param name="owner">Gives the memory back.</param>
/// <param name="memory">The bytes.</param>
internal sealed class RunBuffer(IDisposable owner, Memory<byte> memory) : IMemoryOwner<byte>
{
    // The shared pool keeps too few longer arrays for several downloads, and the rest would wait for a full collection.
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
