using System.Buffers;

namespace Walrus.Client.Buffers;

/// <summary>Bytes in a pooled buffer, with their exact length. Disposing returns the buffer, so do not use them afterwards.</summary>
internal sealed class PooledBytes : IMemoryOwner<byte>
{
    private readonly int _length;
    private byte[]? _array;

    private PooledBytes(byte[] array, int length)
    {
        _array = array;
        _length = length;
    }

    /// <summary>The bytes, with exactly the requested length.</summary>
    /// <exception cref="ObjectDisposedException">The buffer has been returned to the pool.</exception>
    public Memory<byte> Memory => new(_array ?? throw new ObjectDisposedException(nameof(PooledBytes)), 0, _length);

    /// <summary>Rents an uninitialized buffer of <paramref name="length"/> bytes.</summary>
    public static PooledBytes Rent(int length) => new(ArrayPool<byte>.Shared.Rent(length), length);

    /// <summary>Copies <paramref name="bytes"/> into a pooled buffer.</summary>
    public static PooledBytes Copy(ReadOnlySpan<byte> bytes)
    {
        PooledBytes copy = Rent(bytes.Length);
        bytes.CopyTo(copy.Memory.Span);
        return copy;
    }

    /// <summary>Moves the first <paramref name="length"/> bytes to a new owner, and leaves this one empty.</summary>
    public PooledBytes Shorten(int length)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)length, (uint)_length);
        byte[] array = Interlocked.Exchange(ref _array, null) ?? throw new ObjectDisposedException(nameof(PooledBytes));
        return new PooledBytes(array, length);
    }

    /// <summary>Returns a stream over the bytes, which is valid until this instance is disposed.</summary>
    internal Stream AsStream() => new MemoryStream(_array ?? throw new ObjectDisposedException(nameof(PooledBytes)), 0, _length);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _array, null) is { } array)
            ArrayPool<byte>.Shared.Return(array);
    }
}
