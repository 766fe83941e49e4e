using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Client.Buffers;
using Walrus.Core.Encoding;

namespace Walrus.Sdk;

/// <summary>
/// Gives random access to content that arrives as a stream, without writing it to the disk in the clear. The temporary file is encrypted
/// with a key that exists only in memory. Append all content before reading it.
/// </summary>
internal sealed class EncryptedSpool : IBlobSource, IDisposable
{
    private const int ChunkBytes = 64 << 10, TagBytes = 16;

    private readonly FileStream _file = TemporaryFile.Create();
    private readonly AesGcm _cipher = new(RandomNumberGenerator.GetBytes(32), TagBytes);
    private readonly Lock _reading = new();
    private readonly byte[] _sealed = new byte[ChunkBytes + TagBytes];

    // The incomplete last chunk stays in memory.
    private readonly byte[] _tail = new byte[ChunkBytes];

    public long Length { get; private set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            (long index, long used) = Math.DivRem(Length, ChunkBytes);
            int count = Math.Min(bytes.Length, ChunkBytes - (int)used);
            bytes[..count].CopyTo(_tail.AsSpan((int)used));
            bytes = bytes[count..];
            Length += count;
            if (used + count < ChunkBytes)
                return;
            _cipher.Encrypt(NonceOf(index), _tail, _sealed.AsSpan(0, ChunkBytes), _sealed.AsSpan(ChunkBytes));
            _file.Write(_sealed);
        }
    }

    public void Read(long offset, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, Length - destination.Length);
        lock (_reading)
        {
            for (int done = 0; done < destination.Length;)
            {
                (long index, long skipped) = Math.DivRem(offset + done, ChunkBytes);
                int count = Math.Min(destination.Length - done, ChunkBytes - (int)skipped);
                Load(index).Slice((int)skipped, count).CopyTo(destination[done..]);
                done += count;
            }
        }
    }

    public void Dispose()
    {
        _cipher.Dispose();
        _file.Dispose();
    }

    private static byte[] NonceOf(long index)
    {
        byte[] nonce = new byte[12];
        BinaryPrimitives.WriteInt64LittleEndian(nonce, index);
        return nonce;
    }

    private Span<byte> Load(long index)
    {
        if (index == Length / ChunkBytes)
            return _tail;
        _file.Position = index * _sealed.Length;
        _file.ReadExactly(_sealed);
        Span<byte> chunk = _sealed.AsSpan(0, ChunkBytes);
        _cipher.Decrypt(NonceOf(index), chunk, _sealed.AsSpan(ChunkBytes), chunk);
        return chunk;
    }
}
