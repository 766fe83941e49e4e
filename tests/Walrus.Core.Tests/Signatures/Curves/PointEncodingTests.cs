using CsCheck;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;
using Walrus.Core.Tests.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures.Curves;

public sealed class PointEncodingTests
{
    private const byte Compressed = 0x80, AtInfinity = 0x40;

    [Fact]
    public void Points_round_trip_through_the_compressed_encoding()
    {
        Points.InG1.ForAll(p =>
        {
            Assert.Null(PointEncoding.ReadG1(PointEncoding.Write(p.ToAffine()), out AffinePoint<Fp> read));
            Assert.True(p.IsSameAs(new Point<Fp, G1>(read)));
        }, iter: 20);
        Points.InG2.ForAll(p =>
        {
            Assert.Null(PointEncoding.ReadG2(PointEncoding.Write(p.ToAffine()), out AffinePoint<Fp2> read));
            Assert.True(p.IsSameAs(new Point<Fp2, G2>(read)));
        }, iter: 20);
    }

    [Fact, Scenario]
    public void Points_outside_the_subgroup_are_rejected()
    {
        Points.OnCurve.ForAll(p => Assert.Contains("subgroup", PointEncoding.ReadG1(PointEncoding.Write(p.ToAffine()), out _)));
        Points.OnTwist.ForAll(p =>
        {
            byte[] bytes = PointEncoding.Write(p.ToAffine());
            Assert.Contains("subgroup", PointEncoding.ReadG2(bytes, out _));
            Assert.Null(PointEncoding.ReadTwist(bytes, out AffinePoint<Fp2> read));
            Assert.True(p.IsSameAs(new Point<Fp2, G2>(read)));
        });
    }

    [Fact]
    public void Coordinates_that_are_not_on_the_curve_are_rejected()
    {
        Numbers.Fp.Where(x => !SquareRoot.TryOf(x.Square() * x + G1.B, out _)).ForAll(x =>
            Assert.Contains("no point", PointEncoding.ReadG1(PointEncoding.Write(new AffinePoint<Fp>(x, Fp.One)), out _)));
        Numbers.Fp2.Where(x => !SquareRoot.TryOf(x.Square() * x + G2.B, out _)).ForAll(x =>
            Assert.Contains("no point", PointEncoding.ReadG2(PointEncoding.Write(new AffinePoint<Fp2>(x, Fp2.One)), out _)));
    }

    [Fact]
    public void Coordinates_greater_than_or_equal_to_p_are_rejected()
    {
        byte[] first = PointEncoding.Write(G1.Generator);
        Numbers.ToBytes(Numbers.P, Fp.Length).CopyTo(first, 0);
        first[0] |= Compressed;
        Assert.Contains("below p", PointEncoding.ReadG1(first, out _));

        foreach (int half in new[] { 0, Fp.Length })
        {
            byte[] second = PointEncoding.Write(Points.GeneratorOfG2);
            Numbers.ToBytes(Numbers.P + 1, Fp.Length).CopyTo(second, half);
            second[0] |= Compressed;
            Assert.Contains("below p", PointEncoding.ReadG2(second, out _));
        }
    }

    [Fact]
    public void A_G2_encoding_with_a_flag_bit_in_its_second_half_is_rejected_as_out_of_range()
    {
        byte[] bytes = PointEncoding.Write(Points.GeneratorOfG2);
        bytes[Fp.Length] |= Compressed;
        Assert.Contains("below p", PointEncoding.ReadG2(bytes, out _));
    }

    [Fact]
    public void Every_encoding_of_infinity_is_rejected()
    {
        foreach (byte flags in new byte[] { 0xc0, 0xe0 })
        {
            byte[] bytes = new byte[PointEncoding.G2Length];
            bytes[0] = flags;
            Assert.Contains("infinity", PointEncoding.ReadG1(bytes.AsSpan(0, PointEncoding.G1Length), out _));
            Assert.Contains("infinity", PointEncoding.ReadG2(bytes, out _));
            bytes[^1] = 1;
            Assert.Contains("infinity", PointEncoding.ReadG2(bytes, out _));
        }
    }

    [Fact]
    public void Uncompressed_points_and_wrong_lengths_are_rejected()
    {
        byte[] bytes = PointEncoding.Write(G1.Generator);
        Assert.Contains("48", PointEncoding.ReadG1(bytes.AsSpan(1), out _));
        Assert.Contains("48", PointEncoding.ReadG1([.. bytes, 0], out _));
        Assert.Contains("48", PointEncoding.ReadG1([], out _));
        Assert.Contains("96", PointEncoding.ReadG2(bytes, out _));
        bytes[0] &= 0x7f;
        Assert.Contains("compressed", PointEncoding.ReadG1(bytes, out _));
        bytes[0] |= AtInfinity;
        Assert.Contains("compressed", PointEncoding.ReadG1(bytes, out _));
    }

    [Fact]
    public void Random_bytes_are_either_rejected_or_round_trip_exactly() => Gen.Byte.Array[PointEncoding.G1Length].ForAll(bytes =>
    {
        bytes[0] = (byte)(bytes[0] & 0x3f | Compressed);
        if (PointEncoding.ReadG1(bytes, out AffinePoint<Fp> point) is null)
            Assert.Equal(bytes, PointEncoding.Write(point));
    });
}
