using Walrus.Core.Buffers;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Encoding;

/// <summary>
/// Hashes the last few symbols of each segment of a row or column, which are too few to fill the hasher's SIMD lanes. These leftover
/// symbols are copied together from all segments, one slice at a time, and hashed as one batch. Each thread has its own instance.
/// </summary>
internal sealed unsafe class LeftoverLeaves : IDisposable
{
    // The number of symbols in a full batch, which fills the widest SIMD vector twice. A partly filled vector takes as long to hash as a
    // full vector.
    private const int Series = 16;

    private readonly CodeShape _shape;
    private readonly int _sliceSize;
    private readonly int _count;
    private readonly NativeMemoryBlock _memory;
    private int _gathered;

    /// <summary>Creates an instance for slices of at most <paramref name="sliceSize"/> bytes.</summary>
    public LeftoverLeaves(CodeShape shape, int sliceSize)
    {
        _shape = shape;
        _sliceSize = sliceSize;
        _count = CountOf(shape);
        _memory = NativePool.Rent((long)_count * (sliceSize + Bytes32.Length));
    }

    private Span<byte> Slices => new(_memory.Address, _count * _sliceSize);

    private Span<byte> Digests => new(_memory.Address + (nint)_count * _sliceSize, _count * Bytes32.Length);

    /// <summary>Returns how many of a segment's symbols form full batches for the hasher. The remaining symbols are leftovers.</summary>
    public static int Filling(int symbols) => symbols / Series * Series;

    /// <summary>Returns the number of bytes needed to hold the partial leaf hashes of one line between slices.</summary>
    public static int StatesSize(CodeShape shape) => LeafStates.Size(CountOf(shape));

    /// <summary>Copies the current slice of each leftover symbol in a segment. The segments of a line must be passed in order.</summary>
    public void Gather(SymbolSegment segment, int size)
    {
        if (segment.First == 0)
            _gathered = 0;
        for (int symbol = segment.First + Filling(segment.Count); symbol < segment.First + segment.Count; symbol++, _gathered++)
            segment.Symbol(symbol, size).CopyTo(Slices[(_gathered * _sliceSize)..]);
    }

    /// <summary>Hashes the slices gathered from all segments. Use this for every slice except the last.</summary>
    public void Absorb(Span<byte> states, int size, int offset) => new LeafStates(states, _count).Absorb(Slices, size, _sliceSize, offset);

    /// <summary>Hashes the last slices gathered from all segments, and stores the digests at their positions in the line.</summary>
    public void Finish(Span<byte> states, int size, int offset, Span<byte> lineDigests)
    {
        new LeafStates(states, _count).Finish(Slices, size, _sliceSize, offset, Digests);
        int taken = Place(0, _shape.Sources, 0, lineDigests);
        for (int first = 0; first < _shape.Recoveries; first += _shape.ChunkSize)
            taken += Place(_shape.Sources + first, Math.Min(_shape.ChunkSize, _shape.Recoveries - first), taken, lineDigests);
    }

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();

    // Counts the leftover symbols in all segments. The source symbols form one segment, and each chunk of recovery symbols forms another.
    private static int CountOf(CodeShape shape)
    {
        int count = shape.Sources % Series;
        for (int first = 0; first < shape.Recoveries; first += shape.ChunkSize)
            count += Math.Min(shape.ChunkSize, shape.Recoveries - first) % Series;
        return count;
    }

    private int Place(int first, int symbols, int taken, Span<byte> lineDigests)
    {
        int filling = Filling(symbols), count = symbols - filling;
        Digests.Slice(taken * Bytes32.Length, count * Bytes32.Length).CopyTo(lineDigests[((first + filling) * Bytes32.Length)..]);
        return count;
    }
}
