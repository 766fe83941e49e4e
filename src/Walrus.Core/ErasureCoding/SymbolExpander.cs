using Walrus.Core.Buffers;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Encodes the source symbols of a few lines (rows or columns). The recovery symbols are returned in wire format one chunk at a time, while
/// they are still in the cache. Each thread has its own instance.
/// </summary>
internal sealed unsafe class SymbolExpander : IDisposable
{
    private readonly CodeEncoder _encoder;
    private readonly NativeMemoryBlock _symbols;
    private readonly int _stride;

    /// <summary>Creates an expander for at most <paramref name="placeSize"/> bytes per symbol, summed across all lines.</summary>
    public SymbolExpander(CodeShape shape, int placeSize)
    {
        _encoder = new CodeEncoder(shape, new PlaneLayout(placeSize / 2), TransformEngine.Best);
        _stride = (placeSize + PlaneLayout.Alignment - 1) / PlaneLayout.Alignment * PlaneLayout.Alignment;
        _symbols = NativePool.Rent((long)Math.Min(shape.ChunkSize, shape.Recoveries) * _stride);
    }

    public CodeShape Shape => _encoder.Shape;

    /// <summary>The number of chunks of recovery symbols.</summary>
    public int Chunks => _encoder.RecoveryChunks;

    /// <summary>Reads all source symbols.</summary>
    public void Absorb<TSymbols>(TSymbols symbols) where TSymbols : struct, ISourceSymbols => _encoder.Absorb(symbols);

    /// <summary>Computes the recovery symbols of a chunk. They are valid until the next call.</summary>
    /// <param name="chunk">The index of the chunk.</param>
    /// <param name="size">The size in bytes of each symbol or slice.</param>
    /// <param name="lines">The number of lines.</param>
    /// <param name="wanted">
    /// Selects the symbols to compute, by code index. The other symbols are undefined. An empty span selects all symbols.
    /// </param>
    public SymbolSegment Recover(int chunk, int size, int lines, ReadOnlySpan<bool> wanted = default)
    {
        (int first, int end) = _encoder.RecoveriesOf(chunk);
        if (!wanted.IsEmpty)
            end = first + wanted.Slice(Shape.Sources + first, end - first).LastIndexOf(true) + 1;
        if (first < end)
            Unpack(_encoder.Produce(chunk, end), first, end, size, lines, wanted);
        return new SymbolSegment(
            Shape.Sources + first, end - first, new Span<byte>(_symbols.Address, (end - first) * _stride), _stride, size);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _encoder.Dispose();
        _symbols.Dispose();
    }

    private void Unpack(byte* planes, int first, int end, int size, int lines, ReadOnlySpan<bool> wanted)
    {
        byte* symbols = _symbols.Address;
        for (int recovery = first; recovery < end; recovery++, planes += _encoder.Layout.Stride, symbols += _stride)
        {
            if (wanted.IsEmpty || wanted[Shape.Sources + recovery])
                SymbolPacker.Unpack(planes, planes + _encoder.Layout.Values, symbols, size, size, lines);
        }
    }
}
