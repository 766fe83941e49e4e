using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>A row-major matrix of symbols that receives decoded data. Bytes past the end of the target are discarded.</summary>
internal sealed class BlobMatrixTarget(RedStuffParameters parameters, IBlobTarget target)
{
    public RedStuffParameters Parameters => parameters;

    public long Length => target.Length;

    /// <summary>The symbol size. Defaults to the symbol size of a blob with the target's length.</summary>
    public int SymbolSize { get; init; } = parameters.SymbolSize(target.Length);

    /// <summary>The number of rows. Defaults to k1.</summary>
    public int Rows { get; init; } = parameters.PrimarySymbols;

    /// <summary>The number of columns. Defaults to k2.</summary>
    public int Columns { get; init; } = parameters.SecondarySymbols;

    /// <summary>The size of a row in bytes.</summary>
    public int RowSize => Columns * SymbolSize;

    /// <summary>Writes consecutive bytes, starting at byte <paramref name="offset"/> of the symbol at (row, column).</summary>
    public void Write(int row, int column, int offset, ReadOnlySpan<byte> bytes)
    {
        long start = ((long)row * Columns + column) * SymbolSize + offset;
        int wanted = (int)Math.Clamp(target.Length - start, 0, bytes.Length);
        if (wanted > 0)
            target.Write(start, bytes[..wanted]);
    }
}
