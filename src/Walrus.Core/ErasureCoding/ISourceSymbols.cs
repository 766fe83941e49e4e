namespace Walrus.Core.ErasureCoding;

/// <summary>Provides the source symbols of a few code words.</summary>
internal unsafe interface ISourceSymbols
{
    /// <summary>The combined size in bytes of one symbol, or one slice, across all lines.</summary>
    int Size { get; }

    /// <summary>Writes the field elements of one source symbol or slice, for every line, to the low and high planes.</summary>
    void Pack(int symbol, byte* low, byte* high);
}

/// <summary>Symbols that are stored with a fixed stride between symbols and a fixed stride between lines.</summary>
internal readonly unsafe struct StridedSymbols(byte* symbols, nint symbolStride, nint lineStride, int size, int lines) : ISourceSymbols
{
    public int Size => size * lines;

    public void Pack(int symbol, byte* low, byte* high) =>
        SymbolPacker.Pack(symbols + symbol * symbolStride, lineStride, size, lines, low, high);
}
