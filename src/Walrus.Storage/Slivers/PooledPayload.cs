using System.Buffers;

namespace Walrus.Storage.Slivers;

/// <summary>A buffer from the shared pool that exposes exactly the requested length, and reserves space for a header before it.</summary>
internal sealed class PooledPayload(int before, int length) : IMemoryOwner<byte>
{
    private byte[]? _array = ArrayPool<byte>.Shared.Rent(before + length);

    /// <summary>Creates a buffer without header space.</summary>
    public PooledPayload(int length) : this(0, length) { }

    public Memory<byte> Memory => Whole[before..];

    /// <summary>The header and the payload.</summary>
    public Memory<byte> Whole
    {
        get
        {
            ObjectDisposedException.ThrowIf(_array is null, this);
            return _array.AsMemory(0, before + length);
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _array, null) is { } array)
            ArrayPool<byte>.Shared.Return(array);
    }
}
