using System.Globalization;
using System.Numerics;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;
using Walrus.Core.Tests.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures.Curves;

/// <summary>Compares the endomorphism-based subgroup checks with the definition, which is that r times the point is infinity.</summary>
public sealed class SubgroupTests
{
    // The cofactor #E / r, computed from the curve parameter.
    private static readonly BigInteger CofactorOfG1 = BigInteger.Pow(Numbers.X - 1, 2) / 3;

    // This is h_eff from RFC 9380, 8.8.2.
    private static readonly BigInteger EffectiveCofactorOfG2 = BigInteger.Parse(
        "0bc69f08f2ee75b3584c6a0ea91b352888e2a8e9145ad7689986ff031508ffe1329c2f178731db95"
        + "6d82bf015d1212b02ec0ec69d7477c1ae954cbc06689f6a359894c0adebbf6b4e8020005aaa95551",
        NumberStyles.HexNumber,
        CultureInfo.InvariantCulture);

    [Fact]
    public void A_curve_point_is_in_G1_if_and_only_if_its_order_divides_r()
    {
        Points.OnCurve.ForAll(p =>
        {
            Assert.True(p.IsOnCurve);
            Assert.Equal(p.TimesOrder().IsInfinity, G1.Contains(p));
            Assert.True(G1.Contains(p.Multiply(Numbers.ToWords(CofactorOfG1))));
        }, iter: 20);
        Points.InG1.ForAll(p => Assert.True(p.TimesOrder().IsInfinity && G1.Contains(p)), iter: 20);
    }

    [Fact]
    public void A_twist_point_is_in_G2_if_and_only_if_its_order_divides_r()
    {
        Points.OnTwist.ForAll(p =>
        {
            Assert.True(p.IsOnCurve);
            Assert.Equal(p.TimesOrder().IsInfinity, G2.Contains(p));
        }, iter: 20);
        Points.InG2.ForAll(p => Assert.True(p.TimesOrder().IsInfinity && G2.Contains(p)), iter: 10);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(11)]
    [InlineData(10177)]
    [InlineData(859267)]
    [InlineData(52437899)]
    public void Points_of_small_order_are_not_in_G1(int order)
    {
        Assert.Equal(BigInteger.Zero, CofactorOfG1 % order);
        // Get a point whose order divides `order` by multiplying by the group order without its factors of `order`. All of those factors
        // must be removed, because this part of the group is not cyclic.
        Points.OnCurve.ForAll(
            p =>
            {
                Point<Fp, G1> small = p.Multiply(Numbers.ToWords(CofactorOfG1 * Numbers.R / BigInteger.Pow(order, order == 3 ? 1 : 2)));
                Assert.Equal(small.IsInfinity, G1.Contains(small));
                Point<Fp, G1> mixed = small + new Point<Fp, G1>(G1.Generator);
                Assert.Equal(small.IsInfinity, G1.Contains(mixed));
            },
            iter: 5);
    }

    [Theory]
    [InlineData(13)]
    [InlineData(23)]
    [InlineData(2713)]
    public void Points_of_small_order_are_not_in_G2(int order)
    {
        BigInteger cofactor = CofactorOfG2();
        Assert.Equal(BigInteger.Zero, cofactor % order);
        Points.OnTwist.ForAll(
            p =>
            {
                BigInteger rest = cofactor;
                while (rest % order == 0)
                    rest /= order;
                Point<Fp2, G2> small = p.Multiply(Numbers.ToWords(rest * Numbers.R));
                Assert.Equal(small.IsInfinity, G2.Contains(small));
                Assert.Equal(small.IsInfinity, G2.Contains(small + new Point<Fp2, G2>(Points.GeneratorOfG2)));
            },
            iter: 5);
    }

    [Fact]
    public void Psi_multiplies_points_of_G2_by_the_parameter() => Points.InG2.ForAll(p =>
        Assert.True((-G2.Psi(p)).IsSameAs(p.Multiply(Numbers.ToWords(-Numbers.X)))), iter: 10);

    [Fact]
    public void Clearing_the_cofactor_equals_multiplying_by_the_RFC_9380_effective_cofactor() => Points.OnTwist.ForAll(p =>
    {
        Point<Fp2, G2> cleared = G2.ClearCofactor(p);
        Assert.True(cleared.IsSameAs(p.Multiply(Numbers.ToWords(EffectiveCofactorOfG2))));
        Assert.True(cleared.TimesOrder().IsInfinity);
    }, iter: 10);

    // Computes the cofactor of G2 from the curve parameter x, as (x^8 - 4 x^7 + 5 x^6 - 4 x^4 + 6 x^3 - 4 x^2 - 4 x + 13) / 9.
    private static BigInteger CofactorOfG2()
    {
        BigInteger value = 0;
        foreach (int coefficient in new[] { 1, -4, 5, 0, -4, 6, -4, -4, 13 })
            value = value * Numbers.X + coefficient;
        return value / 9;
    }
}
