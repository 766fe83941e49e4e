namespace Walrus.Core.ErasureCoding;

/// <summary>
/// The memory layout of the field elements at one position of the transform domain: all low bytes, followed by all high bytes. The elements
/// at the same offset in different positions form one code word. Offsets are independent, so a layout can hold any number of code words.
/// </summary>
internal readonly record struct PlaneLayout
{
    /// <summary>The element count is rounded up to a multiple of this value, which is the width of the widest supported vector.</summary>
    public const int Alignment = 64;

    /// <summary>Creates a layout with room for at least <paramref name="values"/> field elements per position.</summary>
    public PlaneLayout(int values) => Values = (values + Alignment - 1) / Alignment * Alignment;

    /// <summary>The number of field elements per position. This is also the distance in bytes from a low byte to its high byte.</summary>
    public int Values { get; }

    /// <summary>The distance in bytes between consecutive positions. The extra cache line avoids power-of-two strides.</summary>
    public int Stride => 2 * Values + Alignment;
}
