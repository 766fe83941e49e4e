namespace Walrus.Core.Hashing;

/// <summary>Symbols of equal size that are stored at a fixed stride in a contiguous region of readable memory.</summary>
internal readonly unsafe struct SymbolBatch(byte* memory, long memorySize, int symbolSize, int count, int stride)
{
    /// <summary>The address of the first symbol.</summary>
    public byte* Start => memory;

    /// <summary>The size of one symbol in bytes.</summary>
    public int SymbolSize => symbolSize;

    /// <summary>The number of symbols.</summary>
    public int Count => count;

    /// <summary>The distance in bytes between the starts of consecutive symbols.</summary>
    public int Stride => stride;

    /// <summary>Gets the address of symbol <paramref name="index"/>.</summary>
    public byte* this[int index] => memory + (long)index * stride;

    /// <summary>
    /// Returns whether it is safe to read <paramref name="size"/> bytes at offset <paramref name="position"/> of every symbol in a range.
    /// </summary>
    public bool AreReadable(byte* first, byte* last, int position, int size) =>
        first + position >= memory && last + position + size <= memory + memorySize;
}
