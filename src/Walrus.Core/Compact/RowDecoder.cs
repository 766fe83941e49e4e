using Walrus.Core.Encoding;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Slivers;

namespace Walrus.Core.Compact;

/// <summary>Assembles rows from the source columns that are present, and decodes the others. Each thread has its own instance.</summary>
internal sealed class RowDecoder : IDisposable
{
    // The decoder works on several blocks of positions at once, so it takes symbols in halves to stay within the L2 cache.
    private const int SliceBytes = LinePacking.TargetBytes / 2;

    private readonly ColumnSet _columns;
    private readonly LinePacking _packing;
    private readonly LineDecoder? _decoder;

    public RowDecoder(ColumnSet columns)
    {
        _columns = columns;
        _packing = new LinePacking(columns.Geometry.SymbolSize, maxLines: 1, SliceBytes);
        _decoder = columns.Pattern is { } pattern ? new LineDecoder(pattern, columns.Pieces, _packing) : null;
    }

    /// <summary>Decodes one row, which is counted from the start of the pieces.</summary>
    public void Decode(int row, Span<byte> destination)
    {
        int size = _columns.Geometry.SymbolSize;
        int missing = _columns.Pattern?.MissingSources.Length ?? 0;
        foreach (Sliver piece in _columns.Pieces.AsSpan(..^missing))
            piece.Data.Span.Slice(row * size, size).CopyTo(destination[(piece.Index.Value * size)..]);
        if (_decoder is null)
            return;
        for (int slice = 0; slice < _packing.Slices; slice++)
        {
            _decoder.Decode(row, count: 1, slice);
            foreach (int column in _columns.Pattern!.MissingSources)
                _decoder.Read(column, count: 1, slice, destination[(column * size + _packing.OffsetOf(slice))..], size);
        }
    }

    public void Dispose() => _decoder?.Dispose();
}
