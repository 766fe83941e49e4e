using System.Numerics;
using CsCheck;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures.Fields;

public class ProductLanesTests
{
    // The generated integers are used as the Montgomery form without conversion, so that their edge cases appear in the limbs.
    private static readonly Gen<Fp2> Elements =
        Gen.Select(Numbers.BelowP, Numbers.BelowP, static (c0, c1) => new Fp2(WithWords(c0), WithWords(c1)));

    [Fact, Scenario]
    public void MultiplyTwo_matches_two_separate_multiplications() =>
        Gen.Select(Elements, Elements, Elements, Elements).ForAll(Check, iter: 20_000);

    [Fact]
    public void The_largest_and_smallest_limbs_neither_overflow_nor_go_negative()
    {
        BigInteger top = Numbers.P >> 364 << 364;
        Fp[] edges = [Fp.Zero, Fp.One, -Fp.One, WithWords(1), WithWords(Numbers.P - 1), WithWords(top), WithWords(top - 1)];
        Fp2[] elements = [.. edges.SelectMany(c0 => edges.Select(c1 => new Fp2(c0, c1)))];
        Assert.All(elements, a => Assert.All(elements, b => Check(a, b, b, a.Conjugate())));
    }

    [Fact, Scenario]
    public void Addition_and_subtraction_propagate_carries_across_any_number_of_words()
    {
        Gen<ulong> word = Gen.OneOf(0UL, 1UL, ulong.MaxValue, ulong.MaxValue - 1, 1UL << 63, Fp.P0, Fp.P1, Fp.P2, Fp.P3, Fp.P4);
        Gen<Fp> runs = Gen.Select(word.Array[5], Gen.OneOf(0UL, 1UL, Fp.P5 / 2, Fp.P5 - 1), static (low, top) =>
            new Fp(low[0], low[1], low[2], low[3], low[4], top));
        Gen<Fp2> elements = Gen.OneOf(Elements, Gen.Select(runs, runs, static (c0, c1) => new Fp2(c0, c1)));
        Gen.Select(elements, elements).ForAll(static (a, b) =>
        {
            Fp2 sum = new(a.C0 + b.C0, a.C1 + b.C1), difference = new(a.C0 - b.C0, a.C1 - b.C1);
            Assert.True((sum, difference, a, a) == (a + b, a - b, sum - b, difference + b));
            Assert.True((a + -a).IsZero);
        }, iter: 100_000);
    }

    private static void Check(Fp2 a, Fp2 b, Fp2 c, Fp2 d)
    {
        Fp2.MultiplyTwo(a, b, c, d, out Fp2 ab, out Fp2 cd);
        Fp2.SquareTwo(a, c, out Fp2 aa, out Fp2 cc);
        Assert.True((a * b, c * d, a * a, c * c) == (ab, cd, aa, cc));
    }

    private static Fp WithWords(BigInteger value)
    {
        ulong[] words = [.. Numbers.ToWords(value), 0, 0, 0, 0, 0, 0];
        return new Fp(words[0], words[1], words[2], words[3], words[4], words[5]);
    }
}
