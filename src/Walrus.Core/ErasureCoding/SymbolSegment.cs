namespace Walrus.Core.ErasureCoding;

/// <summary>Consecutive symbols, or slices of symbols, from a few lines, in wire format.</summary>
/// <param name="first">The index of the first symbol.</param>
/// <param name="count">The number of symbols per line.</param>
/// <param name="bytes">The memory that holds the symbols.</param>
/// <param name="symbolStride">The distance in bytes between consecutive symbols of a line.</param>
/// <param name="lineStride">The distance in bytes between corresponding symbols of consecutive lines.</param>
internal readonly ref struct SymbolSegment(int first, int count, ReadOnlySpan<byte> bytes, int symbolStride, int lineStride)
{
    public int First => first;

    public int Count => count;

    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public int SymbolStride => symbolStride;

    public int LineStride => lineStride;

    /// <summary>Returns <paramref name="size"/> bytes, starting at the given symbol.</summary>
    public ReadOnlySpan<byte> Symbol(int index, int size) => Bytes.Slice((index - first) * symbolStride, size);
}
