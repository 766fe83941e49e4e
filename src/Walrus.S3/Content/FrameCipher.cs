using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Client.Buffers;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Encrypts or decrypts an extent as it streams: AES-256-GCM in frames of 64 KiB, each followed by its tag. Every extent has a random
/// key, so the frame's number can be its nonce, and a range needs only its own frames.
/// </summary>
internal sealed class FrameCipher : IDisposable
{
    public const int FrameBytes = 64 << 10, SealedFrameBytes = FrameBytes + TagBytes;

    private const int TagBytes = 16;

    private readonly PooledBytes _frame = PooledBytes.Rent(SealedFrameBytes);
    private readonly AesGcm _cipher;
    private readonly bool _encrypts;
    private readonly ByteSink _sink;
    private long _number;
    private int _filled;

    private FrameCipher(byte[] key, bool encrypts, long firstFrame, ByteSink sink) =>
        (_cipher, _encrypts, _number, _sink) = (new AesGcm(key, TagBytes), encrypts, firstFrame, sink);

    /// <summary>Provides the sink's own buffer for the next result. If that buffer is too short, the cipher uses its own.</summary>
    public Func<int, Memory<byte>>? Borrow { get; set; }

    private int InputBytes => _encrypts ? FrameBytes : SealedFrameBytes;

    public static (FrameCipher Cipher, byte[] SealedKey) CreateEncryptor(MasterKey master, ByteSink sink)
    {
        byte[] key = RandomNumberGenerator.GetBytes(32);
        return (new FrameCipher(key, encrypts: true, firstFrame: 0, sink), master.SealExtentKey(key));
    }

    public static FrameCipher CreateDecryptor(MasterKey master, byte[] sealedKey, long firstFrame, ByteSink sink) =>
        new(master.OpenExtentKey(sealedKey), encrypts: false, firstFrame, sink);

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int count = Math.Min(bytes.Length, InputBytes - _filled);
            if (count == InputBytes)
            {
                await _sink(Transform(bytes.Span[..count]));
            }
            else
            {
                bytes[..count].CopyTo(_frame.Memory[_filled..]);
                if ((_filled += count) == InputBytes)
                    await FlushAsync();
            }

            bytes = bytes[count..];
        }
    }

    /// <summary>Writes the last frame, which may be shorter than the others.</summary>
    public ValueTask FlushAsync() => _filled == 0 ? ValueTask.CompletedTask : _sink(Transform(_frame.Memory.Span[.._filled]));

    public void Dispose()
    {
        _cipher.Dispose();
        _frame.Dispose();
    }

    private ReadOnlyMemory<byte> Transform(ReadOnlySpan<byte> input)
    {
        Span<byte> nonce = stackalloc byte[12];
        BinaryPrimitives.WriteInt64BigEndian(nonce[4..], _number++);
        int length = input.Length + (_encrypts ? TagBytes : -TagBytes);
        Memory<byte> output = (Borrow?.Invoke(length) is { } room && room.Length >= length ? room : _frame.Memory)[..length];
        if (_encrypts)
            _cipher.Encrypt(nonce, input, output.Span[..^TagBytes], output.Span[^TagBytes..]);
        else
            _cipher.Decrypt(nonce, input[..^TagBytes], input[^TagBytes..], output.Span);
        _filled = 0;
        return output;
    }
}
