using System.Numerics;
using CsCheck;
using Walrus.Core.Signatures;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Tests.Signatures.Curves;
using Walrus.Core.Tests.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures;

public sealed class SecretScalarTests
{
    [Fact]
    public void A_scalar_can_be_reconstructed_from_its_digits() => Numbers.BelowR.ForAll(k =>
    {
        ulong[] digits = new ulong[4];
        Read(k).WriteDigits(digits);
        Assert.All(digits, digit => Assert.True(digit < Point<Core.Signatures.Fields.Fp2, G2>.AbsoluteParameter));
        Assert.Equal(k, digits.Reverse().Aggregate(BigInteger.Zero, (value, digit) => value * -Numbers.X + digit));
    });

    [Fact]
    public void A_scalar_round_trips_through_bytes() => Numbers.BelowR.ForAll(k =>
    {
        byte[] bytes = new byte[32];
        Read(k).Write(bytes);
        Assert.Equal(Numbers.ToBytes(k, 32), bytes);
    });

    [Fact]
    public void Constant_time_multiplication_matches_ordinary_multiplication() => Gen.Select(Numbers.BelowR, Points.InG2).ForAll(
        (k, q) =>
        {
            Assert.True(q.Multiply(Numbers.ToWords(k)).IsSameAs(SecretMultiple.OfG2(q, Read(k))));
            Point<Core.Signatures.Fields.Fp, G1> generator = new(G1.Generator);
            Assert.True(generator.Multiply(Numbers.ToWords(k)).IsSameAs(SecretMultiple.OfGenerator(Read(k))));
        },
        iter: 12);

    [Fact]
    public void Out_of_range_scalars_are_rejected()
    {
        BigInteger max = (BigInteger.One << 256) - 1;
        foreach (BigInteger k in new[] { 0, Numbers.R, Numbers.R + 1, max })
            Assert.False(SecretScalar.TryRead(Numbers.ToBytes(k, 32), out _));
    }

    private static SecretScalar Read(BigInteger k)
    {
        Assert.True(SecretScalar.TryRead(Numbers.ToBytes(k, 32), out SecretScalar scalar));
        return scalar;
    }
}
