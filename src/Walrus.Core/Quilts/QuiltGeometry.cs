using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Quilts;

/// <summary>The layout of a quilt's columns within its blob (data plane 12.1).</summary>
/// <param name="Parameters">The network's parameters.</param>
/// <param name="SymbolSize">The symbol size s, in bytes.</param>
internal readonly record struct QuiltGeometry(RedStuffParameters Parameters, int SymbolSize)
{
    /// <summary>The maximum number of columns that the index may occupy.</summary>
    public const int MaxIndexColumns = 10;

    /// <summary>The number of rows, k1.</summary>
    public int Rows => Parameters.PrimarySymbols;

    /// <summary>The number of columns, k2.</summary>
    public int Columns => Parameters.SecondarySymbols;

    /// <summary>The size of a column in bytes.</summary>
    public int ColumnSize => Rows * SymbolSize;

    /// <summary>The size of a row in bytes.</summary>
    public int RowSize => Columns * SymbolSize;

    /// <summary>The size of the whole quilt in bytes.</summary>
    public long Length => (long)Rows * RowSize;

    /// <summary>Returns the number of columns needed for a stream of the given length.</summary>
    public int ColumnsFor(long bytes) => (int)((bytes + ColumnSize - 1) / ColumnSize);

    /// <summary>Returns the range of columns that a stream of the given length occupies if it begins at <paramref name="start"/>.</summary>
    public QuiltColumns ColumnsFrom(int start, long bytes) => new(new SliverIndex(start), new SliverIndex(start + ColumnsFor(bytes)));
}
