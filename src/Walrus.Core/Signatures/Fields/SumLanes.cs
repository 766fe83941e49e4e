using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Lanes = System.Runtime.Intrinsics.Vector256<ulong>;

namespace Walrus.Core.Signatures.Fields;

/// <summary>
/// Adds and subtracts in Fp2 with AVX2, holding the twelve words in three vectors. There are no value-dependent branches or lookups.
/// </summary>
/// <remarks>
/// C# has no add-with-carry operation, so all carries are computed at once. One bit mask marks the words that overflow, and another marks
/// the words that would propagate an incoming carry. Adding the two masks as integers makes the processor propagate the carries.
/// </remarks>
internal static class SumLanes
{
    // The top word of a coefficient is excluded, because it must not carry into the next coefficient.
    private const uint LowerWords = 0b011111_011111;

    // Control bytes for shuffles and blends.
    private const byte SecondLane = 0b01_01_01_01, FourthLane = 0b11_11_11_11, UpperHalf = 0b1111_0000;

    private static Words Modulus
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => new(
            Vector256.Create(Fp.P0, Fp.P1, Fp.P2, Fp.P3), Vector256.Create(Fp.P4, Fp.P5, Fp.P0, Fp.P1),
            Vector256.Create(Fp.P2, Fp.P3, Fp.P4, Fp.P5));
    }

    public static Fp2 Add(in Fp2 left, in Fp2 right)
    {
        Words sum = Add(Load(left), Load(right)), reduced = Subtract(sum, Modulus);
        return ChooseBySign(reduced, sum);
    }

    public static Fp2 Subtract(in Fp2 left, in Fp2 right)
    {
        Words difference = Subtract(Load(left), Load(right));
        return ChooseBySign(difference, Add(difference, Modulus));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Words Add(Words x, Words y)
    {
        Lanes a = x.A + y.A, b = x.B + y.B, c = x.C + y.C, full = Lanes.AllBitsSet;
        Words carries = Propagate(
            Signs(Vector256.LessThan(a, x.A), Vector256.LessThan(b, x.B), Vector256.LessThan(c, x.C)),
            Signs(Vector256.Equals(a, full), Vector256.Equals(b, full), Vector256.Equals(c, full)));
        return new Words(a + carries.A, b + carries.B, c + carries.C);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Words Subtract(Words x, Words y)
    {
        Words borrows = Propagate(
            Signs(Vector256.LessThan(x.A, y.A), Vector256.LessThan(x.B, y.B), Vector256.LessThan(x.C, y.C)),
            Signs(Vector256.Equals(x.A, y.A), Vector256.Equals(x.B, y.B), Vector256.Equals(x.C, y.C)));
        return new Words(x.A - y.A - borrows.A, x.B - y.B - borrows.B, x.C - y.C - borrows.C);
    }

    /// <summary>Returns the carry into each word, which is 0 or 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Words Propagate(uint overflows, uint passes)
    {
        passes &= LowerWords;
        Lanes bits = Vector256.Create((ulong)((((overflows & LowerWords) << 1) + passes) ^ passes));
        return new Words(
            Avx2.ShiftRightLogicalVariable(bits, Vector256.Create(0UL, 1, 2, 3)) & Lanes.One,
            Avx2.ShiftRightLogicalVariable(bits, Vector256.Create(4UL, 5, 6, 7)) & Lanes.One,
            Avx2.ShiftRightLogicalVariable(bits, Vector256.Create(8UL, 9, 10, 11)) & Lanes.One);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint Signs(Lanes a, Lanes b, Lanes c) =>
        a.ExtractMostSignificantBits() | b.ExtractMostSignificantBits() << 4 | c.ExtractMostSignificantBits() << 8;

    /// <summary>
    /// Returns <paramref name="x"/>, with each negative coefficient replaced by the corresponding coefficient of <paramref name="other"/>.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Fp2 ChooseBySign(Words x, Words other)
    {
        Lanes real = Avx2.Permute4x64(x.B, SecondLane), imaginary = Avx2.Permute4x64(x.C, FourthLane);
        Lanes both = Avx2.Blend(real.AsUInt32(), imaginary.AsUInt32(), UpperHalf).AsUInt64();
        Unsafe.SkipInit(out Fp2 chosen);
        ref ulong words = ref Unsafe.As<Fp2, ulong>(ref chosen);
        Blend(x.A, other.A, real).StoreUnsafe(ref words, 0);
        Blend(x.B, other.B, both).StoreUnsafe(ref words, 4);
        Blend(x.C, other.C, imaginary).StoreUnsafe(ref words, 8);
        return chosen;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Lanes Blend(Lanes positive, Lanes negative, Lanes signs) =>
        Avx.BlendVariable(positive.AsDouble(), negative.AsDouble(), signs.AsDouble()).AsUInt64();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Words Load(in Fp2 value) =>
        new(Vector256.LoadUnsafe(in value.C0.L0), Vector256.LoadUnsafe(in value.C0.L0, 4), Vector256.LoadUnsafe(in value.C0.L0, 8));

    /// <summary>The six words of the real part, followed by the six words of the imaginary part.</summary>
    [method: MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly struct Words(Lanes a, Lanes b, Lanes c)
    {
        public readonly Lanes A = a, B = b, C = c;
    }
}
