namespace Walrus.Core.Signatures.Fields;

/// <summary>
/// Computes square roots for decompressing points and for mapping to the curve. The inputs are public, so these methods may branch.
/// </summary>
internal static class SquareRoot
{
    // A square root of -5. The map to the curve uses the constant Z = -(2 + i), whose norm is 5, which is not a square.
    private static readonly Fp RootOfMinusFive =
        Fp.FromHex("186417302d5a65347a88b0f999ab2b504614aa5e2eebdeb1a014c40bceb7d2306c12a6d436befcf94d39c9db7b263cd4");

    private static readonly Fp2 Z = -new Fp2(Fp.FromInteger(2), Fp.One);

    /// <summary>Computes a square root of <paramref name="value"/>. Returns false if there is none.</summary>
    public static bool TryOf(in Fp value, out Fp root)
    {
        root = value * value.PowRootExponent();
        return root.Square() == value;
    }

    /// <summary>Computes a square root of <paramref name="value"/>. Returns false if there is none.</summary>
    public static bool TryOf(in Fp2 value, out Fp2 root)
    {
        Fp norm = value.Norm();
        root = default;
        if (!TryOf(norm, out Fp rootOfNorm))
            return false;
        root = WithNorm(value, Fp.One, rootOfNorm);
        return true;
    }

    /// <summary>
    /// Computes a square root of <paramref name="numerator"/> / <paramref name="denominator"/> or, if there is none, of Z times that
    /// quotient (sqrt_ratio in RFC 9380, F.2.1). To avoid a division, the quotient is rewritten with a denominator in Fp.
    /// </summary>
    /// <returns>Whether the quotient is a square.</returns>
    public static bool OfQuotient(in Fp2 numerator, in Fp2 denominator, out Fp2 root)
    {
        Fp2 value = numerator * denominator.Conjugate();
        Fp norm = value.Norm();
        Fp rootOfNorm = norm * norm.PowRootExponent();
        bool isSquare = rootOfNorm.Square() == norm;
        if (!isSquare)
        {
            // rootOfNorm is a square root of -norm. Convert it to a square root of 5 · norm, which is the norm of Z · value.
            rootOfNorm *= RootOfMinusFive;
            value *= Z;
        }

        root = WithNorm(value, denominator.Norm(), rootOfNorm);
        return isSquare;
    }

    /// <summary>
    /// Computes a square root of <paramref name="value"/> / <paramref name="divisor"/>, which must be a square, from a square root of the
    /// value's norm. If (x + y i)^2 = a + b i, then x^2 = (a + n) / 2 or (a - n) / 2, where n^2 = a^2 + b^2, and y = b / (2 x).
    /// </summary>
    private static Fp2 WithNorm(in Fp2 value, in Fp divisor, in Fp rootOfNorm)
    {
        Fp t = value.C0 + rootOfNorm;
        if (t.IsZero)
            t = value.C0 - rootOfNorm;
        Fp twice = divisor.Double();
        // With e = (t d^3)^((p-3)/4) and d = 2 divisor, t d e is a root of t / d, or of -t / d if t / d is not a square.
        Fp e = (t * twice.Square() * twice).PowRootExponent();
        Fp half = value.C1 * twice * e;
        Fp x = t * twice * e;
        bool tIsSquare = (x.Square() * twice) == t;
        return tIsSquare ? new Fp2(x, half) : new Fp2(half, -x);
    }
}
