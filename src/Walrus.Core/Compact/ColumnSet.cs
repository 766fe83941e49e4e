using Walrus.Core.Encoding;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Slivers;

namespace Walrus.Core.Compact;

/// <summary>The k columns, or pieces of columns, from which rows are decoded. Threads can share an instance.</summary>
internal sealed class ColumnSet
{
    /// <summary>Chooses the k columns with the lowest indices, because source columns need no decoding.</summary>
    /// <exception cref="NotEnoughSliversException">There are fewer than k distinct columns.</exception>
    /// <exception cref="ArgumentException">A piece does not have one symbol for each row.</exception>
    public ColumnSet(CompactGeometry geometry, IEnumerable<Sliver> pieces, int rows)
    {
        int size = geometry.SymbolSize;
        Sliver?[] byIndex = new Sliver?[geometry.Columns];
        foreach (Sliver piece in pieces)
        {
            if (piece.Index.Value >= byIndex.Length || piece.SymbolSize != size || piece.Data.Length != rows * size)
                throw new ArgumentException($"Sliver {piece.Index} is not a column with {rows} symbols of {size} bytes.", nameof(pieces));
            byIndex[piece.Index.Value] ??= piece;
        }

        Geometry = geometry;
        Pieces = [.. byIndex.OfType<Sliver>().Take(geometry.SourceColumns)];
        if (Pieces.Length < geometry.SourceColumns)
            throw new NotEnoughSliversException(Pieces.Length, geometry.SourceColumns);
        if (Pieces[^1].Index.Value >= geometry.SourceColumns)
            Pattern = LineDecoder.PatternOf(geometry.Code, Pieces);
    }

    public CompactGeometry Geometry { get; }

    /// <summary>The chosen pieces, in the order of their indices.</summary>
    public Sliver[] Pieces { get; }

    /// <summary>The erasure pattern, or null if all source columns are present.</summary>
    public ErasurePattern? Pattern { get; }
}
