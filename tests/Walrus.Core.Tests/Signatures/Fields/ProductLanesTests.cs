using System.Numerics;
using CsCheck;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures.Fields;

public class ProductLanesTests
{
    // The edges that matter to limbs are those of the Montgomery form.
    private static readonly Gen<Fp2> Elements = Gen.Select(Numbers.BelowP, Numbers.BelowP, static (c0, c1) => new Fp2(WithWords(c0), WithWords(c1)));

    [Fact]
    public void Two_products_at_once_equal_two_single_ones() => Gen.Select(Elements, Elements, Elements, Elements).Sample(Check, iter: 20_000);

    [Fact]
    public void The_largest_and_smallest_limbs_neither_overflow_nor_go_negative()
    {
        BigInteger top = Numbers.P >> 364 << 364;
        Fp[] edges = [Fp.Zero, Fp.One, -Fp.One, WithWords(1), WithWords(Numbers.P - 1), WithWords(top), WithWords(top - 1)];
        Fp2[] elements = [.. edges.SelectMany(c0 => edges.Select(c1 => new Fp2(c0, c1)))];
        Assert.All(elements, a => Assert.All(elements, b => Check(a, b, b, a.Conjugate())));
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
