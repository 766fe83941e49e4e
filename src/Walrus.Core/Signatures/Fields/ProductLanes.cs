using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Lanes = System.Runtime.Intrinsics.Vector256<ulong>;

namespace Walrus.Core.Signatures.Fields;

/// <summary>
/// Computes two Fp2 products at once with AVX2. Each of the four resulting coefficients is a sum of two products modulo p, and uses one
/// lane. There are no value-dependent branches or lookups.
/// </summary>
/// <remarks>
/// Numbers have 14 limbs of 28 bits, so the Montgomery reduction divides by 2^392. The right-hand factors are shifted by 8 bits so that the
/// net divisor is R. A negated factor is 2p - x, with limbs below 2^29. Each accumulator therefore stays below 14 · 4 · 2^56 plus its
/// carry, which is less than 2^62. The result stays below (3 p^2 + p R) / R, which is less than 2p.
/// </remarks>
internal static unsafe class ProductLanes
{
    private const int Count = 14, Bits = 28, RightShift = Count * Bits - 384;
    private const int VectorSize = 32;

    // Indices into the table of constants, which starts with the limbs of p.
    private const int TwiceModulus = Count, NegatedInverse = 2 * Count, LimbMask = NegatedInverse + 1;

    // Control bytes for shuffles and blends of 32-bit half lanes. Even lanes hold real parts, and odd lanes hold imaginary parts.
    private const byte Swapped = 0b01_00_11_10, RealTwice = 0b01_00_01_00, ImaginaryTwice = 0b11_10_11_10, RealLanes = 0b0011_0011;

    // The table of constants is in native memory that is never freed.
    private static readonly Lanes* Constants = CreateConstants();

    private static Lanes Mask => Vector256.Create((1UL << Bits) - 1);

    /// <summary>Computes a·b and c·d.</summary>
    [SkipLocalsInit]
    public static void Multiply(in Fp2 a, in Fp2 b, in Fp2 c, in Fp2 d, out Fp2 ab, out Fp2 cd)
    {
        byte* memory = stackalloc byte[(4 * Count + 1) * VectorSize];
        Lanes* left = (Lanes*)(((nuint)memory + VectorSize - 1) & ~(nuint)(VectorSize - 1));
        Lanes* right = left + 2 * Count, sums = right + Count, p = Constants;
        Split(a, c, 0, left);
        Split(b, d, RightShift, right);
        // x (y0 + y1 i) = x y0 + (x i) y1, and x i = -x1 + x0 i.
        for (nint i = 0; i < Count; i++)
        {
            Vector256<uint> swapped = Avx2.Shuffle(left[i].AsUInt32(), Swapped);
            left[Count + i] = Avx2.Blend(swapped, p[TwiceModulus + i].AsUInt32() - swapped, RealLanes).AsUInt64();
        }

        Sum(left, right, p, sums);
        Reduce(sums, p, right);
        Join(sums, out ab, out cd);
    }

    /// <summary>
    /// For each limb of the right-hand factors, adds two rows of products and the multiple of p that clears the lowest limb.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Sum(Lanes* left, Lanes* right, Lanes* p, Lanes* sums)
    {
        // Only ten of the accumulators fit in registers.
        Lanes t0 = default, t1 = default, t2 = default, t3 = default, t4 = default,
            t5 = default, t6 = default, t7 = default, t8 = default, t9 = default;
        sums[10] = sums[11] = sums[12] = sums[13] = default;
        for (Lanes* end = right + Count; right < end; right++)
        {
            Lanes x = Avx2.Shuffle((*right).AsUInt32(), RealTwice).AsUInt64(),
                y = Avx2.Shuffle((*right).AsUInt32(), ImaginaryTwice).AsUInt64();
            t0 += Times(x, left) + Times(y, left + Count);
            Lanes m = Times(t0, p + NegatedInverse) & p[LimbMask];
            t1 += (t0 + Times(m, p)) >>> Bits;
            t0 = Column(x, y, m, left, p, 1) + t1;
            t1 = Column(x, y, m, left, p, 2) + t2;
            t2 = Column(x, y, m, left, p, 3) + t3;
            t3 = Column(x, y, m, left, p, 4) + t4;
            t4 = Column(x, y, m, left, p, 5) + t5;
            t5 = Column(x, y, m, left, p, 6) + t6;
            t6 = Column(x, y, m, left, p, 7) + t7;
            t7 = Column(x, y, m, left, p, 8) + t8;
            t8 = Column(x, y, m, left, p, 9) + t9;
            t9 = Column(x, y, m, left, p, 10) + sums[10];
            sums[10] = Column(x, y, m, left, p, 11) + sums[11];
            sums[11] = Column(x, y, m, left, p, 12) + sums[12];
            sums[12] = Column(x, y, m, left, p, 13);
        }

        sums[0] = t0;
        sums[1] = t1;
        sums[2] = t2;
        sums[3] = t3;
        sums[4] = t4;
        sums[5] = t5;
        sums[6] = t6;
        sums[7] = t7;
        sums[8] = t8;
        sums[9] = t9;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Lanes Column(Lanes x, Lanes y, Lanes m, Lanes* left, Lanes* p, int limb) =>
        Times(x, left + limb) + Times(y, left + Count + limb) + Times(m, p + limb);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Lanes Times(Lanes x, Lanes* y) => Avx2.Multiply(x.AsUInt32(), *(Vector256<uint>*)y);

    /// <summary>Converts accumulators whose total is less than 2p to the limbs of a number that is less than p.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Reduce(Lanes* sums, Lanes* p, Lanes* lessModulus)
    {
        Lanes carry = default, borrow = default, mask = Mask;
        for (nint i = 0; i < Count; i++)
        {
            Lanes sum = sums[i] + carry, limb = sum & mask, difference = limb - p[i] - borrow;
            carry = sum >>> Bits;
            borrow = difference >>> 63;
            sums[i] = limb;
            lessModulus[i] = difference & mask;
        }

        Vector256<byte> isBelow = (Lanes.Zero - borrow).AsByte();
        for (nint i = 0; i < Count; i++)
            sums[i] = Avx2.BlendVariable(lessModulus[i].AsByte(), sums[i].AsByte(), isBelow).AsUInt64();
    }

    /// <summary>Writes the limbs of the four coefficients, shifted left by at most 8 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Split(in Fp2 x, in Fp2 y, int shift, Lanes* limbs)
    {
        Lanes w0 = Vector256.Create(x.C0.L0, x.C1.L0, y.C0.L0, y.C1.L0);
        Lanes w1 = Vector256.Create(x.C0.L1, x.C1.L1, y.C0.L1, y.C1.L1);
        Lanes w2 = Vector256.Create(x.C0.L2, x.C1.L2, y.C0.L2, y.C1.L2);
        Lanes w3 = Vector256.Create(x.C0.L3, x.C1.L3, y.C0.L3, y.C1.L3);
        Lanes w4 = Vector256.Create(x.C0.L4, x.C1.L4, y.C0.L4, y.C1.L4);
        Lanes w5 = Vector256.Create(x.C0.L5, x.C1.L5, y.C0.L5, y.C1.L5);
        Halve(w0 << shift, limbs);
        Halve(w0 >>> (56 - shift) | w1 << (8 + shift), limbs + 2);
        Halve(w1 >>> (48 - shift) | w2 << (16 + shift), limbs + 4);
        Halve(w2 >>> (40 - shift) | w3 << (24 + shift), limbs + 6);
        Halve(w3 >>> (32 - shift) | w4 << (32 + shift), limbs + 8);
        Halve(w4 >>> (24 - shift) | w5 << (40 + shift), limbs + 10);
        Halve(w5 >>> (16 - shift), limbs + 12);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Halve(Lanes twoLimbs, Lanes* limbs)
    {
        limbs[0] = twoLimbs & Mask;
        limbs[1] = twoLimbs >>> Bits & Mask;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Join(Lanes* limbs, out Fp2 x, out Fp2 y)
    {
        Lanes w0 = limbs[0] | limbs[1] << 28 | limbs[2] << 56;
        Lanes w1 = limbs[2] >>> 8 | limbs[3] << 20 | limbs[4] << 48;
        Lanes w2 = limbs[4] >>> 16 | limbs[5] << 12 | limbs[6] << 40;
        Lanes w3 = limbs[6] >>> 24 | limbs[7] << 4 | limbs[8] << 32 | limbs[9] << 60;
        Lanes w4 = limbs[9] >>> 4 | limbs[10] << 24 | limbs[11] << 52;
        Lanes w5 = limbs[11] >>> 12 | limbs[12] << 16 | limbs[13] << 44;
        Unsafe.SkipInit(out x);
        Unsafe.SkipInit(out y);
        ref ulong first = ref Unsafe.As<Fp2, ulong>(ref x), second = ref Unsafe.As<Fp2, ulong>(ref y);
        Store(w0, w1, ref first, ref second, 0);
        Store(w2, w3, ref first, ref second, 2);
        Store(w4, w5, ref first, ref second, 4);
    }

    /// <summary>
    /// Stores two adjacent words of every coefficient. An element consists of the six words of its real part, followed by the six words of
    /// its imaginary part.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(Lanes low, Lanes high, ref ulong first, ref ulong second, nuint word)
    {
        Lanes real = Avx2.UnpackLow(low, high), imaginary = Avx2.UnpackHigh(low, high);
        real.GetLower().StoreUnsafe(ref first, word);
        imaginary.GetLower().StoreUnsafe(ref first, 6 + word);
        real.GetUpper().StoreUnsafe(ref second, word);
        imaginary.GetUpper().StoreUnsafe(ref second, 6 + word);
    }

    private static Lanes* CreateConstants()
    {
        Lanes* constants = (Lanes*)NativeMemory.AlignedAlloc((LimbMask + 1) * VectorSize, VectorSize);
        Fp p = new(Fp.P0, Fp.P1, Fp.P2, Fp.P3, Fp.P4, Fp.P5);
        Split(new Fp2(p, p), new Fp2(p, p), 0, constants);
        Split(new Fp2(p, p), new Fp2(p, p), 1, constants + TwiceModulus);
        // Each limb of 2p borrows from the next, so that subtracting a number below p leaves no limb negative.
        for (int i = 0; i < Count - 1; i++)
        {
            constants[TwiceModulus + i] += Lanes.One << Bits;
            constants[TwiceModulus + i + 1] -= Lanes.One;
        }

        constants[NegatedInverse] = Vector256.Create(Fp.NegatedInverse);
        constants[LimbMask] = Mask;
        return constants;
    }
}
