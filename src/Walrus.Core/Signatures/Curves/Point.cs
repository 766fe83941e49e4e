using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Curves;

/// <summary>
/// A point (X/Z, Y/Z) in projective coordinates, where infinity is (0, 1, 0). Addition and doubling use the complete formulas of Renes,
/// Costello and Batina (2015, algorithms 7 and 9). Both curves have odd order, so the formulas have no special cases and need no branches.
/// </summary>
internal readonly partial struct Point<TField, TCurve>(in TField x, in TField y, in TField z)
    where TField : struct, IField<TField>
    where TCurve : struct, ICurve<TField>
{
    public readonly TField X = x, Y = y, Z = z;

    public Point(in AffinePoint<TField> point) : this(point.X, point.Y, TField.One) { }

    public static Point<TField, TCurve> Infinity => new(TField.Zero, TField.One, TField.Zero);

    public bool IsInfinity => Z.IsZero;

    /// <summary>Whether Y^2 Z = X^3 + b Z^3.</summary>
    public bool IsOnCurve => (Y.Square() * Z - X.Square() * X - TCurve.B * Z.Square() * Z).IsZero;

    public static Point<TField, TCurve> operator +(in Point<TField, TCurve> left, in Point<TField, TCurve> right)
    {
        TField.MultiplyTwo(left.X, right.X, left.Y, right.Y, out TField xx, out TField yy);
        TField.MultiplyTwo(left.Z, right.Z, left.X + left.Y, right.X + right.Y, out TField zz, out TField xy);
        TField.MultiplyTwo(left.Y + left.Z, right.Y + right.Z, left.X + left.Z, right.X + right.Z, out TField yz, out TField xz);
        xy = xy - xx - yy;
        yz = yz - yy - zz;
        xz = xz - xx - zz;
        xx = xx.Double() + xx;
        zz = TCurve.TimesThreeB(zz);
        xz = TCurve.TimesThreeB(xz);
        TField sum = yy + zz;
        TField difference = yy - zz;
        TField.MultiplyTwo(xy, difference, yz, xz, out TField x1, out TField x2);
        TField.MultiplyTwo(difference, sum, xz, xx, out TField y1, out TField y2);
        TField.MultiplyTwo(sum, yz, xx, xy, out TField z1, out TField z2);
        return new Point<TField, TCurve>(x1 - x2, y1 + y2, z1 + z2);
    }

    public static Point<TField, TCurve> operator -(in Point<TField, TCurve> left, in Point<TField, TCurve> right) => left + -right;

    public static Point<TField, TCurve> operator -(in Point<TField, TCurve> value) => new(value.X, -value.Y, value.Z);

    public Point<TField, TCurve> Double()
    {
        TField.SquareTwo(Y, Z, out TField yy, out TField zz);
        TField.MultiplyTwo(Y, Z, X, Y, out TField yz, out TField xy);
        zz = TCurve.TimesThreeB(zz);
        TField yy8 = yy.Double().Double().Double();
        TField difference = yy - (zz.Double() + zz);
        TField.MultiplyTwo(difference, xy, yz, yy8, out TField halfX, out TField newZ);
        TField.MultiplyTwo(zz, yy8, difference, yy + zz, out TField y1, out TField y2);
        return new Point<TField, TCurve>(halfX.Double(), y1 + y2, newZ);
    }

    /// <summary>Converts the point to affine coordinates.</summary>
    /// <exception cref="InvalidOperationException">The point is infinity. Callers must check for that first.</exception>
    public AffinePoint<TField> ToAffine()
    {
        if (IsInfinity)
            throw new InvalidOperationException("Infinity has no coordinates.");
        TField scale = Z.Invert();
        return new AffinePoint<TField>(X * scale, Y * scale);
    }

    /// <summary>Returns whether both values represent the same point, regardless of their Z coordinates.</summary>
    public bool IsSameAs(in Point<TField, TCurve> other) =>
        (X * other.Z - other.X * Z).IsZero && (Y * other.Z - other.Y * Z).IsZero && IsInfinity == other.IsInfinity;
}
