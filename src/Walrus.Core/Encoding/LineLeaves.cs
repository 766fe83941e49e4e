using Walrus.Core.Buffers;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Encoding;

/// <summary>
/// Computes the leaf digests of a few expanded lines (rows or columns), either from whole symbols or slice by slice. Each thread has its
/// own instance.
/// </summary>
internal sealed unsafe class LineLeaves : IDisposable
{
    // The number of Merkle trees that are hashed together. This fills the widest SIMD vectors, and more trees would push their digests out
    // of the CPU cache.
    private const int TreesAtOnce = 16;

    private readonly CodeShape _shape;
    private readonly LinePacking _packing;
    private readonly NativeMemoryBlock _memory;
    private readonly nint _digestsOffset;
    private readonly LeftoverLeaves? _leftovers;

    /// <summary>Creates an instance for at most <paramref name="lines"/> lines.</summary>
    public LineLeaves(CodeShape shape, LinePacking packing, int lines)
    {
        _shape = shape;
        _packing = packing;
        _digestsOffset = Aligned(Math.Max(StatesSize(shape), MerkleHasher.ScratchSize(Math.Min(lines, TreesAtOnce), shape.Symbols)));
        _memory = NativePool.Rent(_digestsOffset + (long)lines * LineSize);
        if (packing.Slices > 1)
            _leftovers = new LeftoverLeaves(shape, packing.SliceSize);
    }

    private int LineSize => _shape.Symbols * Bytes32.Length;

    /// <summary>Returns the number of bytes needed to hold the partial leaf hashes of one line between slices.</summary>
    public static int StatesSize(CodeShape shape) => LeftoversOffset(shape) + Aligned(LeftoverLeaves.StatesSize(shape));

    /// <summary>Returns the digests of the first <paramref name="lines"/> lines, one line after another.</summary>
    public Span<byte> Digests(int lines) => new(_memory.Address + _digestsOffset, lines * LineSize);

    /// <summary>
    /// Writes the Merkle roots of the first lines, after all of their slices have been added. The digests are not modified.
    /// </summary>
    public void WriteRoots(Span<Bytes32> roots)
    {
        for (int line = 0; line < roots.Length; line += TreesAtOnce)
        {
            int trees = Math.Min(TreesAtOnce, roots.Length - line);
            MerkleHasher.RootsOf(Digests(line, 0, trees * _shape.Symbols), _memory.Span(0, (int)_digestsOffset), roots.Slice(line, trees));
        }
    }

    /// <summary>Adds one segment of consecutive lines. Slices must be added in order.</summary>
    /// <param name="line">The first line.</param>
    /// <param name="count">The number of lines. It must be 1 if there are several slices.</param>
    /// <param name="slice">The index of the slice.</param>
    /// <param name="segment">The symbols or slices.</param>
    /// <param name="states">Holds the line's partial leaf hashes between slices. If it is empty, an internal buffer is used.</param>
    public void Add(int line, int count, int slice, SymbolSegment segment, Span<byte> states)
    {
        if (_leftovers is not null)
        {
            AddSlice(line, slice, segment, states.IsEmpty ? new Span<byte>(_memory.Address, StatesSize(_shape)) : states, _leftovers);
            return;
        }

        for (int i = 0; i < count; i++)
        {
            MerkleHasher.HashLeaves(
                segment.Bytes[(i * segment.LineStride)..], _packing.SizeOf(slice), segment.SymbolStride, segment.Count,
                Digests(line + i, segment.First, segment.Count));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _memory.Dispose();
        _leftovers?.Dispose();
    }

    private Span<byte> Digests(int line, int first, int count) =>
        new(_memory.Address + _digestsOffset + (nint)line * LineSize + first * Bytes32.Length, count * Bytes32.Length);

    // Hashes one slice of a segment's symbols. Full batches are hashed in place, and the leftover symbols of all segments are hashed
    // together after the last segment.
    private void AddSlice(int line, int slice, SymbolSegment segment, Span<byte> states, LeftoverLeaves leftovers)
    {
        int size = _packing.SizeOf(slice), offset = _packing.OffsetOf(slice);
        bool isLast = slice == _packing.Slices - 1;
        int filling = LeftoverLeaves.Filling(segment.Count);
        LeafStates leaves = new(states[StatesOffset(_shape, segment.First)..], filling);
        if (isLast)
            leaves.Finish(segment.Bytes, size, segment.SymbolStride, offset, Digests(line, segment.First, filling));
        else
            leaves.Absorb(segment.Bytes, size, segment.SymbolStride, offset);

        leftovers.Gather(segment, size);
        if (segment.First + segment.Count < _shape.Symbols)
            return;
        states = states[LeftoversOffset(_shape)..];
        if (isLast)
            leftovers.Finish(states, size, offset, Digests(line, 0, _shape.Symbols));
        else
            leftovers.Absorb(states, size, offset);
    }

    // Returns the offset of a segment's partial hash states, which is aligned to a cache line like the states of the leftover symbols. The
    // source symbols form one segment, and each chunk of recovery symbols forms another.
    private static int StatesOffset(CodeShape shape, int firstSymbol)
    {
        if (firstSymbol == 0)
            return 0;
        int chunk = (firstSymbol - shape.Sources) / shape.ChunkSize;
        return FillingSize(shape.Sources) + chunk * FillingSize(shape.ChunkSize);
    }

    private static int LeftoversOffset(CodeShape shape)
    {
        int chunks = (shape.Recoveries + shape.ChunkSize - 1) / shape.ChunkSize;
        return StatesOffset(shape, shape.Sources + chunks * shape.ChunkSize);
    }

    private static int FillingSize(int symbols) => Aligned(LeafStates.Size(LeftoverLeaves.Filling(symbols)));

    private static int Aligned(int size) => (size + NativePool.Alignment - 1) / NativePool.Alignment * NativePool.Alignment;
}
