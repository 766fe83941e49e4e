using System.Runtime.Intrinsics.X86;

namespace Walrus.Core.Signatures.Fields;

/// <summary>An element C0 + C1 i, where i^2 = -1. The coordinates of G2 are in this field.</summary>
internal readonly struct Fp2(in Fp c0, in Fp c1) : IField<Fp2>, IEquatable<Fp2>
{
    public readonly Fp C0 = c0, C1 = c1;

    public static Fp2 Zero => default;

    public static Fp2 One => new(Fp.One, Fp.Zero);

    public bool IsZero => C0.IsZero && C1.IsZero;

    public static Fp2 operator +(in Fp2 left, in Fp2 right) =>
        Avx2.IsSupported ? SumLanes.Add(left, right) : new(left.C0 + right.C0, left.C1 + right.C1);

    public static Fp2 operator -(in Fp2 left, in Fp2 right) =>
        Avx2.IsSupported ? SumLanes.Subtract(left, right) : new(left.C0 - right.C0, left.C1 - right.C1);

    public static Fp2 operator -(in Fp2 value) => new(-value.C0, -value.C1);

    public static Fp2 operator *(in Fp2 left, in Fp2 right) => new(
        Fp.SumOfProducts(left.C0, right.C0, -left.C1, right.C1), Fp.SumOfProducts(left.C0, right.C1, left.C1, right.C0));

    public static Fp2 operator *(in Fp2 left, in Fp right) => new(left.C0 * right, left.C1 * right);

    public static void MultiplyTwo(in Fp2 a, in Fp2 b, in Fp2 c, in Fp2 d, out Fp2 ab, out Fp2 cd)
    {
        if (Avx2.IsSupported)
            ProductLanes.Multiply(a, b, c, d, out ab, out cd);
        else
            (ab, cd) = (a * b, c * d);
    }

    public static void SquareTwo(in Fp2 a, in Fp2 b, out Fp2 aa, out Fp2 bb)
    {
        if (Avx2.IsSupported)
            ProductLanes.Multiply(a, a, b, b, out aa, out bb);
        else
            (aa, bb) = (a.Square(), b.Square());
    }

    public Fp2 Square()
    {
        Fp product = C0 * C1;
        return new Fp2((C0 + C1) * (C0 - C1), product.Double());
    }

    public Fp2 Double() => this + this;

    /// <summary>Multiplies the element by 3.</summary>
    public Fp2 Triple() => Double() + this;

    /// <summary>Returns C0 - C1 i, which is also the p-th power.</summary>
    public Fp2 Conjugate() => new(C0, -C1);

    /// <summary>Multiplies by ξ = 1 + i, the non-residue that defines the higher extension fields.</summary>
    public Fp2 TimesXi() => new(C0 - C1, C0 + C1);

    /// <summary>Returns the norm C0^2 + C1^2, which is the product with the conjugate.</summary>
    public Fp Norm() => C0.Square() + C1.Square();

    public Fp2 Invert()
    {
        Fp scale = Norm().Invert();
        return new Fp2(C0 * scale, -(C1 * scale));
    }

    /// <summary>Whether the first non-zero coefficient is odd. This is sgn0 in RFC 9380.</summary>
    public bool IsOdd => C0.IsZero ? C1.IsOdd : C0.IsOdd;

    /// <summary>Whether the element is lexicographically greater than its negation, comparing the imaginary parts first.</summary>
    public bool IsLarger => C1.IsZero ? C0.IsLarger : C1.IsLarger;

    public bool Equals(Fp2 other) => C0 == other.C0 && C1 == other.C1;

    public override bool Equals(object? obj) => obj is Fp2 other && Equals(other);

    public override int GetHashCode() => HashCode.Combine(C0, C1);

    public static bool operator ==(in Fp2 left, in Fp2 right) => left.Equals(right);

    public static bool operator !=(in Fp2 left, in Fp2 right) => !left.Equals(right);

    public override string ToString() => $"{C0} + {C1} i";
}
