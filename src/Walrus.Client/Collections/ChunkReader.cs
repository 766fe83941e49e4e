using System.Buffers;

namespace Walrus.Client.Collections;

/// <summary>Reads the first <paramref name="size"/> bytes of a stream chunk by chunk. It ends early if the stream does.</summary>
internal sealed class ChunkReader(Stream content, long size, Cut cut) : IDisposable
{
    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(size, Chunk.MaxBytes));
    private readonly bool _isSmall = size <= Chunk.MaxBytes;
    private long _unread = size;
    private int _start, _end;

    /// <summary>The number of bytes in the chunks that were returned so far.</summary>
    public long Position { get; private set; }

    /// <summary>After the last chunk, the whole content if it has at most 4 MiB. Otherwise it is empty.</summary>
    public ReadOnlySpan<byte> SmallContent => _isSmall ? _buffer.AsSpan(0, _end) : [];

    /// <summary>Returns the next chunk, which is valid until the next call. It is empty at the end.</summary>
    public ReadOnlySpan<byte> Read()
    {
        int length = cut.Measure(_buffer.AsSpan(_start.._end));
        if (_start + length == _end && length < cut.MaxBytes && _unread > 0)
        {
            Refill();
            length = cut.Measure(_buffer.AsSpan(0, _end));
        }

        _start += length;
        Position += length;
        return _buffer.AsSpan(_start - length, length);
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private void Refill()
    {
        _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        Span<byte> room = _buffer.AsSpan(_end, (int)Math.Min(_buffer.Length - _end, _unread));
        int count = content.ReadAtLeast(room, room.Length, throwOnEndOfStream: false);
        _end += count;
        _unread = count < room.Length ? 0 : _unread - count;
    }
}
