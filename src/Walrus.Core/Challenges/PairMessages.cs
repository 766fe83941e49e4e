using Walrus.Core.Buffers;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>
/// Incrementally hashes one message per pair of shards. The messages all have the same length and are hashed in parallel SIMD lanes. Only
/// the bytes that have not been hashed yet are kept in memory.
/// </summary>
internal sealed unsafe class PairMessages : IDisposable
{
    private const int BlockSize = Blake2bConstants.BlockSize;
    private readonly NativeMemoryBlock _states;
    private readonly int _count;
    private NativeMemoryBlock _memory;
    private int _stride;
    private long _hashed;
    private int _waiting;

    /// <summary>Creates empty messages that can grow by at most <paramref name="maxAtOnce"/> bytes at a time.</summary>
    public PairMessages(int count, int maxAtOnce)
    {
        _count = count;
        _stride = StrideFor(maxAtOnce);
        _memory = NativePool.Rent((long)count * _stride);
        _states = NativePool.Rent(LeafStateLayout.Size(count));
    }

    /// <summary>Changes the maximum number of bytes that can be appended at a time.</summary>
    public void Resize(int maxAtOnce)
    {
        int stride = StrideFor(maxAtOnce);
        NativeMemoryBlock resized = NativePool.Rent((long)_count * stride);
        for (nint i = 0; i < _count; i++)
            Buffer.MemoryCopy(_memory.Address + i * _stride, resized.Address + i * stride, stride, _waiting);
        _memory.Dispose();
        (_memory, _stride) = (resized, stride);
    }

    /// <summary>Returns the address at which to write the next bytes of a message.</summary>
    public byte* EndOf(int message) => _memory.Address + (nint)message * _stride + _waiting;

    /// <summary>Commits <paramref name="length"/> bytes that the caller has written to the end of every message.</summary>
    public void Append(int length)
    {
        _waiting += length;
        int whole = SingleMessage.WholeBlocks(_waiting);
        if (whole == 0)
            return;
        LaneHasher.Best.AbsorbBlocks(Waiting(whole), _hashed, _states.Address);
        _hashed += whole;
        _waiting -= whole;
        for (int i = 0; i < _count; i++)
        {
            byte* start = _memory.Address + (nint)i * _stride;
            new ReadOnlySpan<byte>(start + whole, _waiting).CopyTo(new Span<byte>(start, _waiting));
        }
    }

    /// <summary>Returns the digests of the messages. The messages must not be empty.</summary>
    public Bytes32[] Finish()
    {
        for (int i = 0; i < _count; i++)
            new Span<byte>(EndOf(i), BlockSize - _waiting).Clear();
        byte[] digests = new byte[_count * Bytes32.Length];
        fixed (byte* target = digests)
            LaneHasher.Best.FinishBlocks(Waiting(_waiting), _hashed, _states.Address, target);
        return [.. Enumerable.Range(0, _count).Select(i => new Bytes32(digests.AsSpan(i * Bytes32.Length, Bytes32.Length)))];
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _memory.Dispose();
        _states.Dispose();
    }

    // Returns the buffer size for one message. It includes room for one hash block that has not been hashed yet, and for padding the last
    // block with zeros. An extra cache line is added to avoid power-of-two strides.
    private static int StrideFor(int maxAtOnce) => (2 * BlockSize + maxAtOnce + BlockSize - 1) / BlockSize * BlockSize + 64;

    private SymbolBatch Waiting(int length) => new(_memory.Address, (long)_count * _stride, length, _count, _stride);
}
