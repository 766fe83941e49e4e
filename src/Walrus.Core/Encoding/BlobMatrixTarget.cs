using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>A matrix of symbols that is being decoded, row after row. What lies behind the end of the target is dropped.</summary>
internal sealed class BlobMatrixTarget(RedStuffParameters parameters, IBlobTarget target)
{
    public RedStuffParameters Parameters => parameters;

    public long Length => target.Length;

    /// <summary>By default, that of a blob as long as the target.</summary>
    public int SymbolSize { get; init; } = parameters.SymbolSize(target.Length);

    /// <summary>By default k1.</summary>
    public int Rows { get; init; } = parameters.PrimarySymbols;

    /// <summary>By default k2.</summary>
    public int Columns { get; init; } = parameters.SecondarySymbols;

    /// <summary>Bytes of a row.</summary>
    public int RowSize => Columns * SymbolSize;

    /// <summary>Writes from byte <paramref name="offset"/> of symbol (row, column) on.</summary>
    public void Write(int row, int column, int offset, ReadOnlySpan<byte> bytes)
    {
        long start = ((long)row * Columns + column) * SymbolSize + offset;
        int wanted = (int)Math.Clamp(target.Length - start, 0, bytes.Length);
        if (wanted > 0)
            target.Write(start, bytes[..wanted]);
    }
}
