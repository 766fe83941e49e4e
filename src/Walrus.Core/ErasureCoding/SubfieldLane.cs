using System.Runtime.CompilerServices;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Wraps an instruction set implementation to multiply faster by factors in the subfield (<see cref="CantorField.SubfieldSize"/>). The high
/// byte of such a product does not depend on the low input byte, which saves one of the four byte-to-byte maps. All factors of a transform
/// are in the subfield, except in its last levels.
/// </summary>
internal readonly unsafe struct SubfieldLane<TVector, TLane> : ILane<TVector>
    where TVector : unmanaged
    where TLane : struct, ISubfieldLane<TVector>
{
    public static string Name => TLane.Name;

    public static int Width => TLane.Width;

    public static int MaxLevels => TLane.MaxLevels;

    public static int TableSize => TLane.TableSize;

    public static void WriteTable(Multiplier multiplier, byte* table) => TLane.WriteTable(multiplier, table);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TVector Load(byte* bytes) => TLane.Load(bytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(byte* bytes, TVector vector) => TLane.Store(bytes, vector);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TVector Xor(TVector left, TVector right) => TLane.Xor(left, right);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TVector AddLow(TVector sum, TVector low, TVector high, byte* table) => TLane.AddLow(sum, low, high, table);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TVector AddHigh(TVector sum, TVector low, TVector high, byte* table) => TLane.AddHighOfSubfield(sum, high, table);
}
