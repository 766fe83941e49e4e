using Walrus.Core.Hashing;

namespace Walrus.Core.Merkle;

/// <summary>
/// Incrementally computes the leaf hashes of many long symbols. Each call passes the next equal-sized slice of every symbol. The state uses
/// 65 bytes per symbol of caller-provided memory, and a new instance can be created over that memory for each slice.
/// </summary>
internal readonly unsafe ref struct LeafStates
{
    /// <summary>The size of every slice except the last must be a multiple of this many bytes.</summary>
    public const int SliceUnit = Blake2bConstants.BlockSize;

    private readonly Span<byte> _memory;
    private readonly int _count;

    /// <summary>Uses <paramref name="memory"/> for the states of <paramref name="count"/> symbols.</summary>
    /// <exception cref="ArgumentException">The memory is smaller than <see cref="Size"/>.</exception>
    public LeafStates(Span<byte> memory, int count)
    {
        if (memory.Length < Size(count))
            throw new ArgumentException($"The states of {count} symbols take {Size(count)} bytes, not {memory.Length}.", nameof(memory));
        _memory = memory;
        _count = count;
    }

    /// <summary>Returns the number of bytes needed for the states of <paramref name="count"/> symbols.</summary>
    public static int Size(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, LeafStateLayout.MaxCount);
        return LeafStateLayout.Size(count);
    }

    /// <summary>Appends one slice to each symbol. Use this for every slice except the last.</summary>
    /// <param name="slices">Slice i starts at byte i · <paramref name="stride"/>.</param>
    /// <param name="sliceSize">The size of one slice in bytes. It must be a non-zero multiple of <see cref="SliceUnit"/>.</param>
    /// <param name="stride">The distance in bytes between the starts of consecutive slices.</param>
    /// <param name="offset">The offset of the slice within each symbol. An offset of 0 resets the states.</param>
    public void Absorb(ReadOnlySpan<byte> slices, int sliceSize, int stride, long offset)
    {
        RequireSlices(slices, sliceSize, stride, offset);
        if (sliceSize == 0 || sliceSize % SliceUnit != 0)
            throw new ArgumentException($"A slice of {sliceSize} bytes is not a multiple of {SliceUnit}.", nameof(sliceSize));
        fixed (byte* memory = slices, states = _memory)
            LaneHasher.For(_count).AbsorbLeaves(new SymbolBatch(memory, slices.Length, sliceSize, _count, stride), offset, states);
    }

    /// <summary>Appends the last slice to each symbol and writes the digests. The states cannot be continued afterwards.</summary>
    /// <param name="slices">Slice i starts at byte i · <paramref name="stride"/>.</param>
    /// <param name="sliceSize">The size of one slice in bytes. Any size is allowed.</param>
    /// <param name="stride">The distance in bytes between the starts of consecutive slices.</param>
    /// <param name="offset">The offset of the slice within each symbol, or 0 if there were no earlier slices.</param>
    /// <param name="digests">Receives 32 bytes per symbol. It must not overlap the slices.</param>
    public void Finish(ReadOnlySpan<byte> slices, int sliceSize, int stride, long offset, Span<byte> digests)
    {
        RequireSlices(slices, sliceSize, stride, offset);
        MerkleArguments.RequireNodes(digests, _count, nameof(digests));
        fixed (byte* memory = slices, states = _memory, target = digests)
            LaneHasher.For(_count).FinishLeaves(new SymbolBatch(memory, slices.Length, sliceSize, _count, stride), offset, states, target);
    }

    private void RequireSlices(ReadOnlySpan<byte> slices, int sliceSize, int stride, long offset)
    {
        MerkleArguments.RequireStrided(slices, sliceSize, stride, _count);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        if (offset % SliceUnit != 0)
            throw new ArgumentException($"Slices at byte {offset} follow no whole number of blocks.", nameof(offset));
    }
}
