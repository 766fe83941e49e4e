using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Pairings;

/// <summary>Products of optimal ate pairings e(P, Q), which share squarings and one final exponentiation.</summary>
internal static class PairingProduct
{
    /// <summary>Whether the product of the pairings is one.</summary>
    public static bool IsOne(MillerPoint[] pairs) => FinalExponentiation.Power(MillerLoop(pairs)).Equals(Fp12.One);

    /// <summary>Computes the product of the pairings, without the final exponentiation.</summary>
    public static Fp12 MillerLoop(MillerPoint[] pairs)
    {
        Fp12 value = Fp12.One;
        for (int bit = 62; bit >= 0; bit--)
        {
            value = value.Square();
            for (int i = 0; i < pairs.Length; i++)
                value = pairs[i].Double(value);
            if ((Point<Fp2, G2>.AbsoluteParameter >> bit & 1) == 0)
                continue;
            for (int i = 0; i < pairs.Length; i++)
                value = pairs[i].Add(value);
        }

        // The curve parameter is negative, so the result must be conjugated.
        return value.Conjugate();
    }
}

/// <summary>
/// Raises the result of the Miller loop to the power 3 (p^12 - 1) / r, which maps it to a root of unity. The factor 3 is coprime to r, and
/// makes the exponent after the easy part (x - 1)² (x + p) (x² + p² - 1) + 3 (Hayashida, Hayasaka and Teruya, 2020).
/// </summary>
internal static class FinalExponentiation
{
    /// <summary>Applies the final exponentiation to <paramref name="value"/>, which must not be zero.</summary>
    public static Fp12 Power(in Fp12 value)
    {
        // The easy part has the exponent (p^6 - 1) (p² + 1). After it, the conjugate equals the inverse.
        Fp12 easy = value.Conjugate() * value.Invert();
        Fp12 m = easy.Frobenius().Frobenius() * easy;

        Fp12 t = PowerOfParameter(m) * m.Conjugate();
        t = PowerOfParameter(t) * t.Conjugate();
        t = PowerOfParameter(t) * t.Frobenius();
        t = PowerOfParameter(PowerOfParameter(t)) * t.Frobenius().Frobenius() * t.Conjugate();
        return t * m.SquareCyclotomic() * m;
    }

    // Raises the value to the power x. Because x is negative, this computes the power |x| and conjugates the result.
    private static Fp12 PowerOfParameter(in Fp12 value)
    {
        Fp12 result = value;
        for (int bit = 62; bit >= 0; bit--)
        {
            result = result.SquareCyclotomic();
            if ((Point<Fp2, G2>.AbsoluteParameter >> bit & 1) != 0)
                result *= value;
        }

        return result.Conjugate();
    }
}
