using System.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>A sliding read buffer over a file.</summary>
internal interface IFileWindow : IDisposable
{
    /// <summary>
    /// Returns the bytes at <paramref name="offset"/>, which may be fewer than <paramref name="length"/> at the end of the file. They are
    /// valid until the next call.
    /// </summary>
    ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken cancellationToken);
}

/// <summary>Reads a file sequentially through a pooled buffer, so that scanning many small records takes few system calls.</summary>
internal sealed class FileWindow(IStorageFile file) : IFileWindow
{
    public const int BytesAfterJump = 4 << 10;

    private const int BytesAhead = 64 << 10;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(BytesAhead);
    private long _start;
    private int _count;

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken cancellationToken)
    {
        if (offset < _start || offset + length > _start + _count)
            await FillAsync(offset, length, cancellationToken);
        int begin = (int)(offset - _start);
        return _buffer.AsMemory(begin, Math.Min(length, _count - begin));
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }

    private async ValueTask FillAsync(long offset, int length, CancellationToken cancellationToken)
    {
        if (_buffer.Length < length)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = ArrayPool<byte>.Shared.Rent(length);
        }
        // A sequential reader is likely to continue, so read ahead. A reader that skips a payload needs only a few bytes.
        int bytes = Math.Max(length, offset <= _start + _count ? BytesAhead : BytesAfterJump);
        _count = 0;
        _start = offset;
        _count = await file.ReadAsync(offset, _buffer.AsMemory(0, bytes), cancellationToken);
    }
}
