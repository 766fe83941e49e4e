using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>
/// The message matrix of a blob (data plane 3.1). Bytes are addressed by row, column and offset within the symbol. Bytes past the end of
/// the blob are zero.
/// </summary>
internal sealed class BlobMatrix(RedStuffParameters parameters, IBlobSource source)
{
    public RedStuffParameters Parameters => parameters;

    public long Length { get; } = source.Length;

    /// <summary>The symbol size s, in bytes.</summary>
    public int SymbolSize { get; } = parameters.SymbolSize(source.Length);

    /// <summary>The number of source rows, k1.</summary>
    public int Rows => parameters.PrimarySymbols;

    /// <summary>The number of source columns, k2.</summary>
    public int Columns => parameters.SecondarySymbols;

    /// <summary>The size of a row in bytes.</summary>
    public int RowSize => Columns * SymbolSize;

    public int SliverLength(Axis axis) => parameters.SymbolsPerSliver(axis) * SymbolSize;

    /// <summary>Reads consecutive bytes, starting at byte <paramref name="offset"/> of the symbol at (row, column).</summary>
    public void Read(int row, int column, int offset, Span<byte> destination)
    {
        long start = ((long)row * Columns + column) * SymbolSize + offset;
        int available = (int)Math.Clamp(Length - start, 0, destination.Length);
        if (available > 0)
            source.Read(start, destination[..available]);
        destination[available..].Clear();
    }
}
