using System.Numerics;
using System.Runtime.Intrinsics.X86;
using CsCheck;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures.Fields;

public sealed class FpTests
{
    private static readonly BigInteger R = BigInteger.One << 384;

    [Fact]
    public void The_modulus_and_derived_constants_match_the_curve_parameter()
    {
        Assert.Equal(Numbers.P, FromWords(Fp.P0, Fp.P1, Fp.P2, Fp.P3, Fp.P4, Fp.P5));
        Assert.Equal(ulong.MaxValue, unchecked(Fp.P0 * Fp.NegatedInverse));
        Assert.Equal((Numbers.P - 3) / 4, FromWords(Fp.RootExponent.ToArray()));
        Assert.Equal(R % Numbers.P, FromWords(Fp.One.L0, Fp.One.L1, Fp.One.L2, Fp.One.L3, Fp.One.L4, Fp.One.L5));
    }

    [Fact]
    public void Addition_subtraction_and_negation_match_BigInteger() =>
        Gen.Select(Numbers.BelowP, Numbers.BelowP).ForAll((a, b) =>
        {
            Fp x = Numbers.ToFp(a), y = Numbers.ToFp(b);
            Assert.Equal((a + b) % Numbers.P, Numbers.ToInteger(x + y));
            Assert.Equal(Numbers.Modulo(a - b, Numbers.P), Numbers.ToInteger(x - y));
            Assert.Equal(Numbers.Modulo(-a, Numbers.P), Numbers.ToInteger(-x));
            Assert.Equal(2 * a % Numbers.P, Numbers.ToInteger(x.Double()));
        });

    [Fact]
    public void Multiplication_matches_BigInteger() =>
        Gen.Select(Numbers.BelowP, Numbers.BelowP).ForAll((a, b) =>
        {
            Fp x = Numbers.ToFp(a), y = Numbers.ToFp(b);
            Assert.Equal(a * b % Numbers.P, Numbers.ToInteger(x * y));
            Assert.Equal(a * a % Numbers.P, Numbers.ToInteger(x.Square()));
        });

    [Fact]
    public void Portable_multiplication_matches_BigInteger() =>
        AgreesWithIntegers(Montgomery<PortableProduct>.Multiply, Montgomery<PortableProduct>.MultiplyAdd);

    [Fact]
    public void Bmi2_multiplication_matches_BigInteger()
    {
        if (Bmi2.X64.IsSupported)
            AgreesWithIntegers(Montgomery<Bmi2Product>.Multiply, Montgomery<Bmi2Product>.MultiplyAdd);
        else
            Assert.Equal(Fp.One, Fp.One * Fp.One);
    }

    [Fact]
    public void An_element_times_its_inverse_is_one() => Numbers.BelowP.ForAll(a =>
    {
        Fp x = Numbers.ToFp(a);
        Assert.Equal(a.IsZero ? Fp.Zero : Fp.One, x * x.Invert());
    });

    [Fact]
    public void Elements_round_trip_through_bytes_and_hexadecimal() => Numbers.BelowP.ForAll(a =>
    {
        Fp x = Numbers.ToFp(a);
        Assert.Equal(a, Numbers.ToInteger(x));
        Assert.Equal(!a.IsEven, x.IsOdd);
        Assert.Equal(a > Numbers.P - a && !a.IsZero, x.IsLarger);
        Assert.Equal(x, Fp.FromHex(x.ToString()));
    });

    [Fact]
    public void Integers_greater_than_or_equal_to_p_are_rejected()
    {
        Gen.Byte.Array[48].Select(bytes => new BigInteger(bytes, isUnsigned: true))
            .ForAll(a => Assert.Equal(a < Numbers.P, Fp.TryRead(Numbers.ToBytes(a, 48), out _)));
        Assert.False(Fp.TryRead(Numbers.ToBytes(Numbers.P, 48), out _));
        Assert.True(Fp.TryRead(Numbers.ToBytes(Numbers.P - 1, 48), out _));
        Assert.Throws<ArgumentException>(() => Fp.FromHex(Numbers.P.ToString("x")));
    }

    [Fact]
    public void FromWideBytes_reduces_64_bytes_modulo_p() => Gen.Byte.Array[64].ForAll(bytes =>
        Assert.Equal(new BigInteger(bytes, isUnsigned: true, isBigEndian: true) % Numbers.P, Numbers.ToInteger(Fp.FromWideBytes(bytes))));

    [Fact]
    public void Splitting_into_limbs_and_joining_returns_the_original_value() => Numbers.Fp.ForAll(Rejoins);

    private static unsafe void Rejoins(Fp x)
    {
        ulong* limbs = stackalloc ulong[LimbForm.Count], shifted = stackalloc ulong[LimbForm.Count];
        LimbForm.Split(x, limbs);
        LimbForm.SplitShifted(x, shifted);
        for (int i = 0; i < LimbForm.Count; i++)
            Assert.Equal(limbs[i] << LimbForm.Shift, shifted[i]);
        Assert.Equal(Words(x), Enumerable.Range(0, LimbForm.Count)
            .Aggregate(BigInteger.Zero, (sum, i) => sum + ((BigInteger)limbs[i] << (LimbForm.Bits * i))));
        // Join takes bits 0 to 7 first, and then 56-bit limbs starting at bit 8.
        BigInteger above = Words(x) >> 8;
        ulong[] sums = [.. Enumerable.Range(0, LimbForm.Count).Select(i => (ulong)((above >> (LimbForm.Bits * i)) & LimbForm.Mask))];
        Assert.Equal(x, LimbForm.Join(x.L0 & 0xff, sums[0], sums[1], sums[2], sums[3], sums[4], sums[5], sums[6]));
    }

    private delegate Fp Multiplication(in Fp a, in Fp b);

    private delegate Fp SumOfProducts(in Fp a, in Fp b, in Fp c, in Fp d);

    private static void AgreesWithIntegers(Multiplication multiply, SumOfProducts multiplyAdd)
    {
        Gen.Select(Numbers.BelowP, Numbers.BelowP, Numbers.BelowP, Numbers.BelowP).ForAll((a, b, c, d) =>
        {
            Fp x = Numbers.ToFp(a), y = Numbers.ToFp(b), z = Numbers.ToFp(c), w = Numbers.ToFp(d);
            Assert.Equal(a * b % Numbers.P, Numbers.ToInteger(multiply(x, y)));
            Assert.Equal((a * b + c * d) % Numbers.P, Numbers.ToInteger(multiplyAdd(x, y, z, w)));
        }, iter: 2000);

        // The largest possible words produce the largest accumulator values.
        Fp largest = new(Fp.P0 - 1, Fp.P1, Fp.P2, Fp.P3, Fp.P4, Fp.P5);
        BigInteger value = Numbers.ToInteger(largest);
        Assert.Equal(value * value % Numbers.P, Numbers.ToInteger(multiply(largest, largest)));
        Assert.Equal(2 * value * value % Numbers.P, Numbers.ToInteger(multiplyAdd(largest, largest, largest, largest)));
    }

    private static BigInteger Words(in Fp x) => FromWords(x.L0, x.L1, x.L2, x.L3, x.L4, x.L5);

    private static BigInteger FromWords(params ulong[] words) =>
        words.Reverse().Aggregate(BigInteger.Zero, (value, word) => value << 64 | word);
}
