using System.Runtime.CompilerServices;

namespace Walrus.Core.Signatures.Fields;

/// <summary>
/// Represents numbers below 2^384 as seven 56-bit limbs, with the least significant first. A 64-bit word can hold the sum of 256 limbs, so
/// carries are propagated once at the end of a sum instead of after every term. This matters because each carry compiles to a comparison
/// and two moves.
/// </summary>
internal static unsafe class LimbForm
{
    /// <summary>The number of limbs.</summary>
    public const int Count = 7;

    /// <summary>The number of bits in a limb.</summary>
    public const int Bits = 56;

    /// <summary>The left shift that is applied to one factor so that the upper word of a product is its upper limb.</summary>
    public const int Shift = 64 - Bits;

    /// <summary>The mask that selects the bits of one limb.</summary>
    public const ulong Mask = (1UL << Bits) - 1;

    /// <summary>The number of bits of the last limb that are below 2^384.</summary>
    public const int LastBits = 384 - (Count - 1) * Bits;

    /// <summary>The limbs of p, each shifted left by 8 bits.</summary>
    public static ReadOnlySpan<ulong> ShiftedModulus =>
    [
        Fp.P0 << 8, (Fp.P0 >> 56 | Fp.P1 << 8) << 8, (Fp.P1 >> 48 | Fp.P2 << 16) << 8, (Fp.P2 >> 40 | Fp.P3 << 24) << 8,
        (Fp.P3 >> 32 | Fp.P4 << 32) << 8, (Fp.P4 >> 24 | Fp.P5 << 40) << 8, Fp.P5 >> 16 << 8,
    ];

    /// <summary>Writes the limbs of a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Split(in Fp value, ulong* limbs)
    {
        limbs[0] = value.L0 & Mask;
        limbs[1] = (value.L0 >> 56 | value.L1 << 8) & Mask;
        limbs[2] = (value.L1 >> 48 | value.L2 << 16) & Mask;
        limbs[3] = (value.L2 >> 40 | value.L3 << 24) & Mask;
        limbs[4] = (value.L3 >> 32 | value.L4 << 32) & Mask;
        limbs[5] = (value.L4 >> 24 | value.L5 << 40) & Mask;
        limbs[6] = value.L5 >> 16;
    }

    /// <summary>Writes the limbs of a number, each shifted left by 8 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void SplitShifted(in Fp value, ulong* limbs)
    {
        limbs[0] = value.L0 << 8;
        limbs[1] = (value.L0 >> 56 | value.L1 << 8) << 8;
        limbs[2] = (value.L1 >> 48 | value.L2 << 16) << 8;
        limbs[3] = (value.L2 >> 40 | value.L3 << 24) << 8;
        limbs[4] = (value.L3 >> 32 | value.L4 << 32) << 8;
        limbs[5] = (value.L4 >> 24 | value.L5 << 40) << 8;
        limbs[6] = value.L5 >> 16 << 8;
    }

    /// <summary>
    /// Combines sums of limb products, whose total is less than 2p, into a field element. <paramref name="rest"/> starts at bit 0. The
    /// other sums start at bit 8, are 56 bits apart, and still contain their carries.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Fp Join(ulong rest, ulong t1, ulong t2, ulong t3, ulong t4, ulong t5, ulong t6, ulong t7)
    {
        t1 += rest >> 8;
        t2 += t1 >> Bits;
        t3 += t2 >> Bits;
        t4 += t3 >> Bits;
        t5 += t4 >> Bits;
        t6 += t5 >> Bits;
        t7 += t6 >> Bits;
        t2 &= Mask;
        t3 &= Mask;
        t4 &= Mask;
        t5 &= Mask;
        t6 &= Mask;
        return Fp.Reduce(
            (rest & 0xff) | t1 << 8, t2 | t3 << 56, t3 >> 8 | t4 << 48, t4 >> 16 | t5 << 40, t5 >> 24 | t6 << 32, t6 >> 32 | t7 << 24);
    }
}
