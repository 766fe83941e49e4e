namespace Walrus.Core.ErasureCoding;

/// <summary>
/// The vector operations on field elements for one instruction set (a tier). The low and high bytes of the elements are held in separate
/// vectors, so a multiplication consists of four byte-to-byte maps. All tiers share one generic implementation of the transforms. The tiers
/// are structs, so the JIT generates specialized code for each.
/// </summary>
internal unsafe interface ILane<TVector> where TVector : unmanaged
{
    /// <summary>The display name of the tier.</summary>
    static abstract string Name { get; }

    /// <summary>The number of field elements in a vector. It must divide <see cref="PlaneLayout.Alignment"/>.</summary>
    static abstract int Width { get; }

    /// <summary>The maximum number of transform levels that fit in the registers at once: 1, 2 or 3.</summary>
    static abstract int MaxLevels { get; }

    /// <summary>The size in bytes of one multiplier's table.</summary>
    static abstract int TableSize { get; }

    /// <summary>Writes the table of a multiplier.</summary>
    static abstract void WriteTable(Multiplier multiplier, byte* table);

    /// <summary>Reads <see cref="Width"/> bytes.</summary>
    static abstract TVector Load(byte* bytes);

    /// <summary>Writes <see cref="Width"/> bytes.</summary>
    static abstract void Store(byte* bytes, TVector vector);

    /// <summary>Adds field elements.</summary>
    static abstract TVector Xor(TVector left, TVector right);

    /// <summary>Returns <paramref name="sum"/> plus the low bytes of the products.</summary>
    static abstract TVector AddLow(TVector sum, TVector low, TVector high, byte* table);

    /// <summary>Returns <paramref name="sum"/> plus the high bytes of the products.</summary>
    static abstract TVector AddHigh(TVector sum, TVector low, TVector high, byte* table);
}
