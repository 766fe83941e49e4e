using System.Runtime.InteropServices;

namespace Walrus.Core.Hashing;

/// <summary>Implements the steps of BLAKE2b for hashing a single message.</summary>
internal static unsafe class SingleMessage
{
    /// <summary>Sets the chaining value before the first block.</summary>
    public static void Begin(Span<ulong> state)
    {
        fixed (ulong* words = state)
            Compression<ulong, ScalarLanes>.Begin(words);
    }

    /// <summary>
    /// Returns the number of bytes before a message's last block. The last block has 1 to 128 bytes, unless the message is empty.
    /// </summary>
    public static int WholeBlocks(int length) =>
        length == 0 ? 0 : (length - 1) / Blake2bConstants.BlockSize * Blake2bConstants.BlockSize;

    /// <summary>Absorbs whole blocks into <paramref name="state"/>. They must not include the last block of the message.</summary>
    /// <param name="state">The chaining value.</param>
    /// <param name="blocks">The blocks, whose length must be a multiple of 128 bytes.</param>
    /// <param name="offset">The offset of the blocks within the message.</param>
    public static void Absorb(Span<ulong> state, ReadOnlySpan<byte> blocks, ulong offset)
    {
        fixed (ulong* words = state)
        fixed (byte* message = blocks)
        {
            for (int start = 0; start < blocks.Length; start += Blake2bConstants.BlockSize)
            {
                ulong counter = offset + (ulong)(start + Blake2bConstants.BlockSize);
                Compression<ulong, ScalarLanes>.Compress(1, words, (ulong*)(message + start), counter, isLast: false);
            }
        }
    }

    /// <summary>
    /// Absorbs the last block into <paramref name="state"/>. Afterwards, the first four words of the state are the digest.
    /// </summary>
    /// <param name="state">The chaining value.</param>
    /// <param name="tail">The last 0 to 128 bytes.</param>
    /// <param name="length">The length of the whole message in bytes.</param>
    public static void Finish(Span<ulong> state, ReadOnlySpan<byte> tail, ulong length)
    {
        Span<ulong> block = stackalloc ulong[16];
        tail.CopyTo(MemoryMarshal.AsBytes(block));
        fixed (ulong* words = state, message = block)
            Compression<ulong, ScalarLanes>.Compress(1, words, message, length, isLast: true);
    }
}
