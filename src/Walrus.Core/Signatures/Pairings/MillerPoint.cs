using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Pairings;

/// <summary>
/// The Miller loop state for one pair (P, Q) in a product of pairings. It tracks the current multiple T of Q, and evaluates the tangents
/// and chords through T at P. The lines are scaled by factors that the final exponentiation removes.
/// </summary>
internal struct MillerPoint(in AffinePoint<Fp> p, in AffinePoint<Fp2> q)
{
    private readonly AffinePoint<Fp> _p = p;
    private readonly AffinePoint<Fp2> _q = q;
    private Fp2 _x = q.X, _y = q.Y, _z = Fp2.One;

    /// <summary>Multiplies by the tangent at T, and doubles T.</summary>
    public Fp12 Double(in Fp12 value)
    {
        Fp2.SquareTwo(_y, _z, out Fp2 yy, out Fp2 zz);
        Fp2.MultiplyTwo(_x, _y, _y.Double(), _z, out Fp2 xy, out Fp2 yz2);
        zz = G2.TimesThreeB(zz);
        Fp2 xx3 = _x.Square().Triple();
        Fp12 product = value.TimesLine(yy - zz, -(xx3 * _p.X), yz2 * _p.Y);

        // The coordinates of 2T are (2 X Y (Y² - 9b Z²), (Y² + 9b Z²)² - 12 (3b Z²)², 8 Y³ Z).
        Fp2 zz3 = zz.Triple();
        Fp2.MultiplyTwo(xy.Double(), yy - zz3, yy, yz2.Double().Double(), out _x, out _z);
        Fp2.SquareTwo(yy + zz3, zz.Double(), out Fp2 first, out Fp2 second);
        _y = first - second.Triple();
        return product;
    }

    /// <summary>Multiplies by the chord through T and Q, and adds Q to T.</summary>
    public Fp12 Add(in Fp12 value)
    {
        Fp2 theta = _y - _q.Y * _z;
        Fp2 lambda = _x - _q.X * _z;
        Fp12 product = value.TimesLine(theta * _q.X - lambda * _q.Y, -(theta * _p.X), lambda * _p.Y);

        Fp2 squared = lambda.Square();
        Fp2 cubed = squared * lambda;
        Fp2 xs = _x * squared;
        Fp2 sum = cubed + theta.Square() * _z - xs.Double();
        _x = lambda * sum;
        _y = theta * (xs - sum) - cubed * _y;
        _z *= cubed;
        return product;
    }
}
